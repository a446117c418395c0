import type { Aggregate } from '../../executor/aggregate/aggregate.ts';
import { Limit, type RowWindow } from '../../executor/basic/limit.ts';
import { Selection } from '../../executor/basic/selection.ts';
import type { Compiled } from '../../executor/context.ts';
import { compile } from '../../executor/expression/expression.ts';
import { columnAt } from '../../executor/expression/expression-constant.ts';
import { LookUpRanges } from '../../executor/join/index-join.ts';
import type { Plan } from '../../executor/plan.ts';
import type { CopPlan, CopSelection } from '../../executor/read/cop-plan.ts';
import { type EmbeddedLimit, IndexLookUp } from '../../executor/read/index-lookup.ts';
import { PointGet } from '../../executor/read/point-get.ts';
import { RangeBuilder } from '../../executor/read/ranges.ts';
import { type ReaderOptions, TableReader } from '../../executor/read/table-reader.ts';
import { UnionScan } from '../../executor/read/union-scan.ts';
import { orderText, type SortKey } from '../../executor/sort/order.ts';
import { TopN } from '../../executor/sort/top-n.ts';
import {
  columnsAt,
  hasIntHandle,
  type IndexInfo,
  type TableInfo,
  typeAt,
  typesAt,
} from '../../schema/catalog.ts';
import type { Expression } from '../../sql/ast/ast.ts';
import { type PlanEnvironment, ScopeResolver } from '../scope.ts';
import {
  type AccessPath,
  accessPaths,
  bestPath,
  isInIndex,
  pathCost,
  positionOf,
} from './access-path.ts';
import { type AccessRequest, boundings } from './bounding.ts';
import { DEFAULT_SELECTIVITY, sendingCost, TableEstimate } from './estimate.ts';

/** A reader that returns partial aggregates. */
interface PushedAggregation {
  readonly plan: Plan;
  /** The groups are sorted by key. */
  readonly ordered: boolean;
}

/**
 * A table in FROM with its own filter conditions. How to read it is decided once the use of its
 * rows is known, because an aggregation, TopN or Limit may be pushed down to the stores.
 */
export class TableLeaf {
  readonly estimate: TableEstimate;
  private readonly paths: readonly AccessPath[];
  private readonly best: AccessPath;
  private readonly resolver: ScopeResolver;
  /** For EXPLAIN: the transaction has written to the table, so the stores return raw rows. */
  private readonly changed: boolean;

  constructor(
    readonly request: AccessRequest,
    private readonly env: PlanEnvironment,
  ) {
    this.estimate = new TableEstimate(request.table, env.statistics.get(request.table.id));
    this.paths = accessPaths(request, this.estimate, env);
    this.best = bestPath(this.paths, this.estimate);
    this.resolver = new ScopeResolver(env, request.scope);
    this.changed = env.texts?.isChanged(request.table.records.prefix) ?? false;
  }

  with(conditions: readonly Expression[]): TableLeaf {
    const { request, env } = this;
    const all = [...request.conditions, ...conditions];
    return new TableLeaf({ ...request, conditions: all }, env);
  }

  /** Reads its rows in any order. */
  reader(): Plan {
    return this.read(this.best);
  }

  /** Reads with a pushed-down Limit; undefined if that is not possible. */
  limited(limit: PushedLimit): Plan | undefined {
    if (this.changed) return undefined;
    const { best } = this;
    const { window, text: info } = limit;
    const top = { kind: 'limit', window, ...limit.pushed } as const;
    if (best.covers) return withLimit(this.read(best, {}, top), limit);
    if (!this.looksUpAll(best)) return undefined;
    const fallback = (whole: Plan): Plan => new Limit(whole, window, '');
    return this.lookUp(best, { ofEntries: top, limit: { window, info, fallback } });
  }

  /** Reads with a pushed-down TopN, which returns the top rows of each region. */
  top(keys: readonly SortKey[], { window, pushed }: PushedLimit): Plan | undefined {
    if (this.changed) return undefined;
    const { best } = this;
    const { table } = this.request;
    const info = `${orderText(keys)}, ${pushed.info}`;
    const top = { kind: 'top-n', keys, window, ...pushed, info } as const;
    if (best.covers) return this.read(best, {}, top);
    if (best.points !== undefined) return undefined;
    const sortedBy = this.offsetsOf(keys.map(({ compiled }) => compiled));
    const held = sortedBy.every((at) => at >= 0 && isInIndex(table, best.index, at));
    if (!held || !this.looksUpAll(best)) return this.lookUp(best, { ofRecords: top });
    const entryKeys = keys.map(({ descending }, i) => ({
      compiled: columnAt(table.handle.length + i, typeAt(table, sortedBy[i] as number)),
      descending,
    }));
    return this.lookUp(best, { sortedBy, ofEntries: { ...top, keys: entryKeys } });
  }

  /**
   * Reads in an order that a key provides, optionally with a limit. Undefined if no key does, or if
   * that costs more than sorting.
   */
  ordered(keys: readonly SortKey[], limit?: PushedLimit): Plan | undefined {
    const order = { keepOrder: true, descending: keys[0]?.descending === true };
    if (keys.some(({ descending }) => descending !== order.descending)) return undefined;
    const offsets = this.offsetsOf(keys.map(({ compiled }) => compiled));
    const path = this.pathInOrder(offsets, false);
    if (limit === undefined) return path && this.read(path, order);
    if (this.changed) return undefined;
    const { window, text: info, pushed } = limit;
    const top = { kind: 'limit', window, ...pushed } as const;
    if (path !== undefined) return withLimit(this.read(path, order, top), limit);
    // With a small limit, an index lookup may cost less than a full scan.
    const index = this.paths.find(
      (each) =>
        this.looksUpAll(each) &&
        beginsWith(each, offsets, false) &&
        pathCost({ ...each, rows: Math.min(pushed.estimate, each.rows) }) < pathCost(this.best),
    );
    const fallback = (whole: Plan): Plan => new TopN(whole, keys, window, '');
    return (
      index && this.lookUp(index, { order, ofEntries: top, limit: { window, info, fallback } })
    );
  }

  /** Scope positions of the record key's leading columns, as far as they are in the scope. */
  get keyOrder(): number[] {
    return leadingPositions(this.request.table.handle, this.request.wanted);
  }

  /** Reads with a pushed-down partial aggregation; undefined if that is not possible. */
  aggregated(
    keys: readonly Compiled[],
    aggregates: readonly Aggregate[],
    hint: 'HASH_AGG' | 'STREAM_AGG' | undefined,
    texts: PushedTexts,
  ): PushedAggregation | undefined {
    const streams = hint !== 'HASH_AGG' && keys.length > 0;
    const path = streams ? this.pathInOrder(this.offsetsOf(keys), true) : undefined;
    const found = path ?? this.best;
    if (!found.covers || this.changed) return undefined;
    const ordered = path !== undefined || (keys.length === 0 && hint !== 'HASH_AGG');
    const kind = ordered ? 'stream-agg' : 'hash-agg';
    const then = { kind, keys, aggregates, ...texts } as const;
    const keepOrder = path !== undefined;
    return { plan: this.read(found, { keepOrder, descending: false }, then), ordered };
  }

  /**
   * Plans the inner side of an index join; undefined if no key or index starts with any of the
   * columns. For a lookup by record key TiDB estimates one row.
   *
   * @param outer the values that the columns must equal
   * @param matches estimated rows per value
   */
  lookedUp(columns: readonly Compiled[], outer: readonly Compiled[], matches: number) {
    const { table } = this.request;
    let path: AccessPath | undefined;
    let used: number[] = [];
    for (const each of this.paths) {
      const key = each.index?.columns ?? (table.clustered ? table.handle : []);
      const positions = leadingPositions(key, this.offsetsOf(columns));
      if (positions.length > used.length) [path, used] = [each, positions];
    }
    if (path === undefined) return undefined;
    const ranges = new LookUpRanges(path.ranges, used);
    const rows = path.index === undefined ? 1 : matches;
    const alone = path.index === undefined && hasIntHandle(table);
    const decided = used.map((at) =>
      alone ? outer[at]?.text : `eq(${columns[at]?.text}, ${outer[at]?.text})`,
    );
    const text = `range: decided by [${decided.join(' ')}]`;
    const fulfilled = new Set<Expression>();
    return {
      plan: this.read({ ...path, ranges, rows, points: undefined, fulfilled, text }),
      ranges,
    };
  }

  /** Column offsets in the table; -1 for an expression that is not a column. */
  private offsetsOf(values: readonly Compiled[]): number[] {
    return values.map(({ column = -1 }) => this.request.wanted[column] ?? -1);
  }

  /** A path sorted by these columns, ignoring columns that have a single value. */
  private pathInOrder(offsets: readonly number[], anyOrder: boolean): AccessPath | undefined {
    const usable = this.paths.filter(
      (path) =>
        path.covers &&
        pathCost(path) <= 2 * pathCost(this.best) &&
        path.score >= this.best.score &&
        beginsWith(path, offsets, anyOrder),
    );
    return usable.length === 0 ? undefined : bestPath(usable, this.estimate);
  }

  /** Whether the path is an index lookup with no remaining filter. */
  private looksUpAll(path: AccessPath): boolean {
    return !path.covers && path.points === undefined && this.unfulfilled(path).length === 0;
  }

  private unfulfilled({ fulfilled }: AccessPath): Expression[] {
    return this.request.conditions.filter((condition) => !fulfilled.has(condition));
  }

  private read(path: AccessPath, order: Order = {}, top?: CopPlan['top']): Plan {
    const selection = this.selection(this.unfulfilled(path), path.rows);
    if (path.points !== undefined && top === undefined && order.keepOrder !== true) {
      const rows = this.pointGet(path, path.points);
      if (selection === undefined) return rows;
      return new Selection(rows, selection.conditions, selection.info).withEstimate(
        selection.estimate,
      );
    }
    const reader: Plan = path.covers
      ? new TableReader({ ...this.options(path), ...order, pushed: copPlan(selection, top) })
      : this.lookUp(path, {});
    reader.withCost(
      pathCost(path) + sendingCost(reader.estimate, this.estimate.sentRowBytes(reader.types)),
    );
    return this.changed ? new UnionScan(reader) : reader;
  }

  private selection(conditions: readonly Expression[], rows: number): CopSelection | undefined {
    if (conditions.length === 0) return undefined;
    const compiled = conditions.map((condition) => compile(condition, this.resolver));
    // IS NOT is assumed to match every row.
    const narrowing = conditions.filter((each) => !(each.kind === 'is' && each.negated));
    const bounds = boundings({ ...this.request, conditions: narrowing }, this.env);
    let selectivity = 1;
    for (const { offset, condition } of bounds)
      selectivity *= this.estimate.selectivity(offset, condition);
    if (bounds.length < narrowing.length) selectivity *= DEFAULT_SELECTIVITY;
    const info = this.resolver.describe(conditions);
    return { conditions: compiled, info, estimate: rows * selectivity };
  }

  private pointGet(path: AccessPath, points: number): Plan {
    const { table, wanted, locks } = this.request;
    const { index } = path;
    const numbered = hasIntHandle(table);
    const primary = numbered ? '' : `, clustered index:${indexText(table, undefined)}`;
    return new PointGet({
      table,
      index,
      points: path.ranges,
      several: points !== 1,
      locksAbsent: locks,
      positions: wanted.map((offset) => positionOf(table, undefined, offset)),
      types: typesAt(table, wanted),
      newest: this.env.readsNewest,
      estimate: points,
      access: `table:${table.name}${index === undefined ? primary : `, index:${indexText(table, index)}`}`,
      handles: index === undefined && numbered ? path.firstPoints : undefined,
    });
  }

  private options(path: AccessPath, wanted = this.request.wanted): ReaderOptions {
    const { table, alias } = this.request;
    const { index } = path;
    return {
      ranges: path.ranges,
      positions: wanted.map((offset) => positionOf(table, index, offset)),
      types: typesAt(table, wanted),
      newest: this.env.readsNewest,
      estimate: path.rows,
      table: alias,
      index: index === undefined ? undefined : indexText(table, index),
      decidedBy: path.text,
      pseudo: this.estimate.pseudo,
    };
  }

  /**
   * Plans an IndexLookUp, with any Limit or TopN applied to the index entries first. Source: TiDB
   * `planner/core/task.go`, `sinkIntoIndexLookUp`, `canPushToIndexPlan`.
   */
  private lookUp(path: AccessPath, top: LookUpTop): Plan {
    const { order, sortedBy = [], ofEntries, ofRecords, limit } = top;
    const { table, conditions } = this.request;
    const ranges = new RangeBuilder(table.records, [], []);
    const records = (checked: readonly Expression[]): ReaderOptions => ({
      ...this.options({ ...path, index: undefined, ranges, text: '' }),
      pushed: copPlan(this.selection(checked, path.rows), ofRecords),
    });
    const entries = this.options(path, [...table.handle, ...sortedBy]);
    return new IndexLookUp({
      table,
      index: { ...entries, ...order, pushed: copPlan(undefined, ofEntries) },
      records: records(this.unfulfilled(path)),
      fallback: records(conditions),
      limit,
    });
  }
}

function copPlan(selection: CopSelection | undefined, top: CopPlan['top']): CopPlan | undefined {
  return (selection ?? top) && { selection, top };
}

function indexText(table: TableInfo, index: IndexInfo | undefined): string {
  const names = columnsAt(table, index?.columns ?? table.handle).map(({ name }) => name);
  return `${index?.name ?? 'PRIMARY'}(${names.join(', ')})`;
}

/** Positions of a key's columns among `offsets`, up to the first that is missing. */
function leadingPositions(key: readonly number[], offsets: readonly number[]): number[] {
  const positions = key.map((offset) => offsets.indexOf(offset));
  return positions.includes(-1) ? positions.slice(0, positions.indexOf(-1)) : positions;
}

function beginsWith(path: AccessPath, offsets: readonly number[], anyOrder: boolean): boolean {
  const varies = (offset: number): boolean => !path.fixed.has(offset);
  const wanted = offsets.filter(varies);
  const first = path.order.filter(varies).slice(0, new Set(wanted).size);
  return wanted.every((offset, i) => (anyOrder ? first.includes(offset) : first[i] === offset));
}

/** EXPLAIN info and row estimate of a pushed-down operator. */
interface PushedTexts {
  readonly info: string;
  readonly estimate: number;
}

/** A LIMIT and its pushed-down counterpart. */
export interface PushedLimit {
  readonly window: RowWindow;
  /** `offset:0, count:1`, for EXPLAIN. */
  readonly text: string;
  readonly pushed: PushedTexts;
}

export function withLimit(plan: Plan, { window, text, pushed }: PushedLimit): Plan {
  return new Limit(plan, window, text).withEstimate(pushed.estimate);
}

type Order = Pick<ReaderOptions, 'keepOrder' | 'descending'>;

/** The Limit or TopN pushed onto the index entries or onto the looked-up records. */
interface LookUpTop {
  readonly order?: Order;
  readonly ofEntries?: CopPlan['top'];
  /** Sort columns that are read from the index after the handle. */
  readonly sortedBy?: readonly number[];
  readonly ofRecords?: CopPlan['top'];
  /** Set if the lookup must enforce the limit itself. */
  readonly limit?: EmbeddedLimit;
}
