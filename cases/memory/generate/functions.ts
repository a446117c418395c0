/**
 * Every aggregate and window function of TiDB v8.5 (`executor/aggfuncs/builder.go`). Where a value
 * depends on the order of the input, only a part of it that does not is returned.
 */
import { type Generator, type SqlTerm, termOf, unlessBasic } from './query.ts';
import type { QueryRelation, ValueKind } from './tables.ts';

interface Aggregate {
  readonly name: string;
  /** The kinds of its argument; empty: any. */
  readonly takes: readonly ValueKind[];
  /** Absent: that of its argument. */
  readonly returns?: ValueKind;
  readonly hasDistinct?: boolean;
  readonly isNoWindow?: boolean;
  readonly isNotSimulated?: boolean;
  readonly isNotSimulatedAsWindow?: boolean;
  /** Its other arguments and clauses. */
  readonly argumentsOf?: (value: string) => string;
  /** Makes its value independent of the order of its input. */
  readonly settled?: (call: string) => string;
}

const NUMBERS: readonly ValueKind[] = ['integer', 'small', 'fraction'];
const PRINTABLE: readonly ValueKind[] = ['string', 'wide', 'integer', 'time'];

/** The last bits of a variance depend on the order. No variance is that close to this boundary. */
const rounded = (call: string): string => `FLOOR(${call} + 0.31830989)`;

const AGGREGATES: readonly Aggregate[] = [
  { name: 'COUNT', takes: [], returns: 'integer', hasDistinct: true },
  { name: 'SUM', takes: NUMBERS, returns: 'fraction', hasDistinct: true },
  { name: 'AVG', takes: NUMBERS, returns: 'other', hasDistinct: true },
  { name: 'MIN', takes: [] },
  { name: 'MAX', takes: [] },
  ...['BIT_AND', 'BIT_OR', 'BIT_XOR'].map(
    (name): Aggregate => ({ name, takes: ['integer', 'small'], returns: 'other' }),
  ),
  ...['VAR_POP', 'VAR_SAMP', 'STDDEV_POP', 'STDDEV_SAMP'].map(
    (name): Aggregate => ({
      name,
      takes: ['small'],
      returns: 'fraction',
      hasDistinct: true,
      isNotSimulatedAsWindow: true,
      settled: rounded,
    }),
  ),
  {
    name: 'GROUP_CONCAT',
    takes: PRINTABLE,
    returns: 'integer',
    hasDistinct: true,
    isNoWindow: true,
    settled: (call) => `LENGTH(${call})`,
  },
  {
    name: 'GROUP_CONCAT',
    takes: PRINTABLE,
    returns: 'string',
    hasDistinct: true,
    isNoWindow: true,
    argumentsOf: (value) => `${value} ORDER BY ${value}`,
    settled: (call) => `MD5(${call})`,
  },
  {
    name: 'JSON_ARRAYAGG',
    takes: [],
    returns: 'integer',
    isNoWindow: true,
    settled: (call) => `LENGTH(${call})`,
  },
  {
    name: 'JSON_OBJECTAGG',
    takes: [],
    returns: 'string',
    isNoWindow: true,
    isNotSimulated: true,
    argumentsOf: (value) => `t.id, ${value}`,
    settled: (call) => `MD5(${call})`,
  },
  {
    name: 'APPROX_COUNT_DISTINCT',
    takes: [],
    returns: 'integer',
    isNoWindow: true,
    isNotSimulated: true,
  },
  {
    name: 'APPROX_PERCENTILE',
    takes: [...NUMBERS, 'time'],
    isNoWindow: true,
    isNotSimulated: true,
    argumentsOf: (value) => `${value}, 50`,
  },
];

/** One DISTINCT makes a whole aggregation serial, so it is rare. */
const DISTINCT_ONE_IN = 12;

/** @param over the OVER clause of a window function, with a leading space */
export function aggregateCall(
  { choices, hasFullSql }: Generator,
  input: QueryRelation,
  over = '',
): SqlTerm {
  const usable = AGGREGATES.filter(
    (one) =>
      (hasFullSql || !one.isNotSimulated) &&
      !(over && (one.isNoWindow || (!hasFullSql && one.isNotSimulatedAsWindow))),
  );
  const {
    name,
    takes,
    returns,
    hasDistinct,
    argumentsOf = String,
    settled = String,
  } = choices.pick(usable);
  const { sql, kind } = termOf(choices, input, ...takes);
  const distinct = hasDistinct && over === '' && choices.oneIn(DISTINCT_ONE_IN) ? 'DISTINCT ' : '';
  return { sql: settled(`${name}(${distinct}${argumentsOf(sql)})${over}`), kind: returns ?? kind };
}

/** Frames of bounded width, or that are computed once, so that no cost is quadratic. */
const FRAMES = [
  'ROWS BETWEEN 3 PRECEDING AND 2 FOLLOWING',
  'ROWS 20 PRECEDING',
  'ROWS BETWEEN 1 FOLLOWING AND 9 FOLLOWING',
  'RANGE CURRENT ROW',
];

const VALUE_FRAMES = [
  'RANGE BETWEEN 9 PRECEDING AND 9 FOLLOWING',
  'RANGE BETWEEN 9 PRECEDING AND 3 PRECEDING',
];

/** Only for a function that slides. */
const OPEN_FRAMES = [
  'ROWS UNBOUNDED PRECEDING',
  'ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING',
];

/** @param order has no ties */
export function windowCall(
  generator: Generator,
  input: QueryRelation,
  partition: string,
  order: string,
): SqlTerm {
  const { choices } = generator;
  const over = (...parts: string[]): string => ` OVER (${[partition, ...parts].join(' ').trim()})`;
  const framed = over(order, choices.pick(FRAMES));
  const { sql, kind } = termOf(choices, input);
  return choices.weighted<SqlTerm>([
    [
      4,
      () => ({
        sql: choices.pick(['ROW_NUMBER()', 'RANK()', 'DENSE_RANK()', 'NTILE(7)']) + over(order),
        kind: 'integer',
      }),
    ],
    [
      2,
      () => ({ sql: choices.pick(['CUME_DIST()', 'PERCENT_RANK()']) + over(order), kind: 'other' }),
    ],
    [
      2,
      () => ({
        sql: `${choices.pick(['LAG', 'LEAD'])}(${sql}, ${choices.pick([1, 1500])})${over(order)}`,
        kind,
      }),
    ],
    [
      3,
      () => ({
        sql:
          choices.pick([`FIRST_VALUE(${sql})`, `LAST_VALUE(${sql})`, `NTH_VALUE(${sql}, 2)`]) +
          framed,
        kind,
      }),
    ],
    [6, () => aggregateCall(generator, input, choices.pick([over(), framed]))],
    [
      unlessBasic(generator, 2),
      () => aggregateCall(generator, input, over('ORDER BY t.id', choices.pick(VALUE_FRAMES))),
    ],
    [
      unlessBasic(generator, 2),
      () => ({ sql: `COUNT(${sql})${over(order, choices.pick(OPEN_FRAMES))}`, kind: 'integer' }),
    ],
    // Here the order has ties.
    [
      unlessBasic(generator, 2),
      () => ({ sql: `RANK()${over(`ORDER BY ${sql}`)}`, kind: 'integer' }),
    ],
  ]);
}
