/** Tells apart the defects that violate one rule of `history.timestamps`. */
import { beginsWith, headOf } from '../../base/sql-text/kind.ts';
import { NOT_READ_AGAIN } from '../../rules/catalogue/timestamps.ts';
import type { ServerEvidence, ServerStatement } from '../../rules/server-evidence.ts';
import type { ReadAt, WrongRead } from './reads.ts';
import { AIMED_READ, type FurtherRead, isAutocommit } from './transaction.ts';
import type { TimestampViolation } from './violations.ts';

/** `missing row in locked read by index`. */
export function kindOfRead(at: ReadAt, wrong: WrongRead): string {
  const { reader, read, own } = at;
  const symptom = symptomOf(at, wrong);
  const access = isAutocommit(reader) ? 'autocommit' : read.kind;
  const words = [symptom, 'in', access, 'read', read.path, own.length > 0 && 'after own write'];
  return words.filter(Boolean).join(' ');
}

function symptomOf({ read, history, ts }: ReadAt, { missed, extra }: WrongRead): string {
  if (read.value === null) return 'missing row';
  const source = history.versions.find(({ value }) => value !== undefined && value === extra);
  if (source !== undefined && source.commitTs > ts) return 'later write';
  return missed === undefined ? 'wrong value' : 'missed write';
}

/** Whether the stored data is wrong or only the read was, by a second read at its timestamp. */
export function originOf(
  { reread, transactions: [reader] }: ServerEvidence,
  violation: TimestampViolation,
): string {
  if (reread === undefined) return NOT_READ_AGAIN;
  if (reread.queries.some(([, first, second]) => first !== second)) return 'wrong read';
  // The wrong result may be that of a query which could not be repeated.
  const queries = suspectQueries(violation, reader?.statements ?? []);
  return reread.queries.length < queries.length ? NOT_READ_AGAIN : 'wrong data';
}

/** The statements of a reader that may have had the wrong result. */
export function suspectQueries(
  { query, parties }: TimestampViolation,
  statements: readonly ServerStatement[],
): ServerStatement[] {
  const queries = statements.filter(
    ({ sql, outcome }) =>
      outcome === 'ok' && beginsWith(sql, 'select') && headOf(sql, 2)[1]?.kind !== 'variable',
  );
  const statementOf = ({ sentAtUs }: FurtherRead): ServerStatement[] =>
    queries.filter(({ fromUs }) => fromUs >= sentAtUs).slice(0, 1);
  if (query) return statementOf(query);
  const [reader] = parties[0] ?? [];
  // In a transaction of the workload, further reads may have had other timestamps.
  const further = reader?.f === AIMED_READ ? [] : reader?.reads?.flatMap(statementOf);
  return queries.filter((each) => !further?.includes(each));
}
