/** Generates other ways to run a query, all of which must return the same rows. */

import type { Choices } from '../../shared/choices.ts';
import type { FromItem, ModelSelect } from '../model/select.ts';
import type { Variant } from '../step.ts';
import { randomCondition } from './expressions.ts';
import { libraryCondition } from './library.ts';
import type { StatementState } from './scope.ts';

const JOIN_HINTS = ['HASH_JOIN', 'MERGE_JOIN', 'INL_JOIN', 'INL_HASH_JOIN'];

/** With the default of five workers, most rows are in flight at once and a spill comes too late. */
const CONCURRENCIES = [1, 2, 2, 5];

export function randomVariants(statement: StatementState, select: ModelSelect): Variant[] {
  const { choices } = statement;
  const tables = select.from.filter(({ relation }) => relation.table !== undefined);
  const variants = [hinted(choices, select)];
  if (tables.length > 0 && !select.forUpdate && choices.oneIn(2)) {
    variants.push(partition(statement, choices.pick(tables)));
  }
  // With a small tmp_table_size, MariaDB's DISTINCT aggregates count a value twice.
  const hasDistinct = select.items.some(({ sql }) => sql.includes('(DISTINCT '));
  if (hasDistinct && statement.dialect !== 'tidb') return variants;
  const quota = { percent: choices.between(30, 95), concurrency: choices.pick(CONCURRENCIES) };
  const joins = select.from.slice(1).map(({ alias }) => `HASH_JOIN(${alias}) `);
  const hint = choices.oneIn(4) ? '' : `/*+ ${joins.join('')}HASH_AGG() */`;
  return [...variants, { check: 'quota', ...quota, hint }];
}

/** Index hints work on every server. MySQL and MariaDB ignore TiDB's comments. */
function hinted(choices: Choices, { from, groupBy, distinct }: ModelSelect): Variant {
  const sources = new Map<number, string>();
  for (const { relation, alias, slot } of from) {
    if (relation.table === undefined) continue;
    const { name } = choices.pick(relation.table.indexes);
    const hint = choices.oneIn(3) ? 'USE INDEX ()' : `FORCE INDEX (${name})`;
    sources.set(slot, `${relation.sql} ${alias} ${hint}`);
  }
  const hints = [
    ...from.slice(1).map(({ alias }) => `${choices.pick(JOIN_HINTS)}(${alias})`),
    ...(from.length > 1 && choices.oneIn(3) ? ['STRAIGHT_JOIN()'] : []),
    ...(groupBy || distinct ? [choices.pick(['HASH_AGG()', 'STREAM_AGG()'])] : []),
  ];
  const hint = hints.length === 0 ? '' : `/*+ ${hints.join(' ')} */`;
  return { check: 'plans', rewrite: { sources, hint } };
}

/**
 * Ternary logic partitioning (Rigger and Su, OOPSLA 2020): a condition is true, false or NULL for
 * each row, so the three parts together are the table.
 */
function partition(statement: StatementState, source: FromItem): Variant {
  const { relation, alias, slot } = source;
  const scope = statement.scope([source]);
  const usesLibrary = statement.choices.oneIn(2);
  const { sql } = usesLibrary ? libraryCondition(scope) : randomCondition(scope, 1);
  const parts = [sql, `NOT ${sql}`, `${sql} IS NULL`].map(
    (condition) => `SELECT * FROM ${relation.sql} ${alias} WHERE ${condition}`,
  );
  const sources = new Map([[slot, `(${parts.join(' UNION ALL ')}) ${alias}`]]);
  return { check: 'partitions', rewrite: { sources }, usesLibrary };
}
