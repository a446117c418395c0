import { ER } from '../../../../base/error-codes.ts';
import { notSimulated, SqlError, unsupported } from '../../../shared/errors.ts';
import { isVariance } from '../../executor/aggregate/aggregate.ts';
import type { Compiled } from '../../executor/context.ts';
import { wrongCount } from '../../executor/expression/call.ts';
import { columnAt } from '../../executor/expression/expression-constant.ts';
import type { SortKey } from '../../executor/sort/order.ts';
import { Sort } from '../../executor/sort/sort.ts';
import { Shuffle, ShuffleReceiver } from '../../executor/window/shuffle.ts';
import { Window, type WindowSpec } from '../../executor/window/window.ts';
import {
  type WindowFunction,
  type WindowName,
  windowType,
} from '../../executor/window/window-function.ts';
import type { FrameBound, Select, WindowCall } from '../../sql/ast/ast.ts';
import { shapeOf, windowsIn } from '../../sql/ast/walk.ts';
import type { Items } from '../clause-names.ts';
import { summedText } from '../explain-text.ts';
import { ascending } from '../order-by.ts';
import { distinctOf, groupEstimate } from '../reading/estimate.ts';
import { newLabel, numericSetting } from '../scope.ts';
import type { PlanResolver } from '../source.ts';
import { plannedFrame, type ResolvedWindow, Windows } from './window-specification.ts';

interface WindowGroup {
  readonly window: ResolvedWindow;
  readonly calls: WindowCall[];
}

/**
 * Adds the window functions of the select list and ORDER BY to the resolver's plan, and registers
 * their result columns. Equivalent windows are merged. Source: TiDB
 * `PlanBuilder.buildWindowFunctions`.
 */
export function planWindows(select: Select, items: Items, resolver: PlanResolver): void {
  const windows = new Windows(select.windows);
  const calls = windowsIn([items, select.orderBy]);
  let order: readonly SortKey[] = [];
  const groups = groupsOf(calls, windows);
  for (const [i, group] of groups.entries()) {
    const next = groups[i + 1];
    const last = next === undefined || !keysOf(group).startsWith(keysOf(next));
    order = planWindow(group, resolver, order, last);
  }
}

/**
 * Groups the calls, in execution order. Calls over one named window share a group; each `OVER (…)`
 * has its own. The longest sort order comes first, so that one sort serves as many groups as
 * possible; on a tie the later group is first. Source: TiDB `PlanBuilder.groupWindowFuncs`.
 */
function groupsOf(calls: readonly WindowCall[], windows: Windows): WindowGroup[] {
  const groups = new Map<string, WindowGroup>();
  for (const call of calls) {
    const window = windows.of(call);
    // The key includes the frame, so functions that ignore it form their own group.
    const key = shapeOf(typeof call.over === 'string' ? window : call);
    const group = groups.get(key) ?? { window, calls: [] };
    if (!group.calls.map(shapeOf).includes(shapeOf(call))) group.calls.push(call);
    groups.set(key, group);
  }
  return [...groups.values()]
    .reverse()
    .sort((a, b) => (keysOf(a) > keysOf(b) ? -1 : keysOf(a) < keysOf(b) ? 1 : 0));
}

/** The sort order that a group needs, as a string. */
function keysOf({ window: { partitionBy, orderBy } }: WindowGroup): string {
  const keys = partitionBy.map((expression) => ({ expression, descending: false }));
  return [...keys, ...orderBy]
    .map(({ expression, descending }) => `${shapeOf(expression)} ${descending};`)
    .join('');
}

/**
 * Adds one Window operator with the Projection and Sort that it needs, and substitutes its results
 * for the calls. Returns the order of the output.
 *
 * @param before the order of the input
 * @param last no later window reuses that order
 */
function planWindow(
  { window, calls }: WindowGroup,
  resolver: PlanResolver,
  before: readonly SortKey[],
  last: boolean,
): readonly SortKey[] {
  const { env } = resolver;
  const keys = [...window.partitionBy, ...window.orderBy.map(({ expression }) => expression)];
  const args = calls.flatMap(({ call }) => call.args);
  const values = [...keys, ...args].map((expression) => resolver.bind(expression));
  // Keys must be columns; arguments may stay constants.
  const isMissing = ({ column, constant }: Compiled, i: number): boolean =>
    column === undefined && (i < keys.length || !constant);
  const added = resolver.compute(values.filter(isMissing));
  const columns = values.map((each, i) => (isMissing(each, i) ? (added.shift() ?? each) : each));
  const partitionBy = columns.splice(0, window.partitionBy.length);
  const orderBy = window.orderBy.map(({ descending }): SortKey => {
    return { compiled: columns.shift() as Compiled, descending };
  });
  const functions = calls.map((each) =>
    plannedFunction(each, columns.splice(0, each.call.args.length)),
  );
  const frame = plannedFrame(window, orderBy, env);
  const spec = { name: window.name, partitionBy, orderBy, frame, functions };

  const concurrency = last && partitionBy.length > 0 ? workers(partitionBy, resolver) : 1;
  const order = [...partitionBy.map(ascending), ...orderBy];
  const isSorted = order.every(({ compiled, descending }, i) => {
    return before[i]?.compiled.column === compiled.column && before[i]?.descending === descending;
  });
  const { plan, leaf } = resolver;
  const inOrder = isSorted ? plan : leaf?.ordered(order);
  const shuffles = inOrder === undefined && concurrency > 1;
  const receiver = shuffles && new ShuffleReceiver(plan, env.profile.planner.showsReceivers);

  const shown = functions.map((each, i) => {
    const result = columnAt(plan.types.length + i, each.type, newLabel(env));
    resolver.substitute(calls[i] as WindowCall, result);
    return `${functionText(each)}->${result.text}`;
  });
  const info = `${shown.join(', ')} over(${windowText(spec, window.frame, resolver)})`;
  const tail = new Window(inOrder ?? new Sort(receiver || plan, order), spec, info);
  resolver.plan = receiver ? new Shuffle({ tail, receiver, keys: partitionBy, concurrency }) : tail;
  if (shuffles) return [];
  return isSorted ? before : order;
}

/** Shuffle concurrency for input that must be sorted. Source: TiDB `optimizeByShuffle4Window`. */
function workers(partitionBy: readonly Compiled[], resolver: PlanResolver): number {
  const { plan, env } = resolver;
  const own = numericSetting('tidb_window_concurrency', env);
  const all = numericSetting('tidb_executor_concurrency', env);
  const values = partitionBy.map(({ column }) => {
    return resolver.distinctAt(column as number) ?? distinctOf(plan.estimate);
  });
  return Math.floor(Math.min(own > 0 ? own : all, groupEstimate(plan.estimate, values)));
}

/** `sum(cast(test.t.a, decimal(20,0) BINARY))`. Source: TiDB `WindowFuncDesc`. */
function functionText(call: WindowFunction): string {
  const [text = call.name === 'COUNT' ? '1' : '', ...rest] = call.args.map(textOf);
  return `${call.name.toLowerCase()}(${[summedText(call, text), ...rest].join(', ')})`;
}

/**
 * `partition by test.t.a order by test.t.b desc rows between 1 preceding and current row`. Source:
 * TiDB `PhysicalWindow.ExplainInfo`.
 */
function windowText(
  { partitionBy, orderBy }: WindowSpec,
  frame: ResolvedWindow['frame'],
  resolver: PlanResolver,
): string {
  const parts: string[] = [];
  if (partitionBy.length > 0) parts.push(`partition by ${partitionBy.map(textOf).join(', ')}`);
  if (orderBy.length > 0) {
    const keys = orderBy.map(({ compiled, descending }) => {
      return `${textOf(compiled)}${descending ? ' desc' : ''}`;
    });
    parts.push(`order by ${keys.join(', ')}`);
  }
  if (frame !== undefined) {
    const { unit, start, end } = frame;
    const ends = `${boundText(start, resolver)} and ${boundText(end, resolver)}`;
    parts.push(`${unit.toLowerCase()} between ${ends}`);
  }
  return parts.join(' ');
}

function textOf({ text = '' }: Compiled): string {
  return text;
}

function boundText({ side, distance }: FrameBound, resolver: PlanResolver): string {
  if (side === 'current-row') return 'current row';
  if (distance === undefined) return `unbounded ${side}`;
  if (distance.kind !== 'interval') return `${resolver.text(distance)} ${side}`;
  return `interval ${resolver.text(distance.value)} "${distance.unit}" ${side}`;
}

/** Minimum and maximum argument count of each window function. */
const ARGUMENTS: Readonly<Record<WindowName, readonly [min: number, max: number]>> = {
  ROW_NUMBER: [0, 0],
  RANK: [0, 0],
  DENSE_RANK: [0, 0],
  PERCENT_RANK: [0, 0],
  CUME_DIST: [0, 0],
  NTILE: [1, 1],
  LAG: [1, 3],
  LEAD: [1, 3],
  FIRST_VALUE: [1, 1],
  LAST_VALUE: [1, 1],
  NTH_VALUE: [2, 2],
  COUNT: [0, 1],
  SUM: [1, 1],
  AVG: [1, 1],
  MIN: [1, 1],
  MAX: [1, 1],
  BIT_AND: [1, 1],
  BIT_OR: [1, 1],
  BIT_XOR: [1, 1],
};

/** Functions whose second argument is a constant row count. */
const COUNTING: ReadonlySet<string> = new Set(['LAG', 'LEAD', 'NTH_VALUE']);

/**
 * Compiles a window call. Throws 1235 for a function that TiDB lacks, 1582 for a wrong argument
 * count, and 1210 for a non-constant row count.
 */
function plannedFunction(node: WindowCall, args: readonly Compiled[]): WindowFunction {
  const { call, fromLast, ignoreNulls } = node;
  if (ignoreNulls) throw unsupported('IGNORE NULLS');
  if (fromLast) throw unsupported('FROM LAST');
  if (call.kind === 'aggregate' && call.distinct) {
    throw unsupported('<window function>(DISTINCT ..)');
  }
  const name = call.name as WindowName;
  const bounds = ARGUMENTS[name];
  if (isVariance(name) || call.name === 'JSON_ARRAYAGG')
    throw notSimulated(`${name} over a window`);
  if (bounds === undefined) throw unsupported(`${call.name} as window function`);
  if (args.length < bounds[0] || args.length > bounds[1]) throw wrongCount(name);
  const rows = name === 'NTILE' ? args[0] : COUNTING.has(name) ? args[1] : undefined;
  if (rows !== undefined && !rows.constant) {
    throw new SqlError(ER.WRONG_ARGUMENTS, `Incorrect arguments to ${name.toLowerCase()}`);
  }
  return { name, args, type: windowType(name, args) };
}
