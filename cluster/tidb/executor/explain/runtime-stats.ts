import { cached } from '../../../../base/cached.ts';
import { formatRounded } from '../../explain-duration.ts';
import type { StatementContext } from '../context.ts';
import type { Executor } from '../plan.ts';

/** Details that an operator adds to its `execution info`, such as `partial_worker:{…}`. */
export interface RuntimeDetail {
  /** The text, without a leading comma. An empty string is omitted. */
  toString(): string;
}

type StoreDetail = RuntimeDetail & { readonly rows: number };

/** Statistics of an operator's run, or of all its runs if it was opened several times. */
export class OperatorStats {
  /** Virtual time spent in `next`, µs. */
  timeUs = 0;
  /** Calls of `next`. */
  loops = 0;
  rows = 0;
  private readonly details = new Map<string, RuntimeDetail>();

  /** The detail with this name, created on first use. */
  detail<T extends RuntimeDetail>(name: string, make: () => T): T {
    return cached<string, RuntimeDetail>(this.details, name, make) as T;
  }

  /** The column `execution info`. Source: TiDB `util/execdetails`. */
  toString(): string {
    const basic = `time:${formatRounded(this.timeUs)}, loops:${this.loops}`;
    const more = [...this.details.values()].map(String).filter((text) => text !== '');
    return [basic, ...more].join(', ');
  }
}

/**
 * Run-time statistics of a statement by plan id. They are collected only for EXPLAIN ANALYZE; other
 * statements pay one comparison per opened operator. Source: TiDB `RuntimeStatsColl`.
 */
export class RuntimeStats {
  private readonly operators = new Map<number, OperatorStats>();
  private readonly stores = new Map<number, StoreDetail>();

  /** Statistics of an operator, created on first use. */
  of(planId: number): OperatorStats {
    return cached(this.operators, planId, () => new OperatorStats());
  }

  find(planId: number): OperatorStats | undefined {
    return this.operators.get(planId);
  }

  /** Statistics of a pushed-down operator, created on first use. */
  ofStores<T extends StoreDetail>(planId: number, make: () => T): T {
    return cached<number, StoreDetail>(this.stores, planId, make) as T;
  }

  /** Statistics of a pushed-down operator, if any store ran it. */
  findStores(planId: number): StoreDetail | undefined {
    return this.stores.get(planId);
  }
}

/** Wraps an executor to count its rows and time, if statistics are being collected. */
export function measured(executor: Executor, planId: number, ctx: StatementContext): Executor {
  const stats = ctx.runtime?.of(planId);
  if (stats === undefined) return executor;
  return { next: () => measuredNext(executor, stats, ctx), close: () => executor.close() };
}

function* measuredNext(executor: Executor, stats: OperatorStats, ctx: StatementContext) {
  const startUs = ctx.clockUs;
  stats.loops++;
  try {
    const chunk = yield* executor.next();
    stats.rows += chunk?.length ?? 0;
    return chunk;
  } finally {
    stats.timeUs += ctx.clockUs - startUs;
  }
}
