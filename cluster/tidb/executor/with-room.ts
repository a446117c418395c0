/** An array of `length` or more: the same one, or a copy at least twice as long, filled with 0. */
export function ensureCapacity<
  T extends Float64Array | Int32Array | Uint32Array | Uint16Array | Uint8Array,
>(array: T, length: number): T {
  if (length <= array.length) return array;
  const Kind = array.constructor as new (length: number) => T;
  const longer = new Kind(Math.max(length, 2 * array.length));
  longer.set(array);
  return longer;
}
