/** Checks for mistakes in our own code: these throw. Bad bytes from the network give a `Result` instead. */

/** Throws unless `condition` holds; `invariant` says what should have been true. */
export function assert(condition: boolean, invariant: string): asserts condition {
  if (!condition) throw new Error(`Broken invariant: ${invariant}`);
}

/** Ends an exhaustive switch: the compiler complains here when a union grows. */
export function unreachable(value: never): never {
  throw new Error(`Unreachable case: ${JSON.stringify(value)}`);
}
