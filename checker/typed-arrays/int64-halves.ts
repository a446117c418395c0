/** 64-bit integers as two halves of 32 bits, so that columns of them can be typed arrays. */

/** Splits a decimal string. Throws a SyntaxError if it is not an integer. */
export function halvesOf(text: string): { readonly high: number; readonly low: number } {
  const value = BigInt(text);
  return { high: Number(BigInt.asIntN(32, value >> 32n)), low: Number(BigInt.asIntN(32, value)) };
}

export function textOfHalves(high: number, low: number): string {
  return String((BigInt(high) << 32n) | BigInt.asUintN(32, BigInt(low)));
}
