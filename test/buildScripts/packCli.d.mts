/** Packs into the folder and returns the tarball's path. */
export declare function packCli(folder: string): string;
