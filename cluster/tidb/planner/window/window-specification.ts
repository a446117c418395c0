import { ER } from '../../../../base/error-codes.ts';
import { toInt } from '../../../shared/datum.ts';
import { notSimulated, SqlError, unsupported } from '../../../shared/errors.ts';
import { decimal, decimalToBigInt, multiplyDecimals } from '../../decimal.ts';
import type { Compiled } from '../../executor/context.ts';
import { toDecimal } from '../../executor/expression/coerce.ts';
import { UNIT_US } from '../../executor/expression/dates/interval.ts';
import { compile } from '../../executor/expression/expression.ts';
import { constant } from '../../executor/expression/expression-constant.ts';
import type { SortKey } from '../../executor/sort/order.ts';
import {
  type FrameEnd,
  illegalFrame,
  type PlannedFrame,
} from '../../executor/window/window-frame.ts';
import { BIGINT } from '../../schema/catalog-type.ts';
import type {
  Expression,
  FrameBound,
  NamedWindow,
  WindowCall,
  WindowFrame,
  WindowSpecification,
} from '../../sql/ast/ast.ts';
import { windowsIn } from '../../sql/ast/walk.ts';
import { type PlanEnvironment, ScopeResolver } from '../scope.ts';

/** A window merged with the windows that it extends. */
export interface ResolvedWindow extends Omit<WindowSpecification, 'base'> {
  /** For errors: `<unnamed window>` if it has none. */
  readonly name: string;
}

const UNNAMED = '<unnamed window>';

/** Functions that see the whole partition, even if a frame is given. */
const FRAMELESS: ReadonlySet<string> = new Set([
  'CUME_DIST',
  'DENSE_RANK',
  'LAG',
  'LEAD',
  'NTILE',
  'PERCENT_RANK',
  'RANK',
  'ROW_NUMBER',
]);

const CURRENT_ROW: FrameBound = { side: 'current-row', distance: undefined };

/** Resolves the windows of one SELECT, both named and inline. */
export class Windows {
  private readonly named = new Map<string, NamedWindow>();

  /** Throws 3591, and the errors of `resolve` also for unused windows. */
  constructor(windows: readonly NamedWindow[]) {
    for (const window of windows) {
      const key = window.name.toLowerCase();
      if (this.named.has(key)) {
        throw new SqlError(ER.WINDOW_DUPLICATE_NAME, `Window '${window.name}' is defined twice.`);
      }
      this.named.set(key, window);
    }
    for (const { name } of windows) this.byName(name, []);
  }

  /**
   * The window of a call, with the function's effective frame. Throws 1235, 3579 to 3592, 3595,
   * 3596.
   */
  of({ over, call }: WindowCall): ResolvedWindow {
    const window =
      typeof over === 'string' ? this.byName(over, []) : this.merged(UNNAMED, over, []);
    return { ...window, frame: frameFor(call.name, window) };
  }

  private byName(name: string, path: readonly string[]): ResolvedWindow {
    const key = name.toLowerCase();
    if (path.includes(key)) {
      throw new SqlError(
        ER.WINDOW_CIRCULARITY_IN_WINDOW_GRAPH,
        'There is a circularity in the window dependency graph.',
      );
    }
    const window = this.named.get(key);
    if (window === undefined)
      throw new SqlError(ER.WINDOW_NO_SUCH_WINDOW, `Window name '${name}' is not defined.`);
    return this.merged(window.name, window.specification, [...path, key]);
  }

  private merged(
    name: string,
    specification: WindowSpecification,
    path: readonly string[],
  ): ResolvedWindow {
    checkFrame(name, specification);
    const { base, partitionBy, orderBy, frame } = specification;
    for (const key of [...partitionBy, ...orderBy.map(({ expression }) => expression)]) {
      checkKey(name, key);
    }
    if (base === undefined) return { name, partitionBy, orderBy, frame };
    const inherited = this.byName(base, path);
    if (inherited.frame !== undefined) {
      throw new SqlError(
        ER.WINDOW_NO_INHERIT_FRAME,
        `Window '${inherited.name}' has a frame definition, so cannot be referenced by another window.`,
      );
    }
    if (partitionBy.length > 0) {
      throw new SqlError(
        ER.WINDOW_NO_CHILD_PARTITIONING,
        'A window which depends on another cannot define partitioning.',
      );
    }
    if (orderBy.length > 0 && inherited.orderBy.length > 0) {
      throw new SqlError(
        ER.WINDOW_NO_REDEFINE_ORDER_BY,
        `Window '${name}' cannot inherit '${inherited.name}' since both contain an ORDER BY clause.`,
      );
    }
    const order = orderBy.length > 0 ? orderBy : inherited.orderBy;
    return { name, partitionBy: inherited.partitionBy, orderBy: order, frame };
  }
}

function checkKey(name: string, key: Expression): void {
  if (key.kind === 'literal' && key.type === 'int') {
    throw new SqlError(
      ER.WINDOW_ILLEGAL_ORDER_BY,
      `Window '${name}': ORDER BY or PARTITION BY uses legacy position indication which is not supported, use expression.`,
    );
  }
  if (windowsIn(key).length === 0) return;
  throw new SqlError(
    ER.WINDOW_NESTED_WINDOW_FUNC_USE_IN_WINDOW_SPEC,
    `You cannot nest a window function in the specification of window '${name}'.`,
  );
}

/** Checks of a frame that need no types. Source: TiDB `checkOriginWindowSpec`. */
function checkFrame(name: string, { frame }: WindowSpecification): void {
  if (frame === undefined) return;
  const { unit, start, end } = frame;
  if (unit === 'GROUPS') throw unsupported('GROUPS');
  if (start.side === 'following' && start.distance === undefined) {
    throw new SqlError(
      ER.WINDOW_FRAME_START_ILLEGAL,
      `Window '${name}': frame start cannot be UNBOUNDED FOLLOWING.`,
    );
  }
  if (end.side === 'preceding' && end.distance === undefined) {
    throw new SqlError(
      ER.WINDOW_FRAME_END_ILLEGAL,
      `Window '${name}': frame end cannot be UNBOUNDED PRECEDING.`,
    );
  }
  if (rankOf(start) > rankOf(end)) throw illegalFrame(name);
  for (const { distance } of [start, end]) {
    if (unit === 'ROWS' && distance?.kind === 'interval') {
      throw new SqlError(
        ER.WINDOW_ROWS_INTERVAL_USE,
        `Window '${name}': INTERVAL can only be used with RANGE frames.`,
      );
    }
  }
}

function rankOf({ side }: FrameBound): number {
  return { preceding: 0, 'current-row': 1, following: 2 }[side];
}

/**
 * A function's effective frame; undefined for the whole partition. Source: TiDB
 * `handleDefaultFrame`.
 */
function frameFor(name: string, { frame, orderBy }: ResolvedWindow): WindowFrame | undefined {
  if (name === 'ROW_NUMBER') return { unit: 'ROWS', start: CURRENT_ROW, end: CURRENT_ROW };
  if (FRAMELESS.has(name)) return undefined;
  if (frame === undefined) {
    if (orderBy.length === 0) return undefined;
    const start = { side: 'preceding', distance: undefined } as const;
    return { unit: 'RANGE', start, end: CURRENT_ROW };
  }
  const unbounded = (bound: FrameBound): boolean =>
    bound.side !== 'current-row' && bound.distance === undefined;
  return unbounded(frame.start) && unbounded(frame.end) ? undefined : frame;
}

/**
 * Compiles a frame. Throws 3587, 3588 or 3589 if an offset does not suit the ORDER BY key, and 1235
 * for months and compound intervals.
 */
export function plannedFrame(
  { name, frame }: ResolvedWindow,
  orderBy: readonly SortKey[],
  env: PlanEnvironment,
): PlannedFrame | undefined {
  if (frame === undefined) return undefined;
  const { unit, start, end } = frame;
  if (unit === 'GROUPS') throw new Error('GROUPS should have been rejected earlier');
  const endOf = (bound: FrameBound): FrameEnd => {
    if (unit === 'RANGE') checkRange(name, bound, orderBy);
    if (bound.side === 'current-row') return { kind: 'current-row' };
    if (bound.distance === undefined) return { kind: 'unbounded' };
    return { kind: bound.side, distance: compiledDistance(bound.distance, env) };
  };
  return { unit, start: endOf(start), end: endOf(end) };
}

/** Source: TiDB `checkOriginWindowFrameBound`. */
function checkRange(name: string, { distance }: FrameBound, orderBy: readonly SortKey[]): void {
  if (distance === undefined) return;
  const kind = orderBy.length === 1 ? orderBy[0]?.compiled.type.kind : undefined;
  const isNumber = kind === 'int' || kind === 'decimal' || kind === 'real';
  const isTime = kind === 'datetime' || kind === 'date' || kind === 'time';
  if (!isNumber && !isTime) {
    throw new SqlError(
      ER.WINDOW_RANGE_FRAME_ORDER_TYPE,
      `Window '${name}' with RANGE N PRECEDING/FOLLOWING frame requires exactly one ORDER BY expression, of numeric or temporal type`,
    );
  }
  if (distance.kind === 'interval' && isNumber) {
    throw new SqlError(
      ER.WINDOW_RANGE_FRAME_NUMERIC_TYPE,
      `Window '${name}' with RANGE frame has ORDER BY expression of numeric type, INTERVAL bound value not allowed.`,
    );
  }
  if (distance.kind !== 'interval' && isTime) {
    throw new SqlError(
      ER.WINDOW_RANGE_FRAME_TEMPORAL_TYPE,
      `Window '${name}' with RANGE frame has ORDER BY expression of datetime type. Only INTERVAL bound value allowed.`,
    );
  }
}

function compiledDistance(distance: Expression, env: PlanEnvironment): Compiled {
  const resolver = new ScopeResolver(env, []);
  if (distance.kind !== 'interval') return compile(distance, resolver);
  const unit = UNIT_US.get(distance.unit);
  if (unit === undefined) throw notSimulated(`frames in ${distance.unit}`);
  const { evaluate, type } = compile(distance.value, resolver);
  return constant(BIGINT, (ctx, chunk, row) => {
    const value = evaluate(ctx, chunk, row);
    if (value === null) return null;
    const exact = multiplyDecimals(toDecimal(value, type, ctx), decimal(unit, 0));
    return toInt(decimalToBigInt(exact));
  });
}
