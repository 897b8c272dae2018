/**
 * Parses the JSON, with its typed arrays, that `engine/service/http/pageServer.ts` sends to a
 * browser.
 */

const KINDS = { Uint8Array, Uint16Array, Uint32Array, Float32Array, Float64Array } as const;

export function readTypedJson(text: string): unknown {
  return JSON.parse(text, (_key, value: unknown) => {
    if (typeof value !== "object" || value === null || !("$typed" in value) || !("base64" in value))
      return value;
    const kind = Object.entries(KINDS).find(([name]) => name === value.$typed)?.[1];
    if (kind === undefined) return value;
    const bytes = Uint8Array.from(atob(String(value.base64)), (letter) => letter.charCodeAt(0));
    return new kind(bytes.buffer);
  });
}
