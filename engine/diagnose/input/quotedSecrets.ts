/**
 * Hides secrets in the lines that a diagnosis quotes from pasted text. `paste.ts` calls this on its finished result, because
 * a token may appear without a label early in a log, and only a later line such as `CONSUL_HTTP_TOKEN=…` shows that it is a
 * secret.
 */

/**
 * Returns the data with `hide` applied to all strings, at any depth, in the fields that hold text from the input:
 * - `text`, a quoted line, and `more`, its further lines;
 * - `to`, the target of a failed call;
 * - `names` in a match of a known log message (`{ of, names }`): the groups that its pattern captured.
 *
 * Member names and addresses stay as they are, because the diagnosis depends on them. Unchanged parts keep their identity.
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
