import { cached } from '../../base/cached.ts';
import { keyedValue } from '../linear/object-model.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { FAIL, OK } from '../recorded/operations.ts';
import { NIL, type Scalars } from '../recorded/scalars.ts';
import { GrowingFloat64, GrowingInt32 } from '../typed-arrays/growing.ts';

/** Sums of the positive and of the negative deltas. */
interface Sums {
  increments: number;
  decrements: number;
}

/** The adds to one counter up to some time. */
class Counter {
  readonly acknowledged: Sums = { increments: 0, decrements: 0 };
  readonly attempted: Sums = { increments: 0, decrements: 0 };
}

/** With more possible sums than this, a final read is checked only against its bounds. */
const MAX_SUMS = 10_000;

/**
 * Clients add positive and negative deltas to counters and read them. As in Jepsen's checker, a
 * read must include every add that was acknowledged before it began, and may include any that was
 * attempted before it completed. As in Maelstrom's, if some reads are marked as final, only those
 * are checked, and each must be the acknowledged sum plus some of the indeterminate deltas.
 */
export class CounterChecker extends StreamingChecker {
  readonly names = ['add', 'read'];
  private readonly read = this.scalars.codeOf('read');
  /** By operation: the code of its counter, its delta, and the value it read or NaN. */
  private readonly key = new GrowingInt32();
  private readonly delta = new GrowingFloat64();
  private readonly found = new GrowingFloat64();
  private readonly finalReads = new Set<number>();
  /** Whether the format omits `:final?`, as a log does. */
  private lacksFinalMarks = false;
  /** The first read outside its bounds, if it is unknown whether that read had to be correct. */
  private unknownCause: string | undefined = undefined;

  constructor(
    scalars: Scalars,
    private readonly initial = 0,
  ) {
    super(scalars);
  }

  override begin(operation: number, event: OperationEvent): void {
    this.key.push(NIL);
    this.delta.push(0);
    this.found.push(Number.NaN);
    this.lacksFinalMarks ||= event.isFinal === undefined;
    if (event.f !== this.read) this.delta.values[operation] = this.parse(operation, event);
    else if (event.isFinal === true) this.finalReads.add(operation);
  }

  end(operation: number, outcome: number, event: OperationEvent): void {
    if (outcome !== OK || event.f !== this.read) return;
    this.found.values[operation] = this.parse(operation, event);
    // In a log, a read that completes after the recovery message may have begun before it.
    if (event.isFinal === true && !this.lacksFinalMarks) this.finalReads.add(operation);
  }

  protected finish(hasStart: boolean): string | undefined {
    if (!hasStart) return 'the start of the history is missing, so the expected count is unknown';
    const counters = new Map<number, Counter>();
    const counterOf = (operation: number): Counter =>
      cached(counters, this.key.at(operation), () => new Counter());
    const count = (sums: Sums, operation: number): void => {
      const delta = this.delta.at(operation);
      sums[delta < 0 ? 'decrements' : 'increments'] += delta;
    };
    /** For each pending read, the sums that were acknowledged at its invocation. */
    const pending = new Map<number, Sums>();
    let reads = 0;
    this.operations.inTimeOrder({
      begin: (operation) => {
        const { acknowledged, attempted } = counterOf(operation);
        if (this.isChecked(operation)) pending.set(operation, { ...acknowledged });
        else if (this.operations.outcome.at(operation) !== FAIL) count(attempted, operation);
      },
      end: (operation) => {
        const { acknowledged, attempted } = counterOf(operation);
        const before = pending.get(operation);
        if (before === undefined) return count(acknowledged, operation);
        pending.delete(operation);
        reads++;
        const lowest = this.initial + before.increments + attempted.decrements;
        this.checkRead(operation, lowest, this.initial + attempted.increments + before.decrements);
      },
    });
    if (this.finalReads.size === 0)
      return reads > 0 ? this.unknownCause : 'no read of a counter succeeded';
    const which = this.lacksFinalMarks ? 'after "Waiting for recovery"' : 'marked :final?';
    this.log.notes.push(`only the reads ${which} were checked, as Maelstrom does`);
    return reads > 0 ? undefined : 'no final read of a counter succeeded';
  }

  private isChecked(operation: number): boolean {
    if (Number.isNaN(this.found.at(operation))) return false;
    return this.finalReads.size === 0 || this.finalReads.has(operation);
  }

  private checkRead(read: number, lowest: number, highest: number): void {
    const found = this.found.at(read);
    const isFinal = this.finalReads.has(read);
    const isInRange = found >= lowest && found <= highest;
    if (isInRange && (!isFinal || lowest === highest || this.isPossibleSum(read))) return;
    const explain = (name: string): string => {
      const key = this.key.at(read);
      const counter = key === NIL ? 'the counter' : `counter ${this.scalars.literalOf(key)}`;
      const range = lowest === highest ? lowest : `${lowest} to ${highest}`;
      const why = isInRange ? 'which no combination of the adds gives' : `expected ${range}`;
      return `${name} read ${found} from ${counter}, ${why}`;
    };
    if (isFinal || !this.lacksFinalMarks) this.log.add('wrong-count', [read], explain);
    else {
      this.unknownCause ??=
        `${explain(this.operations.name(read))}, but Maelstrom checks only final reads, ` +
        'and this format does not mark them: check history.edn of the same run';
    }
  }

  /** Whether some subset of the adds that may precede a read explains its value. */
  private isPossibleSum(read: number): boolean {
    const { invokedAt, completedAt, outcome, length } = this.operations;
    let acknowledged = this.initial;
    const sums = new Set([0]);
    for (let add = 0; add < length; add++) {
      const delta = this.delta.at(add);
      if (delta === 0 || this.key.at(add) !== this.key.at(read)) continue;
      if (outcome.at(add) === FAIL || invokedAt.at(add) > completedAt.at(read)) continue;
      if (completedAt.at(add) < invokedAt.at(read)) acknowledged += delta;
      else for (const sum of [...sums]) sums.add(sum + delta);
      if (sums.size > MAX_SUMS) return true;
    }
    return sums.has(this.found.at(read) - acknowledged);
  }

  /** Records the counter of an operation and returns its number, or NaN for a read of nil. */
  private parse(operation: number, event: OperationEvent): number {
    const call = { key: NIL };
    const node = keyedValue(call, event);
    this.key.values[operation] = call.key;
    const number = event.tape.numberAt(node);
    const isNilRead = event.tape.isNil(node) && event.f === this.read;
    if (Number.isSafeInteger(number) || isNilRead) return number;
    throw event.tape.unexpected(node, 'expected an integer for a counter');
  }

  protected override describe(operation: number): string {
    return `read ${this.found.at(operation)}`;
  }
}
