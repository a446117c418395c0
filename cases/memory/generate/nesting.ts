/** Whole queries: an operator, what it reads, and what reads it. */
import { extreme, filtered, longPredicate } from './inputs.ts';
import { multiplied } from './joins.ts';
import { checksum, queryOn, sumOfHashes } from './queries.ts';
import {
  derived,
  type Generator,
  listOf,
  type MemoryQuery,
  select,
  termsOf,
  unlessBasic,
} from './query.ts';
import { DIGITS, type QueryRelation } from './tables.ts';

export function generateQuery(generator: Generator): MemoryQuery {
  const { choices, tables } = generator;
  const { large, small, rows } = tables;
  const { hasWideRows } = large;
  const on = (input: QueryRelation): MemoryQuery => queryOn(generator, input);
  return choices.weighted<MemoryQuery>([
    [14, () => on(large)],
    [hasWideRows ? 0 : 1, () => on(small)],
    [5, () => on(derived(on(large)))],
    [hasWideRows ? 0 : 1, () => checksum(on(derived(multiplied(generator, large))))],
    [
      hasWideRows ? 0 : unlessBasic(generator, 2),
      () => on({ ...derived(multiplied(generator, large)), hasWideRows: true }),
    ],
    [unlessBasic(generator, 7), () => on(extreme(generator, large))],
    [hasWideRows ? 0 : unlessBasic(generator, 7), () => reopened(generator)],
    [unlessBasic(generator, 3), () => closedEarly(generator, on(large))],
    [unlessBasic(generator, 1), () => distinctRows(on(large))],
    [unlessBasic(generator, 1), () => on(filtered(large, longPredicate(choices, rows)))],
    [
      unlessBasic(generator, hasWideRows ? 5 : 1),
      () =>
        select({
          terms: termsOf(large),
          from: `${large.sql} t WHERE ${longPredicate(choices, rows)}`,
        }),
    ],
  ]);
}

/** Any query as a correlated subquery, whose operators are opened again for each outer row. */
function reopened(generator: Generator): MemoryQuery {
  const { choices, tables } = generator;
  // In the second form the input is empty at first, and grows.
  const share = choices.pick(['t.id % 5 <> o.d', 't.id % 3 < o.d']);
  const query = queryOn(generator, filtered(choices.pick([tables.small, tables.large]), share));
  const input = derived(choices.oneIn(4) ? closedEarly(generator, query) : query);
  return select({
    id: 'o.d',
    terms: [{ sql: `(SELECT ${sumOfHashes(input)} FROM ${input.sql} t)`, kind: 'other' }],
    from: `${DIGITS} o WHERE o.d < ${choices.between(2, 4)}`,
  });
}

/** LIMIT closes an operator that has more rows. It takes any of them, so all give the same row. */
function closedEarly({ choices }: Generator, query: MemoryQuery): MemoryQuery {
  const input = derived(query);
  // Unused columns would be pruned.
  const one = `LENGTH(CONCAT_WS(',', t.id, ${listOf(termsOf(input))})) > 0`;
  const from = `${input.sql} t LIMIT ${choices.pick([1, 100, 1500])}`;
  return select({ id: '0', terms: [{ sql: one, kind: 'small' }], from });
}

/** The result has no id, so it is the input of nothing. */
function distinctRows(query: MemoryQuery): MemoryQuery {
  const input = derived(query);
  return { sql: `SELECT DISTINCT ${listOf(termsOf(input))} FROM ${input.sql} t`, columns: [] };
}
