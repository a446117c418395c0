import { cached } from '../../base/cached.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { OK } from '../recorded/operations.ts';
import { MAP } from '../recorded/tape.ts';

/** A new maximum of a counter, and the first operation that returned it. */
interface Maximum {
  readonly value: number;
  readonly operation: number;
}

/**
 * Clients increment and read counters; both operations return `{key value}`. An operation never
 * sees a lower value than one that completed before it began, and no two increments return the same
 * value.
 */
export class MonotonicChecker extends StreamingChecker {
  readonly names = ['inc', 'read'];
  private readonly increment = this.scalars.codeOf('inc');
  /** The successive maxima of each key. */
  private readonly maxima = new Map<number, Maximum[]>();
  /** For each key and value, the increment that returned it. */
  private readonly increments = new Map<number, Map<number, number>>();

  end(operation: number, outcome: number, { f, tape, value: found }: OperationEvent): void {
    if (outcome !== OK) return;
    if (tape.kinds[found] !== MAP) throw tape.unexpected(found, 'expected counters as {key value}');
    for (let node = found + 1; node < tape.after(found); node = tape.after(tape.after(node))) {
      const key = tape.codeAt(node);
      const value = tape.numberAt(tape.after(node));
      if (Number.isNaN(value)) continue;
      const name = this.operations.name(operation);
      const counter = `counter ${this.scalars.textOf(key)}`;
      const add = (anomaly: string, other: Maximum, least: number, explain: () => string): void =>
        this.log.add(
          anomaly,
          [other.operation, operation],
          () => ({ text: explain(), keys: [counter], values: [`at least ${least}`, `${value}`] }),
          (each) =>
            each === operation ? tape.textAt(found) : `{${tape.textAt(node)} ${other.value}}`,
        );
      if (f === this.increment) {
        const by = cached(this.increments, key, () => new Map());
        const other = by.get(value);
        if (other !== undefined) {
          add('lost-update', { value, operation: other }, value + 1, () => {
            return `${this.operations.name(other)} and ${name} both incremented ${counter} to ${value}`;
          });
        }
        by.set(value, operation);
      }
      const maxima = cached(this.maxima, key, () => []);
      // The highest value that was known at its invocation.
      const { invokedAt, completedAt } = this.operations;
      const start = invokedAt.at(operation);
      const before = maxima.findLast((maximum) => completedAt.at(maximum.operation) < start);
      if (before !== undefined && before.value > value) {
        const explain = (): string =>
          `${name} read ${value} from ${counter} after it had reached ${before.value}`;
        add('stale-read', before, before.value, explain);
      }
      if ((maxima.at(-1)?.value ?? Number.NEGATIVE_INFINITY) < value) {
        maxima.push({ value, operation });
      }
    }
  }

  protected finish(): string | undefined {
    return this.maxima.size === 0 ? 'no operation returned a counter' : undefined;
  }
}
