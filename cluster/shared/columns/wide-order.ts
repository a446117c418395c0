import type { NumberColumn } from './column.ts';

/** Compares two rows of a widened column by their halves; NULL comes first. */
export function compareWide({ words, nulls }: NumberColumn): (a: number, b: number) => number {
  const isNull = nulls as Uint8Array;
  return (a, b) => {
    const byNull = (isNull[b] as number) - (isNull[a] as number);
    if (byNull !== 0 || isNull[a] === 1) return byNull;
    const byHigh = (words[2 * a + 1] as number) - (words[2 * b + 1] as number);
    if (byHigh !== 0) return byHigh;
    return ((words[2 * a] as number) >>> 0) - ((words[2 * b] as number) >>> 0);
  };
}
