import { entryOf } from './entry-of.ts';
import { PlainChecker } from './recorded/checker.ts';
import type { OperationEvent } from './recorded/event-reader.ts';
import { type Form, HistoryProblem, MAP } from './recorded/form.ts';
import { FAIL, OK } from './recorded/operations.ts';
import { NIL, type Scalars } from './recorded/scalars.ts';

/** Judges of workloads in which each answer is right or wrong by those that came before it. */

/**
 * Transfers move money between accounts, and every reading of all accounts is one snapshot: its
 * sum never changes, and no balance is below 0. Accounts may be absent as long as they are empty.
 */
export class BankChecker extends PlainChecker {
  readonly names = ['read', 'transfer'];
  private readonly read = this.scalars.codeOf('read');
  private sum = this.total;
  private readings = 0;
  private wasTried = false;
  private mayHaveMoved = false;

  /** @param total sum of all balances; absent: that of the first reading */
  constructor(
    scalars: Scalars,
    private readonly total?: number,
  ) {
    super(scalars);
  }

  end(operation: number, outcome: number, { f, form, value }: OperationEvent): void {
    if (f !== this.read) {
      this.wasTried = true;
      this.mayHaveMoved ||= outcome !== FAIL;
      return;
    }
    if (outcome !== OK) return;
    if (!form.isOpen(value)) {
      throw form.unlike(value, 'a reading must have a balance for each account');
    }
    this.readings++;
    const add = (name: string, problem: string): void => {
      const tell = (reader: string): string => `${reader} ${problem}`;
      this.log.add(name, [operation], tell, () => `read ${form.textAt(value)}`);
    };
    let sum = 0;
    let lowest = 0;
    for (let node = value + 1; node < form.after(value); node = form.after(node)) {
      if (form.kinds[value] === MAP) node = form.after(node);
      const balance = form.numberAt(node);
      if (Number.isNaN(balance)) {
        if (form.codeAt(node) !== NIL) throw new HistoryProblem(`no balance: ${form.textAt(node)}`);
        add('missing-balance', 'found no balance in an account');
        return;
      }
      sum += balance;
      lowest = Math.min(lowest, balance);
    }
    this.sum ??= sum;
    if (sum !== this.sum)
      add('wrong-total', `read balances that sum up to ${sum}, not ${this.sum}`);
    if (lowest < 0) add('negative-balance', `read a balance of ${lowest}`);
  }

  protected finish(): string {
    if (this.readings === 0) return 'no reading of the accounts succeeded';
    if (this.readings === 1 && this.total === undefined) {
      return 'the accounts were read only once, and no expected total was given';
    }
    return this.wasTried && !this.mayHaveMoved ? 'no transfer succeeded' : '';
  }
}

/**
 * A client adds elements to its chain one after the other, `write [chain element]`, and others read
 * which are there, `read [chain [elements]]`. A reading that shows an element shows all that had
 * been added before it.
 */
export class SequentialChecker extends PlainChecker {
  readonly names = ['write', 'read'];
  private readonly write = this.scalars.codeOf('write');
  /** By chain: elements whose adding is known to have succeeded, in their order. */
  private readonly chains = new Map<number, number[]>();
  private readings = 0;

  end(operation: number, outcome: number, { f, form, value }: OperationEvent): void {
    if (outcome !== OK || !form.isOpen(value)) return;
    const chain = form.codeAt(value + 1);
    const second = form.after(value + 1);
    const added = entryOf(this.chains, chain, () => []);
    if (f === this.write) {
      added.push(form.numberAt(second));
      return;
    }
    this.readings++;
    const found = new Set<number>();
    for (let node = second + 1; node < form.after(second); node++) found.add(form.numberAt(node));
    const last = [...found].reduce((one, other) => Math.max(one, other), Number.NEGATIVE_INFINITY);
    const missing = added.find((element) => element < last && !found.has(element));
    if (missing === undefined) return;
    const where = `${last} in chain ${this.scalars.textOf(chain)}`;
    const tell = (name: string) =>
      `${name} saw ${where}, but not ${missing}, which was there before`;
    this.log.add('out-of-order', [operation], tell, () => `read ${form.textAt(value)}`);
  }

  protected finish(): string {
    return this.readings === 0 ? 'no chain was read' : '';
  }
}

/** A value of a counter, and the first operation that told it. */
interface Height {
  readonly value: number;
  readonly operation: number;
}

/**
 * Clients increment counters and read them; both tell the values that they found, as `{key value}`.
 * A counter never goes back: an operation that begins after another has ended sees no less, and no
 * two increments give the same value.
 */
export class MonotonicChecker extends PlainChecker {
  readonly names = ['inc', 'read'];
  private readonly increment = this.scalars.codeOf('inc');
  /** By key: each new height, in the order in which it became known. */
  private readonly heights = new Map<number, Height[]>();
  /** By key: the operation that incremented it to a value. */
  private readonly increments = new Map<number, Map<number, number>>();

  end(operation: number, outcome: number, { f, form, value: found }: OperationEvent): void {
    if (outcome !== OK) return;
    if (form.kinds[found] !== MAP) throw form.unlike(found, 'counters are told as {key value}');
    for (let node = found + 1; node < form.after(found); node = form.after(form.after(node))) {
      const key = form.codeAt(node);
      const value = form.numberAt(form.after(node));
      if (Number.isNaN(value)) continue;
      const name = this.operations.name(operation);
      const counter = `counter ${this.scalars.textOf(key)}`;
      const add = (anomaly: string, other: Height, tell: () => string): void =>
        this.log.add(anomaly, [other.operation, operation], tell, (each) =>
          each === operation ? form.textAt(found) : `{${form.textAt(node)} ${other.value}}`,
        );
      if (f === this.increment) {
        const by = entryOf(this.increments, key, () => new Map());
        const other = by.get(value);
        if (other !== undefined) {
          add('lost-update', { value, operation: other }, () => {
            return `${this.operations.name(other)} and ${name} both incremented ${counter} to ${value}`;
          });
        }
        by.set(value, operation);
      }
      const heights = entryOf(this.heights, key, () => []);
      // The highest value that was known when it began.
      const { invokedAt, completedAt } = this.operations;
      const beganAt = invokedAt.at(operation);
      const before = heights.findLast((height) => completedAt.at(height.operation) < beganAt);
      if (before !== undefined && before.value > value) {
        const tell = (): string =>
          `${name} found ${counter} at ${value}, after it had been ${before.value}`;
        add('stale-read', before, tell);
      }
      if ((heights.at(-1)?.value ?? Number.NEGATIVE_INFINITY) < value) {
        heights.push({ value, operation });
      }
    }
  }

  protected finish(): string {
    return this.heights.size === 0 ? 'no counter was seen' : '';
  }
}

interface Reading {
  readonly operation: number;
  /** By key: whether it had been written. */
  readonly written: ReadonlyMap<number, boolean>;
  readonly text: string;
}

/**
 * Every key is written once, and groups of keys are read together. Of two readings of one group one
 * is the later: it has all that the other has. Where each has something that the other has not,
 * two writes were seen in two orders.
 */
export class LongForkChecker extends PlainChecker {
  readonly names = undefined;
  private readonly read = new Set(['r', 'read', 'get'].map((word) => this.scalars.codeOf(word)));
  /** By the keys of a group: the states that it was read in. */
  private readonly groups = new Map<string, Map<string, Reading>>();

  end(operation: number, outcome: number, { form, value }: OperationEvent): void {
    if (outcome !== OK || !form.isOpen(value)) return;
    const written = this.statesIn(form, value);
    if (written.size < 2) return;
    const keys = [...written.keys()].sort((a, b) => a - b);
    const group = entryOf(this.groups, keys.join(), () => new Map());
    const state = keys.map((key) => (written.get(key) === true ? 1 : 0)).join('');
    if (group.has(state)) return;
    const reading = { operation, written, text: form.textAt(value) };
    for (const other of group.values()) this.compare(other, reading);
    group.set(state, reading);
  }

  protected finish(): string {
    return this.groups.size === 0 ? 'no reading of several keys succeeded' : '';
  }

  /** By key that a transaction read: whether it was written. */
  private statesIn(form: Form, value: number): Map<number, boolean> {
    const written = new Map<number, boolean>();
    for (let node = value + 1; node < form.after(value); node = form.after(node)) {
      if (!form.isOpen(node) || !this.read.has(form.codeAt(node + 1))) continue;
      const key = node + 2;
      const read = form.after(key);
      written.set(form.codeAt(key), read < form.after(node) && form.codeAt(read) !== NIL);
    }
    return written;
  }

  private compare(one: Reading, other: Reading): void {
    if (!hasMore(one, other) || !hasMore(other, one)) return;
    const tell = (a: string, b: string): string =>
      `${a} saw a write that ${b} did not see, and the other way round`;
    const spell = (operation: number): string => (operation === one.operation ? one : other).text;
    this.log.add('long-fork', [one.operation, other.operation], tell, spell);
  }
}

/** Whether one saw a write that the other did not. */
function hasMore(one: Reading, other: Reading): boolean {
  return [...one.written].some(([key, written]) => written && other.written.get(key) === false);
}

/** Clients have ids generated, and no two get the same. */
export class UniqueIdsChecker extends PlainChecker {
  readonly names = ['generate'];
  /** By code of an id: the operation that got it. */
  private readonly owners = new Map<number, number>();

  end(operation: number, outcome: number, { form, value }: OperationEvent): void {
    if (outcome !== OK) return;
    const owner = entryOf(this.owners, form.codeAt(value), () => operation);
    if (owner === operation) return;
    const id = form.textAt(value);
    const tell = (one: string, other: string) => `${one} and ${other} both got the id ${id}`;
    this.log.add('duplicate-id', [owner, operation], tell, () => `generate ${id}`);
  }

  protected finish(): string {
    return this.owners.size === 0 ? 'no id was generated' : '';
  }
}
