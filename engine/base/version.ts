/** Lanekeeper's version, as in `package.json`; a test compares the two. */
export const VERSION = "0.7.0";
