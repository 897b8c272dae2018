export function goOffline(): void;
export function online(program: string, ...words: string[]): [program: string, ...words: string[]];
