/** Writes, locking reads, and what a transaction has done before. All use the small table. */
import { AMPLE_QUOTA_BYTES, quotaSql } from '../execute/ample-quota.ts';
import { longPredicate } from './inputs.ts';
import { checksum, queryOn } from './queries.ts';
import {
  chanceUnlessBasic,
  derived,
  type Generator,
  listOf,
  payload,
  select,
  termsOf,
  totalOrder,
} from './query.ts';
import { DIGITS, SMALL_SHARE } from './tables.ts';

/** A condition for the first rows of the small table. */
function someRows(generator: Generator): string {
  const { choices, tables } = generator;
  if (tables.small.hasWideRows) return `t.id < ${tables.rows}`;
  if (chanceUnlessBasic(generator, 5)) return longPredicate(choices, tables.rows / SMALL_SHARE);
  return `t.id < ${Math.ceil(tables.rows / SMALL_SHARE / choices.pick([2, 5, 5, 50]))}`;
}

export function generateWrite(generator: Generator): string {
  const { choices, tables } = generator;
  const { small, large, rows } = tables;
  const condition = someRows(generator);
  const copy = (id: string): string =>
    `INTO ${small.sql} SELECT ${id}, ${listOf(termsOf(large))} FROM ${large.sql} t WHERE ${condition}`;
  const change = choices.pick([
    "t.note = CONCAT(t.note, 'f')",
    't.k = t.k + 1',
    't.label = MD5(t.id), t.n = 1',
  ]);
  const joined = (): string =>
    `${small.sql} t JOIN ${derived(queryOn(generator, large)).sql} u ON t.id = u.id`;
  const first = `${totalOrder(choices, small)} LIMIT ${Math.ceil(rows / 20)}`;
  // A write ends on another path than a query, and must release a materialized CTE there too.
  const fromCte = (): string =>
    `INSERT INTO ${small.sql} WITH w AS (SELECT * FROM ${large.sql}) ` +
    `SELECT t.id + ${rows}, ${listOf(termsOf(large))} FROM w t JOIN w u ON t.id = u.id + 1 ` +
    `WHERE ${condition}`;
  return choices.pick([
    ...(generator.hasFullSql && !generator.isBasic ? [fromCte] : []),
    () => `INSERT ${copy(`t.id + ${rows}`)}`,
    () => `INSERT IGNORE ${copy('t.id * 4')}`,
    () => `INSERT ${copy('t.id * 4')} ON DUPLICATE KEY UPDATE note = VALUES(note)`,
    () => `REPLACE ${copy('t.id * 4')}`,
    () => `UPDATE ${small.sql} t SET ${change} WHERE ${condition}`,
    () => `UPDATE ${small.sql} t SET ${change} ${first}`,
    () => `UPDATE ${joined()} SET ${change} WHERE ${condition}`,
    () => `DELETE t FROM ${small.sql} t WHERE ${condition}`,
    () => `DELETE FROM ${small.sql} ${first.replaceAll(/\bt\./g, '')}`,
    () => `DELETE t FROM ${joined()} WHERE ${condition}`,
  ])();
}

export function generateLockingRead(generator: Generator): string {
  const { choices, tables } = generator;
  const order = choices.oneIn(3) ? ` ${totalOrder(choices, tables.small)}` : '';
  const from = `${tables.small.sql} t WHERE ${someRows(generator)}${order} FOR UPDATE`;
  return select({ terms: payload(choices, tables.small), from }).sql;
}

/** The start of a transaction: any of a write, locks and a cancellation, in any order. */
export function generatePast(generator: Generator): string[] {
  const { choices, tables } = generator;
  if (tables.small.hasWideRows) return ['BEGIN PESSIMISTIC'];
  const table = tables.small.sql;
  const pointLocks = [
    // Only on a table without statistics is this certain to be a point get.
    `SELECT d FROM ${DIGITS} WHERE d IN (0, 10) FOR UPDATE`,
    `UPDATE ${table} SET n = n WHERE id < 3`,
  ];
  const steps = [
    [`INSERT INTO ${table} (id, k, note) VALUES (${tables.rows - 1}, 1, 'f')`],
    [`UPDATE ${table} t SET t.n = 2 WHERE ${someRows(generator)}`],
    [`SELECT COUNT(*) FROM (SELECT * FROM ${table} t WHERE ${someRows(generator)} FOR UPDATE) s`],
    [quotaSql(1), `SELECT note FROM ${table} WHERE id < 9`, quotaSql(AMPLE_QUOTA_BYTES)],
  ];
  if (!generator.isBasic && !generator.lacksSavepoints) {
    // Wherever the quota stops the write, the savepoint undoes it.
    steps.push([
      'SAVEPOINT s',
      quotaSql(choices.pick([1000, 10_000, 100_000])),
      `UPDATE ${table} t SET t.k = t.k + 1 WHERE ${someRows(generator)}`,
      quotaSql(AMPLE_QUOTA_BYTES),
      'ROLLBACK TO SAVEPOINT s',
    ]);
  }
  const mode = choices.oneIn(4) ? 'OPTIMISTIC' : 'PESSIMISTIC';
  // The simulation audits their locks: of an absent row, and of one that does not change.
  const audited = tables.isBorrowed && choices.oneIn(2) ? pointLocks : [];
  return [`BEGIN ${mode}`, ...audited, ...choices.some(steps, 0, 3).flat()];
}

/** A checksum of the columns that writes change. */
export function contentsQuery({ tables: { small } }: Generator): string {
  const terms = termsOf(small).filter(({ sql }) =>
    ['t.k', 't.n', 't.label', 't.note'].includes(sql),
  );
  return checksum(select({ terms, from: `${small.sql} t` })).sql;
}
