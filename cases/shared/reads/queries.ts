/** Draws one of the many queries that read some given rows. */
import {
  cellsOf,
  identityOf,
  type RowCells,
  type RowLayout,
  type SelectedRows,
} from '../../../checker/timestamps/selection.ts';
import type { CaseContext } from '../case.ts';
import type { Choices } from '../choices.ts';
import { supports } from '../target-context.ts';
import { integerKeyOf, type WorkloadTable } from '../workload-table.ts';

/** The most rows of a batch or under a LIMIT, and the most keys on each side in a range. */
const SPAN = 4;

/** TiDB then tries another replica, so that a store which hangs does not hold up the client. */
export const READ_TIMEOUT = 'SET_VAR(tikv_client_read_timeout=1000)';

/** They change no result. A release that lacks one ignores it with a warning. */
const HINTS = [
  `READ_CONSISTENT_REPLICA() ${READ_TIMEOUT}`,
  `SET_VAR(tidb_replica_read='leader-and-follower') ${READ_TIMEOUT}`,
  'SET_VAR(tidb_min_paging_size=1)',
  'SET_VAR(tidb_enable_paging=0)',
];

export interface QueriedTable {
  readonly definition: WorkloadTable;
  readonly layout: RowLayout;
  /** The secondary indexes that it is created with. */
  readonly indexes: readonly string[];
  readonly globalIndex: string | undefined;
}

export interface RowQuery extends SelectedRows {
  readonly path: string;
  /** The rows that it may cover, even if no transaction has written them lately. */
  readonly nearby: readonly RowCells[];
  readonly index: string | undefined;
  readonly mayLackIndex: boolean;
  readonly hint: string | undefined;
  /** Whether a known defect of TiDB's plan cache would make its result wrong. */
  readonly isUncached: boolean;
  readonly asOf?: string | undefined;
  readonly lock?: 'FOR UPDATE' | 'FOR UPDATE NOWAIT' | undefined;
}

type Condition = Pick<RowQuery, 'anyOf' | 'ranges' | 'nearby'>;

/**
 * @param candidates at least one
 * @param mayExceed whether it may cover other rows too
 */
export function drawQuery(
  { ctx, choices }: { readonly ctx: CaseContext; readonly choices: Choices },
  table: QueriedTable,
  candidates: readonly RowCells[],
  mayExceed = true,
): RowQuery {
  const { definition, layout } = table;
  const globalIndex = supports(ctx, 'global indexes') ? table.globalIndex : undefined;
  const added = ctx.newIndexesOf?.(definition.name) ?? [];
  const secondary = choices.oneIn(2)
    ? choices.some([...table.indexes, ...added], 1, 1)[0]
    : undefined;
  const isRange = mayExceed && choices.between(1, 5) <= 2;
  const canBatch = layout.key.length === 1 || supports(ctx, 'lookups by pairs');
  const isSingle = choices.oneIn(2) || !canBatch;
  const picked = choices.some(candidates, isSingle ? 1 : 2, isSingle ? 1 : SPAN);
  const rows = [...new Map(picked.map((row) => [identityOf(layout, row), row])).values()];
  const byValue = definition.indexed.filter(
    (column) => secondary && layout.values.includes(column) && rows.every((row) => column in row),
  );
  const isOpen = isRange && secondary === undefined && choices.oneIn(2);
  // A reverse scan of unistore ignores its snapshot.
  const isDescending = choices.oneIn(2) && !ctx.source.hasEmbeddedStore;
  const condition = isRange
    ? rangeAround(choices, table, rows, byValue, isOpen ? { isDescending } : undefined)
    : {
        anyOf: rows.map((row) => cellsOf(row, [...byValue, ...layout.key])),
        ranges: {},
        nearby: rows,
      };
  const hasValues = isOpen || byValue.length > 0 || !choices.oneIn(4);
  const isOrdered = isRange ? isOpen || !choices.oneIn(4) : rows.length > 1 && choices.oneIn(3);
  const column = (secondary && hasValues && layout.integer) || integerKeyOf(definition);
  const index = secondary ?? (isOpen || choices.oneIn(2) ? 'PRIMARY' : undefined);
  const shape = rows.length > 1 ? 'batch' : 'point';
  return {
    ...condition,
    columns: hasValues ? [...layout.key, ...layout.values] : layout.key,
    order: isOrdered ? { column, isDescending } : undefined,
    limit: isOpen || (isOrdered && choices.oneIn(2)) ? choices.between(1, SPAN) : undefined,
    path: `by ${isRange ? 'range' : shape}${secondary ? ' of an index' : ''}`,
    index,
    // A cached scan of a global index keeps the partitions of its first parameters.
    isUncached: globalIndex !== undefined && (index ?? globalIndex) === globalIndex,
    // A change of a column or of the partitions replaces old indexes too.
    mayLackIndex: index !== undefined && ctx.newIndexesOf !== undefined,
    hint: supports(ctx, 'read hints') && choices.oneIn(3) ? choices.pick(HINTS) : undefined,
  };
}

/** @param open the direction in which it has no bound */
function rangeAround(
  choices: Choices,
  { definition, layout: { key, integer = '' } }: QueriedTable,
  rows: readonly RowCells[],
  byValue: readonly string[],
  open: { readonly isDescending: boolean } | undefined,
): Condition {
  const [row = {}] = rows;
  const column = integerKeyOf(definition);
  const middle = BigInt(row[column] ?? 0);
  const below = choices.between(0, SPAN);
  const [least, most] = [
    middle - BigInt(below),
    middle + BigInt(choices.between(below > 0 ? 0 : 1, SPAN)),
  ];
  const values = byValue.includes(integer) ? rows.map((each) => Number(each[integer])) : [];
  return {
    anyOf: [cellsOf(row, key.slice(0, -1))],
    ranges: {
      ...(values.length > 0 &&
        choices.oneIn(2) && {
          [integer]: [BigInt(Math.min(...values)), BigInt(Math.max(...values))],
        }),
      [column]: [
        open?.isDescending ? undefined : least,
        open?.isDescending === false ? undefined : most,
      ],
    },
    nearby: Array.from({ length: 2 * SPAN + 1 }, (_, at) => ({
      ...row,
      [column]: middle + BigInt(at - SPAN),
    })),
  };
}

export function textOfQuery(table: string, query: RowQuery): string {
  const { columns, asOf, index, anyOf, ranges, order, limit, lock } = query;
  const bounds = Object.entries(ranges).flatMap(([column, [least, most]]) => [
    ...(least === undefined ? [] : [`${column} >= ${least}`]),
    ...(most === undefined ? [] : [`${column} <= ${most}`]),
  ]);
  const hint = [query.isUncached && 'IGNORE_PLAN_CACHE()', query.hint].filter(Boolean).join(' ');
  const clauses = [
    'SELECT',
    hint && `/*+ ${hint} */`,
    `${columns.join(', ')} FROM ${table}`,
    asOf,
    index && `FORCE INDEX (${index})`,
    `WHERE ${[...equalToAny(anyOf), ...bounds].join(' AND ')}`,
    order && `ORDER BY ${order.column}${order.isDescending ? ' DESC' : ''}`,
    limit && `LIMIT ${limit}`,
    lock,
  ];
  return clauses.filter(Boolean).join(' ');
}

function equalToAny(rows: readonly RowCells[]): string[] {
  const columns = Object.keys(rows[0] ?? {});
  const literals = rows.map((row) =>
    Object.values(row).map((cell) => (typeof cell === 'string' ? `'${cell}'` : `${cell}`)),
  );
  if (rows.length === 1) return columns.map((column, at) => `${column} = ${literals[0]?.[at]}`);
  const tuple = (parts: readonly string[]): string =>
    parts.length > 1 ? `(${parts.join(', ')})` : parts.join();
  return [`${tuple(columns)} IN (${literals.map(tuple).join(', ')})`];
}
