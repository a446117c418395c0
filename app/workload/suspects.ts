import type { Truth } from '../../cluster/inspect/truth.ts';
import { type Activity, kindOf, type Statement, textOf, touchesRows } from '../sql/statement.ts';
import { hasCommittedUnseen } from './app-finding.ts';

export const SUSPECTS_SHOWN = 'The check names no request in "ops", so these are only suspects';

/**
 * The writers that most often explain a wrong result, in order of time: those that committed
 * unseen; or else two that look like a lost update; or else those that sent the same statement
 * concurrently; or else those that met an error.
 */
export function suspectsIn(statements: readonly Statement[], truth: Truth): Activity[] {
  const writes = statements.filter(({ sql, instance }) => instance !== 'setup' && isWrite(sql));
  const writers = [...new Set(writes.map(({ activity }) => activity))];
  writers.sort((a, b) => startOf(a) - startOf(b));
  const groups = [
    writers.filter((activity) => hasCommittedUnseen(activity, truth)),
    firstLostUpdate(writers),
    writers.filter((one, i) => conflict(writers[i - 1], one) || conflict(one, writers[i + 1])),
    writers.filter((one) => one.statements.some(({ response }) => response?.outcome !== 'ok')),
  ];
  return groups.find(({ length }) => length > 0) ?? writers;
}

function isWrite(sql: string): boolean {
  return kindOf(sql) === 'write';
}

function startOf({ statements: [first] }: Activity): number {
  return first?.atUs ?? 0;
}

function overlap(earlier: Activity, later: Activity): boolean {
  return startOf(later) < (earlier.statements.at(-1)?.response?.atUs ?? 0);
}

/** Two concurrent writers that read the same values, and then succeeded with the same UPDATE. */
function firstLostUpdate(writers: readonly Activity[]): Activity[] {
  const latest = new Map<string, Activity>();
  for (const writer of writers) {
    const { statements } = writer;
    if (statements.some(({ response }) => response?.outcome !== 'ok')) continue;
    const update = statements.find(({ sql }) => /^\s*update\b/i.test(sql));
    if (update === undefined) continue;
    const before = statements.slice(0, statements.indexOf(update));
    const read = before.findLast(({ sql }) => kindOf(sql) === 'read');
    if (read === undefined) continue;
    const key = JSON.stringify([textOf(read), read.response?.text, textOf(update)]);
    const earlier = latest.get(key);
    if (earlier !== undefined && overlap(earlier, writer)) return [earlier, writer];
    latest.set(key, writer);
  }
  return [];
}

function conflict(earlier: Activity | undefined, later: Activity | undefined): boolean {
  if (earlier === undefined || later === undefined || !overlap(earlier, later)) return false;
  const texts = earlier.statements.filter(({ sql }) => touchesRows(sql)).map(textOf);
  return later.statements.some((statement) => texts.includes(textOf(statement)));
}
