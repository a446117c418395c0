import {
  type Aggregate,
  finalAggregate,
  isVariance,
  ownArguments,
  partialTypes,
} from '../../executor/aggregate/aggregate.ts';
import type { GroupingSpec } from '../../executor/aggregate/grouping.ts';
import { HashAgg } from '../../executor/aggregate/hash/hash-agg.ts';
import { StreamAgg } from '../../executor/aggregate/stream-agg.ts';
import { ArgumentProjection } from '../../executor/basic/argument-projection.ts';
import type { Compiled } from '../../executor/context.ts';
import { columnAt } from '../../executor/expression/expression-constant.ts';
import type { Plan } from '../../executor/plan.ts';
import { Sort } from '../../executor/sort/sort.ts';
import type { AggregateCall, Expression } from '../../sql/ast/ast.ts';
import { isPure } from '../../sql/ast/walk.ts';
import { sortedTexts, summedText } from '../explain-text.ts';
import { ascending } from '../order-by.ts';
import { groupEstimate, rowWidth, type TableEstimate } from '../reading/estimate.ts';
import { costSettings, newLabel, type PlanEnvironment } from '../scope.ts';
import type { PlanResolver } from '../source.ts';
import { type AggregationStage, prefersHash, prefersPushing } from './aggregation-cost.ts';

/** A key of GROUP BY. */
export interface GroupKey {
  readonly expression: Expression;
  /** Compiled over the input. */
  readonly compiled: Compiled;
  /** The parent needs it. */
  readonly kept: boolean;
  /** Its estimated number of distinct values. */
  readonly distinct: number;
}

/** A GROUP BY to be planned. */
interface Aggregation {
  readonly keys: readonly GroupKey[];
  readonly calls: readonly AggregateCall[];
  /** The calls, compiled over the input. */
  readonly aggregates: readonly Aggregate[];
}

/**
 * Chooses where and how to aggregate. It pushes a partial aggregation down to the stores unless
 * that merges too few rows. It streams if the input is already sorted or a hint demands it, and hashes otherwise.
 */
export class AggregationPlanner {
  private readonly env: PlanEnvironment;
  private readonly rows: number;
  private readonly keys: readonly Compiled[];
  private readonly kept: readonly boolean[];
  /** The keys in EXPLAIN, and the names of the aggregates' results. */
  private readonly names: readonly string[];
  private readonly results: readonly string[];

  constructor(
    private readonly request: Aggregation,
    private readonly input: PlanResolver,
  ) {
    this.env = input.env;
    const distinct = request.keys.map((key) => key.distinct);
    this.rows = groupEstimate(input.plan.estimate, distinct);
    this.keys = request.keys.map(({ compiled }) => compiled);
    this.kept = request.keys.map(({ kept }) => kept);
    this.names = this.keys.map(({ text = '' }) => text);
    this.results = request.calls.map(() => newLabel(this.env));
  }

  /** The plan, with the aggregates followed by the kept keys, and their names in EXPLAIN. */
  plan(): { readonly plan: Plan; readonly labels: readonly string[] } {
    const labels = [...this.results, ...this.names.filter((_, i) => this.kept[i])];
    return { plan: (this.inStores() ?? this.atRoot()).withEstimate(this.rows), labels };
  }

  /** A pushed-down partial aggregation with a final one on top; undefined if not possible. */
  private inStores(): Plan | undefined {
    const { keys, calls, aggregates } = this.request;
    const { leaf } = this.input;
    const partial = aggregates.every(
      ({ distinct, name }) =>
        !distinct && !/GROUP_CONCAT|JSON_ARRAYAGG/.test(name) && !isVariance(name),
    );
    const computed = [...keys.map((key) => key.expression), ...calls.flatMap(({ args }) => args)];
    if (leaf === undefined || !partial || !computed.every(isPure)) return undefined;
    const partials = calls.map(() => newLabel(this.env));
    const args = aggregates.map(({ args: [arg] }) => arg?.text ?? '1');
    const info = this.info(this.functions(args, partials), this.names, true);
    const algorithm =
      this.env.hints.aggregation ?? (this.hashingIsCheaper(true) ? 'HASH_AGG' : undefined);
    const pushed = leaf.aggregated(this.keys, aggregates, algorithm, { info, estimate: this.rows });
    if (pushed === undefined) return undefined;
    if (!pushed.ordered && keys.length > 0 && !this.pushingIsCheaper(leaf.estimate))
      return undefined;
    const merged = this.info(this.functions(partials, this.results));
    return this.grouped(pushed.plan, this.mergingSpec(), merged, pushed.ordered);
  }

  /** @param ordered the input is sorted by key, so stream it */
  private grouped(plan: Plan, spec: GroupingSpec, info: string, ordered: boolean): Plan {
    const { kept } = this;
    if (ordered) return new StreamAgg(plan, spec, info, kept);
    if (this.env.hints.aggregation === 'STREAM_AGG') {
      return new StreamAgg(new Sort(plan, spec.keys.map(ascending)), spec, info, kept);
    }
    const mode = spec.merges ? 'final' : 'complete';
    return new HashAgg(plan, spec.keys, spec.aggregates, info, { mode, kept });
  }

  /** Whether hashing is cheaper even though the input is sorted. */
  private hashingIsCheaper(isPushedDown: boolean): boolean {
    const { root, stores } = this.stages(isPushedDown);
    return prefersHash(isPushedDown ? [root, stores] : [root], costSettings(this.env));
  }

  private pushingIsCheaper(table: TableEstimate): boolean {
    const scannedRowBytes = table.sentRowBytes(this.input.plan.types);
    const plans = { ...this.stages(true), alone: this.stages(false).root, scannedRowBytes };
    return prefersPushing(plans, costSettings(this.env));
  }

  private stages(isPushedDown: boolean) {
    const { keys, kept, input } = this;
    const { aggregates } = this.request;
    const keptTypes = keys.filter((_, i) => kept[i]).map(({ type }) => type);
    const stage = { groups: this.rows, aggregates, keys: keys.length };
    const results = aggregates.map(({ type }) => type);
    const root: AggregationStage = {
      ...stage,
      rows: isPushedDown ? this.rows : input.plan.estimate,
      keptKeys: keptTypes.length,
      rowBytes: rowWidth([...keptTypes, ...results]),
      inStores: false,
    };
    const stores: AggregationStage = {
      ...stage,
      rows: input.plan.estimate,
      keptKeys: 0,
      inStores: true,
      rowBytes: rowWidth([...keys.map(({ type }) => type), ...results]),
    };
    return { root, stores };
  }

  private mergingSpec(): GroupingSpec {
    let column = this.keys.length;
    const aggregates = this.request.aggregates.map((each) => {
      const merged = finalAggregate(each, column);
      column += partialTypes(each).length;
      return merged;
    });
    return { keys: this.keyColumns(), aggregates, merges: true };
  }

  /** References to the keys as the leading columns. */
  private keyColumns(): Compiled[] {
    return this.keys.map(({ type, text }, i) => columnAt(i, type, text));
  }

  /**
   * Aggregates at the root. TiDB computes arguments that are not plain columns in a projection
   * below. That includes SUM and AVG of integers, which it casts to decimals first; our aggregate
   * adds integers without the cast. Source: TiDB `InjectProjBelowAgg`.
   */
  private atRoot(): Plan {
    const { keys, kept, names, results, input, env } = this;
    const { aggregates } = this.request;
    const { aggregation: hint } = env.hints;
    const ordered = keys.length === 0 && hint !== 'HASH_AGG';
    const streams = ordered && (hint !== undefined || !this.hashingIsCheaper(false));
    const args = aggregates.map(argumentText);
    if (aggregates.every(needsNoProjection)) {
      const info = this.info(this.functions(args, results));
      return this.grouped(input.plan, { keys, aggregates, merges: false }, info, streams);
    }
    const items = [...keys];
    const shown: string[] = [];
    const asColumn = (arg: Compiled) =>
      arg.constant ? arg : columnAt(items.push(arg) - 1, arg.type);
    const overColumns = aggregates.map((each, i) => {
      // COUNT(*) and aggregates of constants read nothing.
      if (each.args.every(({ constant }) => constant)) return each;
      args[i] = newLabel(env);
      shown.push(`${argumentText(each)}->${args[i]}`);
      return { ...each, args: each.args.map(asColumn) };
    });
    // Kept keys are numbered first, because their FIRST_ROWs are aggregate functions too.
    const labels: string[] = [];
    const keptFirst = [...names.entries()].sort(([a], [b]) => Number(kept[b]) - Number(kept[a]));
    for (const [i, name] of keptFirst) {
      labels[i] = newLabel(env);
      shown.push(env.profile.planner.showsRenaming ? `${name}->${labels[i]}` : name);
    }
    const plan = new ArgumentProjection(input.plan, items, shown.join(', '), overColumns);
    const spec = { keys: this.keyColumns(), aggregates: overColumns, merges: false };
    return this.grouped(plan, spec, this.info(this.functions(args, results), labels), streams);
  }

  /** `funcs:sum(test.t.a)->Column#5`, of each call. */
  private functions(args: readonly string[], results: readonly string[]): string[] {
    return this.request.calls.map(({ name, distinct }, i) => {
      const arg = `${distinct ? 'distinct ' : ''}${args[i]}`;
      return `funcs:${name.toLowerCase()}(${arg})->${results[i]}`;
    });
  }

  /** `group by:…, funcs:…`; FIRST_ROW of keys last. */
  private info(functions: readonly string[], labels = this.names, inStores = false): string {
    const by = labels.length === 0 ? [] : [`group by:${sortedTexts(labels).join(', ')}`];
    const firsts = this.names
      .map((key, i) => `funcs:firstrow(${labels[i]})->${key}`)
      .filter((_, i) => !inStores && this.kept[i] === true);
    return [...by, ...functions, ...firsts].join(', ');
  }
}

function argumentText(aggregate: Aggregate): string {
  const args = ownArguments(aggregate);
  if (args.length === 0) return '1';
  return summedText(aggregate, args.map(({ text = '' }) => text).join(', '));
}

/** Whether an aggregate can read its argument directly from the input. */
function needsNoProjection({ name, args }: Aggregate): boolean {
  const [arg] = args;
  if (arg === undefined || arg.constant) return true;
  const casts = (name === 'SUM' || name === 'AVG') && arg.type.kind === 'int';
  return arg.column !== undefined && !casts;
}
