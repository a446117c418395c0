/** Generates window functions. */
import type { Cursor, ModelExpression } from '../model/expression.ts';
import { columnsOf, compareRows, partitioned } from '../model/select.ts';
import { type Kind, type ModelRow, type ModelValue, whole } from '../model/values.ts';
import { average, basicAggregate } from './aggregates.ts';
import { randomExpression } from './expressions.ts';
import type { ColumnScope } from './scope.ts';

/** A row within its sorted partition. */
interface Place {
  readonly rows: readonly Cursor[];
  /** The values of the ORDER BY keys of each row. */
  readonly keys: readonly ModelRow[];
  readonly at: number;
  /** Its peers, the rows with equal keys, are those from `first` to before `end`. */
  readonly first: number;
  readonly end: number;
  readonly denseRank: number;
}

interface WindowCall {
  readonly kind: Kind;
  readonly call: string;
  /** Surrounds the call and its window, which replace the `$`. */
  readonly around?: string;
  readonly frame?: string;
  value(place: Place): ModelValue;
}

interface Frame {
  readonly sql: string;
  rows(place: Place): readonly Cursor[];
}

interface OrderKey {
  readonly key: ModelExpression;
  readonly descending: boolean;
}

/** A window function over tables. Their ids break the ties where the function depends on them. */
export function randomWindow(scope: ColumnScope): ModelExpression {
  const { choices } = scope;
  const ordered = (keys: readonly ModelExpression[]): OrderKey[] =>
    keys.map((key) => ({ key, descending: choices.oneIn(3) }));
  const ids = scope.sources.map((source) => columnsOf(source)[0] as ModelExpression);
  const others = scope.columns.filter(({ sql }) => !sql.endsWith('.id'));
  const [partition, ...keys] = choices.some(others, 2, 3) as [
    ModelExpression,
    ...ModelExpression[],
  ];
  const partitionBy = choices.oneIn(3) ? [] : [partition];
  const byValue = (): ModelExpression => {
    const key = scope.find('int') as ModelExpression;
    const order = ordered([key]);
    const frame = valueFrame(scope, order[0]?.descending === true);
    return over(framed(basicAggregate(scope), frame), key === partition ? [] : partitionBy, order);
  };
  return choices.weighted([
    [3, () => over(peerCall(scope), partitionBy, ordered(keys))],
    [4, () => over(rowCall(scope), partitionBy, ordered([...keys.slice(1), ...ids]))],
    [1, byValue],
    [1, () => over(framed(basicAggregate(scope), PEER_FRAMES[0]), partitionBy, [])],
  ]);
}

/** A window function whose partitions, or whose peers, are the rows with equal keys. */
export function windowOnKey(
  scope: ColumnScope,
  key: ModelExpression,
  id: ModelExpression,
): ModelExpression {
  const descending = scope.choices.oneIn(2);
  if (scope.choices.oneIn(2)) return over(peerCall(scope), [], [{ key, descending }]);
  return over(rowCall(scope), [key], [{ key: id, descending }]);
}

const PEER_FRAMES = [
  { sql: '', rows: ({ rows, end }) => rows.slice(0, end) },
  {
    sql: 'RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING',
    rows: ({ rows, first }) => rows.slice(first),
  },
] as const satisfies readonly Frame[];

/** A fraction as an integer, which floating point cannot change. */
function scaled(call: string, fraction: (place: Place) => readonly [number, number]): WindowCall {
  const value = (place: Place): ModelValue => {
    const [part, all] = fraction(place);
    return whole(all === 0 ? 0 : Math.floor((part * 1000) / all));
  };
  return { kind: 'double', call, around: 'FLOOR($ * 1000 + 0.00001)', value };
}

const RANKS: readonly WindowCall[] = [
  { kind: 'int', call: 'RANK()', value: ({ first }) => whole(first + 1) },
  { kind: 'int', call: 'DENSE_RANK()', value: ({ denseRank }) => whole(denseRank) },
  scaled('PERCENT_RANK()', ({ first, rows }) => [first, rows.length - 1]),
  scaled('CUME_DIST()', ({ end, rows }) => [end, rows.length]),
];

/** A function that gives peers the same value. */
function peerCall(scope: ColumnScope): WindowCall {
  const { choices } = scope;
  if (choices.oneIn(2)) return choices.pick(RANKS);
  const aggregate = choices.oneIn(4) ? average(scope) : basicAggregate(scope);
  return framed(aggregate, choices.pick(PEER_FRAMES));
}

/** A function that needs a total order. */
function rowCall(scope: ColumnScope): WindowCall {
  const { choices } = scope;
  const { kind, sql, value } = randomExpression(scope, 1);
  const valueAt = (cursor: Cursor | undefined): ModelValue => (cursor ? value(cursor) : null);
  const n = choices.between(1, 3);
  const shifted = (name: string, by: number): WindowCall => ({
    kind,
    call: `${name}(${sql}, ${n})`,
    value: ({ rows, at }) => valueAt(rows[at + by]),
  });
  const nth = (call: string, at: number): WindowCall =>
    framed({ kind, sql: call, value: ({ group }) => valueAt(group?.at(at)) }, rowFrame(scope));
  return choices.weighted<WindowCall>([
    [1, () => ({ kind: 'int', call: 'ROW_NUMBER()', value: ({ at }) => whole(at + 1) })],
    [1, () => ({ kind: 'int', call: `NTILE(${n + 1})`, value: (place) => tile(place, n + 1) })],
    [1, () => shifted('LAG', -n)],
    [1, () => shifted('LEAD', n)],
    [1, () => nth(`FIRST_VALUE(${sql})`, 0)],
    [1, () => nth(`LAST_VALUE(${sql})`, -1)],
    [1, () => nth(`NTH_VALUE(${sql}, ${n})`, n - 1)],
    [4, () => framed(basicAggregate(scope), rowFrame(scope))],
  ]);
}

/** The first tiles have one row more than the others. */
function tile({ rows, at }: Place, tiles: number): ModelValue {
  const size = Math.floor(rows.length / tiles);
  const larger = rows.length % tiles;
  const isInLarger = at < larger * (size + 1);
  return whole(1 + Math.floor(isInLarger ? at / (size + 1) : (at - larger) / size));
}

function boundSql(offset: number): string {
  if (offset === 0) return 'CURRENT ROW';
  const distance = Number.isFinite(offset) ? Math.abs(offset) : 'UNBOUNDED';
  return `${distance} ${offset < 0 ? 'PRECEDING' : 'FOLLOWING'}`;
}

function rowFrame({ choices }: ColumnScope): Frame {
  const near = choices.between(-3, 2);
  const from = choices.oneIn(5) ? Number.NEGATIVE_INFINITY : near;
  const to = choices.oneIn(5) ? Number.POSITIVE_INFINITY : near + choices.between(0, 3);
  return {
    sql: `ROWS BETWEEN ${boundSql(from)} AND ${boundSql(to)}`,
    rows: ({ rows, at }) => rows.slice(Math.max(0, at + from), Math.max(0, at + to + 1)),
  };
}

/** The rows whose key is near that of the current row. A NULL is near only to other NULLs. */
function valueFrame({ choices }: ColumnScope, descending: boolean): Frame {
  const from = choices.between(-3, 1);
  const to = from + choices.between(0, 4);
  const rows = (place: Place): readonly Cursor[] => {
    const [own] = place.keys[place.at] as ModelRow;
    if (typeof own !== 'bigint') return place.rows.slice(place.first, place.end);
    place.rows[0]?.evaluation.visit(place.rows.length);
    return place.rows.filter((_, at) => {
      const [key] = place.keys[at] as ModelRow;
      if (typeof key !== 'bigint') return false;
      const distance = descending ? own - key : key - own;
      return distance >= whole(from) && distance <= whole(to);
    });
  };
  return { sql: `RANGE BETWEEN ${boundSql(from)} AND ${boundSql(to)}`, rows };
}

function framed(aggregate: ModelExpression, frame: Frame): WindowCall {
  const value = (place: Place): ModelValue => {
    const current = place.rows[place.at] as Cursor;
    const group = frame.rows(place);
    current.evaluation.visit(group.length);
    return aggregate.value({ ...current, group });
  };
  return { kind: aggregate.kind, call: aggregate.sql, frame: frame.sql, value };
}

function over(
  { kind, call, around = '$', frame, value }: WindowCall,
  partitionBy: readonly ModelExpression[],
  order: readonly OrderKey[],
): ModelExpression {
  const keys = order.map(({ key, descending }) => `${key.sql}${descending ? ' DESC' : ''}`);
  const clauses = [
    partitionBy.length > 0 && `PARTITION BY ${partitionBy.map(({ sql }) => sql).join(', ')}`,
    keys.length > 0 && `ORDER BY ${keys.join(', ')}`,
    frame,
  ];
  const sql = around.replace('$', () => `${call} OVER (${clauses.filter(Boolean).join(' ')})`);
  /** The places of all rows of a result, which are computed once. */
  const known = new WeakMap<readonly Cursor[], Map<Cursor['rows'], Place>>();
  const placeOf = ({ rows, group = [] }: Cursor): Place => {
    if (!known.has(group)) {
      const places = partitioned(group, partitionBy).flatMap((part) => placesIn(part, order));
      known.set(group, new Map(places.map((each) => [each.rows[each.at]?.rows ?? [], each])));
    }
    return known.get(group)?.get(rows) as Place;
  };
  return { kind, sql, value: (cursor) => value(placeOf(cursor)) };
}

function placesIn(partition: readonly Cursor[], order: readonly OrderKey[]): Place[] {
  const kinds = order.map(({ key }) => key.kind);
  const sortKeys = order.map(({ descending }, at) => ({ at, descending }));
  const sign = (a: ModelRow, b: ModelRow): number => compareRows(kinds, sortKeys, a, b);
  const sorted = partition
    .map((cursor) => ({ cursor, values: order.map(({ key }) => key.value(cursor)) }))
    .sort((a, b) => sign(a.values, b.values));
  const rows = sorted.map(({ cursor }) => cursor);
  const keys = sorted.map(({ values }) => values);
  const places: Place[] = [];
  for (let first = 0, denseRank = 1; first < rows.length; first = places.length, denseRank++) {
    let end = first + 1;
    while (end < rows.length && sign(keys[first] as ModelRow, keys[end] as ModelRow) === 0) end++;
    for (let at = first; at < end; at++) places.push({ rows, keys, at, first, end, denseRank });
  }
  return places;
}
