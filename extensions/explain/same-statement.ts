/** Finds the record that the slow-query log has of a statement in the server's log. */

import type { SlowQuery } from './slow-log.ts';

/** The two logs write the end of a statement this close together. */
const SAME_END_MS = 5000;

/** Either log may truncate a statement, and they differ in white space and in the arguments. */
const COMPARED_CHARS = 40;

export interface EndedStatement {
  /** Empty if the log does not have it. */
  readonly sql: string;
  readonly digest: string;
  readonly ms: number;
}

/** @param records those of the statement's connection, which may have run several in a moment */
export function recordOf(
  statement: EndedStatement,
  records: readonly SlowQuery[],
): SlowQuery | undefined {
  const distance = ({ ms }: SlowQuery): number => Math.abs(ms - statement.ms);
  return records
    .filter((record) => ranAt(record, statement.ms) && hasSameText(record, statement))
    .sort((a, b) => distance(a) - distance(b))[0];
}

function ranAt({ ms, seconds }: SlowQuery, atMs: number): boolean {
  return atMs >= ms - seconds * 1000 && atMs <= ms + SAME_END_MS;
}

function hasSameText(record: SlowQuery, statement: EndedStatement): boolean {
  if (record.digest === statement.digest) return true;
  const [one, other] = [startOf(record.sql), startOf(statement.sql)];
  return one.startsWith(other) || other.startsWith(one);
}

function startOf(sql: string): string {
  return sql.replaceAll(/\W/g, '').slice(0, COMPARED_CHARS).toLowerCase();
}
