/**
 * Returns the array if it has at least `length` elements, else a zero-padded copy at least twice as
 * long.
 */
export function ensureCapacity<
  T extends Float64Array | Int32Array | Uint32Array | Uint16Array | Uint8Array,
>(array: T, length: number): T {
  if (length <= array.length) return array;
  const Kind = array.constructor as new (length: number) => T;
  const longer = new Kind(Math.max(length, 2 * array.length));
  longer.set(array);
  return longer;
}
