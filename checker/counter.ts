import { entryOf } from './entry-of.ts';
import { GrowingFloat64, GrowingInt32 } from './growing.ts';
import { keyedValue } from './linear/object-model.ts';
import { PlainChecker } from './recorded/checker.ts';
import type { OperationEvent } from './recorded/event-reader.ts';
import { FAIL, OK } from './recorded/operations.ts';
import { NIL } from './recorded/scalars.ts';

/** Sums that were added to a counter and taken from it, surely and perhaps. */
class Sums {
  readonly surely = { added: 0, taken: 0 };
  readonly perhaps = { added: 0, taken: 0 };
}

/**
 * Clients add numbers to counters, negative ones too, and read them. A reading may miss what was
 * not surely added when it began, and show all that may have been added when it ended. Where
 * readings are marked as final, the counter need only be right in the end, and the others say
 * nothing.
 */
export class CounterChecker extends PlainChecker {
  readonly names = ['add', 'read'];
  private readonly read = this.scalars.codeOf('read');
  /** By operation: code of its counter, and the number that it adds. */
  private readonly key = new GrowingInt32();
  private readonly added = new GrowingFloat64();
  /** By operation: the number that it read; NaN if it says nothing. */
  private readonly found = new GrowingFloat64();
  private readonly finalReadings = new Set<number>();

  override begin(operation: number, event: OperationEvent): void {
    this.key.push(NIL);
    this.added.push(0);
    this.found.push(Number.NaN);
    if (event.f !== this.read) this.added.values[operation] = this.take(operation, event);
  }

  end(operation: number, outcome: number, event: OperationEvent): void {
    if (outcome !== OK || event.f !== this.read) return;
    this.found.values[operation] = this.take(operation, event);
    if (event.isFinal) this.finalReadings.add(operation);
  }

  protected finish(isWhole: boolean): string {
    if (!isWhole) return 'the beginning is missing, so that nobody knows what the counter held';
    const counters = new Map<number, Sums>();
    const sumsOf = (operation: number): Sums =>
      entryOf(counters, this.key.at(operation), () => new Sums());
    const count = (sums: Sums['surely'], operation: number): void => {
      const number = this.added.at(operation);
      sums[number < 0 ? 'taken' : 'added'] += number;
    };
    /** By reading that is under way: what was sure when it began. */
    const surely = new Map<number, Sums['surely']>();
    let readings = 0;
    this.operations.inTime({
      begin: (operation) => {
        const sums = sumsOf(operation);
        if (this.says(operation)) surely.set(operation, { ...sums.surely });
        else if (this.operations.outcome.at(operation) !== FAIL) count(sums.perhaps, operation);
      },
      end: (operation) => {
        const sums = sumsOf(operation);
        const before = surely.get(operation);
        if (before === undefined) return count(sums.surely, operation);
        surely.delete(operation);
        readings++;
        const lowest = before.added + sums.perhaps.taken;
        this.judge(operation, lowest, sums.perhaps.added + before.taken);
      },
    });
    return readings === 0 ? 'no reading of a counter succeeded' : '';
  }

  /** Whether an operation is a reading that has to be right. */
  private says(operation: number): boolean {
    if (Number.isNaN(this.found.at(operation))) return false;
    return this.finalReadings.size === 0 || this.finalReadings.has(operation);
  }

  private judge(reading: number, lowest: number, highest: number): void {
    const found = this.found.at(reading);
    if (found >= lowest && found <= highest) return;
    this.log.add('wrong-count', [reading], (name) => {
      const key = this.key.at(reading);
      const counter = key === NIL ? 'the counter' : `counter ${this.scalars.textOf(key)}`;
      const range = lowest === highest ? lowest : `between ${lowest} and ${highest}`;
      return `${name} read ${found} from ${counter}, which held ${range}`;
    });
  }

  /** Notes the counter of an operation; returns the number that stands there, NaN for nil. */
  private take(operation: number, event: OperationEvent): number {
    const call = { key: NIL };
    const node = keyedValue(call, event);
    this.key.values[operation] = call.key;
    const number = event.form.numberAt(node);
    const isNil = node < 0 || event.form.codeAt(node) === NIL;
    if (Number.isSafeInteger(number) || (isNil && event.f === this.read)) return number;
    throw event.form.unlike(node, 'a counter needs whole numbers');
  }

  protected override spell(operation: number): string {
    return `read ${this.found.at(operation)}`;
  }
}
