/**
 * VS Code counts the buffers of a webview's message in one byte, and delivers the typed arrays of a message
 * with more than 255 as empty. Arrays that share a buffer count as one.
 */

type ArrayKind = new (buffer: ArrayBuffer, byteOffset: number, length: number) => ArrayBufferView;
type TypedArray = ArrayBufferView & { readonly length: number };

/** A copy of the message in which all typed arrays are views of one buffer. */
export function inOneBuffer(message: unknown): unknown {
  const bytes = new Uint8Array(bytesIn(message));
  let offset = 0;
  const move = (array: TypedArray): ArrayBufferView => {
    const moved = new (array.constructor as ArrayKind)(bytes.buffer, offset, array.length);
    bytes.set(new Uint8Array(array.buffer, array.byteOffset, array.byteLength), offset);
    offset += bytesIn(array);
    return moved;
  };
  const copy = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value;
    if (ArrayBuffer.isView(value)) return move(value as TypedArray);
    if (Array.isArray(value)) return value.map(copy);
    return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, copy(field)]));
  };
  return copy(message);
}

const ALIGNMENT = Float64Array.BYTES_PER_ELEMENT;

function bytesIn(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  if (ArrayBuffer.isView(value)) return Math.ceil(value.byteLength / ALIGNMENT) * ALIGNMENT;
  return Object.values(value).reduce((sum: number, field) => sum + bytesIn(field), 0);
}
