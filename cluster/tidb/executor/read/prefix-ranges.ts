import { prefixEnd } from '../../../shared/key.ts';
import type { KeyRange } from '../../../tikv/request.ts';
import type { StatementContext } from '../context.ts';
import { RangeBuilder } from './ranges.ts';

/**
 * Ranges that another operator chooses while the statement runs. They are stored per statement
 * context, because all executions share the plan.
 */
export class PrefixRanges extends RangeBuilder {
  private readonly batches = new WeakMap<StatementContext, readonly KeyRange[]>();

  constructor({ space, types }: RangeBuilder) {
    super(space, types, []);
  }

  /** Sets the encoded keys, or prefixes of keys, that the statement's next reader scans. */
  setPrefixes(ctx: StatementContext, prefixes: readonly string[]): void {
    const { space } = this;
    const sorted = [...new Set(prefixes)].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
    const ranges = sorted.map((start) => ({ space, start, end: prefixEnd(start) }));
    this.batches.set(ctx, ranges);
  }

  override build(ctx: StatementContext): KeyRange[] {
    return [...(this.batches.get(ctx) ?? [])];
  }
}
