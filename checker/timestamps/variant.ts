/** Tells apart the defects that violate one rule of `history.timestamps`. */
import { isOfTimestamps } from '../../rules/catalogue/timestamps.ts';
import type { ServerEvidence } from '../../rules/server-evidence.ts';
import type { ReadAt, WrongRead } from './reads.ts';
import { isAutocommit } from './transaction.ts';

const NOT_READ_AGAIN = 'not read again';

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
export function originOf({ reread, transactions: [reader] }: ServerEvidence): string {
  if (reread === undefined) return NOT_READ_AGAIN;
  if (reread.queries.some(([, first, second]) => first !== second)) return 'wrong read';
  // The wrong result may be that of a query which could not be repeated.
  const queries = reader?.statements.filter(
    ({ sql, outcome }) => outcome === 'ok' && /^\s*SELECT\b.*\bFROM\b/is.test(sql),
  );
  return reread.queries.length < (queries?.length ?? 0) ? NOT_READ_AGAIN : 'wrong data';
}

/** Whether a signature leaves open if the data or only the read was wrong. */
export function lacksEvidence(signature: string): boolean {
  return isOfTimestamps(signature) && signature.includes(NOT_READ_AGAIN);
}
