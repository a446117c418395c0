import type { Column } from '../../shared/columns/column.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import type { Bound, SearchKey, Stored } from '../../shared/key.ts';
import { compareStored } from './bound.ts';

const TWO_32 = 4294967296;
/** How `SearchKey.numbers` are laid out. */
const NUMBERS = 3;
const HIGH = 1;
const LOW = 2;

/**
 * The numbers by which columns are searched for a bound, computed once for all searches on all
 * replicas. String labels are valid until the next relabelling, which a new string may itself
 * cause.
 */
export function searchKeyOf(bound: Bound, dictionary: Dictionary): SearchKey {
  const { order } = dictionary;
  for (;;) {
    const known = bound.searchKey;
    if (known?.dictionary === dictionary && known.version === order.version) return known;
    bound.searchKey = read(bound.values, dictionary);
  }
}

function read(values: readonly Stored[], dictionary: Dictionary): SearchKey {
  const { order } = dictionary;
  const { version } = order;
  const numbers = new Array<number>(NUMBERS * values.length);
  for (let i = 0; i < values.length; i++) {
    const value = values[i] as Stored;
    const at = NUMBERS * i;
    if (typeof value === 'string') {
      const code = dictionary.code(value);
      numbers[at] = order.label(code);
      numbers[at + HIGH] = code;
      numbers[at + LOW] = 0;
    } else if (typeof value === 'bigint') {
      numbers[at] = Number(value);
      numbers[at + HIGH] = Number(BigInt.asIntN(32, value >> 32n));
      numbers[at + LOW] = Number(value & 0xffffffffn);
    } else {
      const high = Math.floor((value ?? 0) / TWO_32);
      numbers[at] = value ?? Number.NEGATIVE_INFINITY;
      numbers[at + HIGH] = high;
      numbers[at + LOW] = (value ?? 0) - high * TWO_32;
    }
  }
  return { dictionary, version, numbers };
}

/** Number by which the `i`-th value sorts, as a double; undefined if there are fewer values. */
export function leadOf({ numbers }: SearchKey, i: number): number | undefined {
  return NUMBERS * i < numbers.length ? numbers[NUMBERS * i] : undefined;
}

/** Code of the `i`-th value, a string. */
export function codeOf({ numbers }: SearchKey, i: number): number {
  return numbers[NUMBERS * i + HIGH] as number;
}

/** How the value at `row` compares with the `i`-th of a bound; NULL comes first. */
export function compareAt(
  column: Column,
  row: number,
  bound: Bound,
  searchKey: SearchKey,
  i: number,
  dictionary: Dictionary,
): number {
  const value = bound.values[i] as Stored;
  if (column.allNull || value === null || column.kind === 'real') {
    return compareStored(column.get(row), value);
  }
  const lead = searchKey.numbers[NUMBERS * i] as number;
  if (column.kind === 'string') {
    const code = column.codes[row] as number;
    if (code < 0) return -1;
    if (code === codeOf(searchKey, i)) return 0;
    return dictionary.order.label(code) < lead ? -1 : 1;
  }
  if (column.bigs === undefined) {
    const own = column.floats[row] as number;
    return compareNumbers(own, lead);
  }
  if ((column.nulls as Uint8Array)[row] === 1) return -1;
  const { words } = column;
  const { numbers } = searchKey;
  return (
    compareNumbers(words[2 * row + 1] as number, numbers[NUMBERS * i + HIGH] as number) ||
    compareNumbers((words[2 * row] as number) >>> 0, numbers[NUMBERS * i + LOW] as number)
  );
}

/** NaN, which is NULL, comes first. Returning a difference would allocate a heap number. */
function compareNumbers(a: number, b: number): number {
  if (a === b) return 0;
  return a > b ? 1 : -1;
}
