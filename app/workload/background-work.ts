/** Finds the background work that has handled the rows of a request, such as a queue's worker. */
import { type Activity, kindOf, parameterText, type Statement } from '../sql/statement.ts';

const ACTIVITIES_MAX = 3;
/** A shorter string is hardly a key. */
const KEY_CHARS = 6;
const WRITTEN_TABLE = /\b(?:into|update|from)\s+(?:ignore\s+)?(?:`?\w+`?\.)?`?(\w+)/i;

/**
 * The work that names a key that only these requests have written. Without such a key, the first
 * work that wrote to their tables after them.
 */
export function backgroundWorkFor(
  requests: readonly Activity[],
  all: readonly Statement[],
): Activity[] {
  const writes = requests.flatMap(({ statements }) => statements.filter(isWrite));
  const fromUs = Math.min(...writes.map(({ atUs }) => atUs));
  const isBackground = ({ activity }: Statement): boolean => activity.op === undefined;
  const foreign = all.filter((each) => !isBackground(each) && !requests.includes(each.activity));
  const common = new Set(foreign.flatMap(keysOf));
  const keys = new Set(writes.flatMap(keysOf).filter((key) => !common.has(key)));
  const later = all.filter((each) => isBackground(each) && each.atUs >= fromUs);
  const byKey = later.filter((each) => keysOf(each).some((key) => keys.has(key)));
  const tables = writes.map(tableOf);
  const byTable = later.filter((each) => each.effect === 'wrote' && tables.includes(tableOf(each)));
  const related = byKey.length > 0 ? byKey : byTable;
  return [...new Set(related.map(({ activity }) => activity))].slice(0, ACTIVITIES_MAX);
}

function isWrite({ sql }: Statement): boolean {
  return kindOf(sql) === 'write';
}

function keysOf({ sql, params }: Statement): string[] {
  const text = [sql, ...params.map(parameterText)].join(' ');
  return [...text.matchAll(/'((?:[^'\\]|\\.)*)'/gs)]
    .map(([, value = '']) => value)
    .filter(({ length }) => length >= KEY_CHARS);
}

function tableOf({ sql }: Statement): string | undefined {
  return WRITTEN_TABLE.exec(sql)?.[1];
}
