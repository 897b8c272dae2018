/** Hides secrets in the lines that a result quotes, once the whole input has shown what is secret. */

/**
 * Returns the data with `hide` applied to every `text`, `more` and `to`, and to the `names` of a catalog match.
 * Member names and addresses stay as they are, because verdicts depend on them. Unchanged parts keep their
 * identity.
 */
export function hideInQuotes<Data>(data: Data, hide: (text: string) => string, isQuote = false): Data {
  if (typeof data === "string") return isQuote ? (hide(data) as Data) : data;
  if (typeof data !== "object" || data === null) return data;
  if (!Array.isArray(data) && Object.getPrototypeOf(data) !== Object.prototype) return data;
  let copy: object | undefined;
  for (const [key, value] of Object.entries(data) as [string, unknown][]) {
    const holdsQuotes = isQuote || ["text", "more", "to"].includes(key) || (key === "names" && "of" in data);
    const hidden = hideInQuotes(value, hide, holdsQuotes);
    if (Object.is(hidden, value)) continue;
    copy ??= Array.isArray(data) ? [...(data as unknown[])] : { ...data };
    Object.assign(copy, { [key]: hidden });
  }
  return (copy ?? data) as Data;
}
