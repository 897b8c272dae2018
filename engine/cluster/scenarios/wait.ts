/** What a scenario waits for: `isSo` is asked until it is true, or until `maxMs` of the runtime's time are over. */
export interface Wait {
  readonly isSo: () => boolean;
  readonly maxMs: number;
}

export type Play = Generator<Wait, void>;
