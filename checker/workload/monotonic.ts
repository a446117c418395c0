import { cached } from '../../base/cached.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { OK } from '../recorded/operations.ts';
import { MAP } from '../recorded/tape.ts';
import { CounterOrder } from './counter-order.ts';

/** A new maximum of a counter, and the first operation that returned it. */
interface Maximum {
  readonly value: number;
  readonly operation: number;
}

/**
 * Clients increment and read counters; both operations return `{key value}`. An operation never
 * sees a lower value than one that completed before it began, and no two increments return the same
 * value. As in Jepsen, the orders of all counters and real time must not form a cycle either.
 */
export class MonotonicChecker extends StreamingChecker {
  readonly names = ['inc', 'read'];
  private readonly increment = this.scalars.codeOf('inc');
  /** The successive maxima of each key. */
  private readonly maxima = new Map<number, Maximum[]>();
  /** For each key and value, the increment that returned it. */
  private readonly increments = new Map<number, Map<number, number>>();
  private readonly order = new CounterOrder(this.operations);

  end(operation: number, outcome: number, { f, tape, value: found }: OperationEvent): void {
    if (outcome !== OK) return;
    if (tape.kinds[found] !== MAP) throw tape.unexpected(found, 'expected counters as {key value}');
    for (let node = found + 1; node < tape.after(found); node = tape.after(tape.after(node))) {
      const key = tape.codeAt(node);
      const value = tape.numberAt(tape.after(node));
      if (Number.isNaN(value)) continue;
      this.order.add(operation, key, value);
      const name = this.operations.name(operation);
      const counter = this.nameOf(key);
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
    const inRealTime = this.order.cycle('values and real time');
    if (inRealTime !== undefined) {
      // Between two values lies an increment, so no two anti-dependencies are adjacent.
      const byValues = this.order.cycle('values');
      if (byValues !== undefined) this.report('G-nonadjacent', byValues);
      // A stale read is such a cycle too, and has the clearer message.
      else if (!this.log.names.includes('stale-read'))
        this.report('G-nonadjacent-realtime', inRealTime);
    }
    return this.maxima.size === 0 ? 'no operation returned a counter' : undefined;
  }

  protected override describe(operation: number): string {
    const values = [...this.order.valuesOf(operation)];
    return `{${values.map(([key, value]) => `${this.scalars.textOf(key)} ${value}`).join(' ')}}`;
  }

  private report(anomaly: string, cycle: readonly number[]): void {
    const keys = new Set<string>();
    const steps = cycle.map((from, at): string => {
      const to = cycle[(at + 1) % cycle.length] as number;
      const [one, next] = [from, to].map((operation) => this.operations.name(operation));
      const later = this.order.valuesOf(to);
      for (const [key, value] of this.order.valuesOf(from)) {
        if ((later.get(key) ?? value) <= value) continue;
        keys.add(this.nameOf(key));
        return `${one} saw ${this.nameOf(key)} at ${value} before ${next} saw ${later.get(key)}`;
      }
      return `${one} completed before ${next} was invoked`;
    });
    const text = `the counters have no common order: ${steps.join('; ')}`;
    this.log.add(anomaly, cycle, () => ({ text, keys: [...keys] }));
  }

  private nameOf(key: number): string {
    return `counter ${this.scalars.textOf(key)}`;
  }
}
