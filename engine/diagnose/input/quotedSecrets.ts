/**
 * Hides secrets in the input lines that a finished result quotes. `paste.ts` calls this last, because a token may
 * appear without a label early in a log, and only a later line such as `CONSUL_HTTP_TOKEN=…` shows that it is a secret.
 */

/**
 * Returns the data with `hide` applied to all strings, at any depth, in the fields that hold text from the input:
 * `text` (a quoted line), `more` (its further lines), `to` (the target of a failed call), and the `names` that a
 * catalog pattern captured. Member names and addresses stay as they are, because verdicts depend on them. Unchanged
 * parts keep their identity.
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
