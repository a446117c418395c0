/**
 * This folder checks linearizability, as Knossos and Porcupine do. Each model specifies one kind of
 * object, such as a register, and `search.ts` looks for an order of the operations that the model
 * allows.
 */
import { cached } from '../../base/cached.ts';
import { type Analysis, AnomalyLog } from '../recorded/anomaly.ts';
import type { RecordedChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { FAIL, OK, Operations } from '../recorded/operations.ts';
import { NIL, type Scalars } from '../recorded/scalars.ts';
import { GrowingInt32, GrowingUint8 } from '../typed-arrays/growing.ts';
import { ANY_STATE, IGNORED, type ObjectCall, type ObjectModel } from './object-model.ts';
import { type Calls, type DeadEnd, OrderSearch } from './search.ts';

/** Search states to visit over all keys. */
const STATE_BUDGET = 16_000_000;
/** Search states to visit for each key in the first round; each round allows ten times more. */
const FIRST_ROUND_STATES = 10_000;
/** Operations shown in a report: the one that cannot be linearized, and some concurrent ones. */
const SHOWN_OPERATIONS = 8;

const TOO_MANY_ORDERS = 'too many operations are concurrent or indeterminate';

/** A key that is not linearizable. The calls of the dead end are indexes into `members`. */
export interface UnorderedKey extends DeadEnd {
  readonly key: number;
  readonly members: readonly number[];
}

/** The result of searching all keys from one initial state. */
export interface Linearization {
  readonly violations: readonly UnorderedKey[];
  /** Why the search is inconclusive, if it is. */
  readonly problem: string | undefined;
}

/**
 * Checks that objects such as registers and locks are linearizable: each operation must appear to
 * take effect atomically between its invocation and its completion. Linearizability is local, so
 * each key is checked separately.
 */
export class LinearChecker implements RecordedChecker {
  readonly operations = new Operations();
  readonly names: readonly string[];
  protected readonly log = new AnomalyLog(this.operations, (each) => this.describe(each));
  private readonly kinds: ReadonlyMap<number, number>;
  private readonly kind = new GrowingUint8();
  private readonly key = new GrowingInt32();
  private readonly a = new GrowingInt32();
  private readonly b = new GrowingInt32();

  constructor(
    protected readonly scalars: Scalars,
    private readonly model: ObjectModel,
  ) {
    this.names = Object.keys(model.kinds);
    this.kinds = new Map(
      Object.entries(model.kinds).map(([word, kind]) => [scalars.codeOf(word), kind]),
    );
  }

  begin(operation: number, event: OperationEvent): void {
    for (const column of [this.key, this.a, this.b]) column.push(NIL);
    this.kind.push(IGNORED);
    this.parse(operation, event, false);
  }

  end(operation: number, outcome: number, event: OperationEvent): void {
    if (outcome === OK) this.parse(operation, event, true);
  }

  conclude(hasStart: boolean): Analysis {
    if (this.operations.completed.length === 0) return this.log.analysis('no operation succeeded');
    const { violations, problem } = hasStart ? this.searchFromStart() : this.search(ANY_STATE);
    for (const violation of violations) this.report(violation);
    return this.log.analysis(problem);
  }

  protected searchFromStart(): Linearization {
    return this.search(this.model.initialState());
  }

  /** @param keys the keys to search; absent: all */
  protected search(initial: number, keys?: readonly number[]): Linearization {
    const violations: UnorderedKey[] = [];
    let undecided = [...this.byKey()].filter(([key]) => keys?.includes(key) ?? true);
    let left = STATE_BUDGET;
    // One key that is refuted quickly decides the history, however hard the other keys are.
    for (let limit = FIRST_ROUND_STATES; left > 0 && violations.length === 0; limit *= 10) {
      undecided = undecided.filter(([key, members]) => {
        const search = new OrderSearch(this.callsOf(members));
        const { deadEnd, gaveUp, effort } = search.run(initial, Math.min(limit, left));
        left -= effort;
        if (deadEnd !== undefined) violations.push({ ...deadEnd, key, members });
        return gaveUp;
      });
      if (undecided.length === 0) return { violations, problem: undefined };
    }
    const [[key] = [NIL]] = undecided;
    return { violations, problem: `gave up on ${this.model.name(key)}: ${TOO_MANY_ORDERS}` };
  }

  protected effectOf(operation: number): [kind: number, a: number, b: number] {
    return [this.kind.at(operation), this.a.at(operation), this.b.at(operation)];
  }

  private parse(operation: number, event: OperationEvent, isCompletion: boolean): void {
    const call: ObjectCall = {
      key: this.key.at(operation),
      kind: this.kinds.get(event.f) ?? IGNORED,
      a: this.a.at(operation),
      b: this.b.at(operation),
    };
    this.model.parse(call, event, isCompletion);
    for (const name of ['key', 'kind', 'a', 'b'] as const) {
      this[name].values[operation] = call[name];
    }
  }

  /** Failed operations and reads without a response do not constrain the order. */
  private isRelevant(operation: number): boolean {
    const outcome = this.operations.outcome.at(operation);
    if (outcome === FAIL || this.kind.at(operation) === IGNORED) return false;
    return outcome === OK || !this.model.isReadOnly(...this.effectOf(operation));
  }

  /** The relevant operations of each key, in order of invocation. */
  private byKey(): Map<number, number[]> {
    const members = new Map<number, number[]>();
    for (let operation = 0; operation < this.kind.length; operation++) {
      if (!this.isRelevant(operation)) continue;
      cached(members, this.key.at(operation), () => []).push(operation);
    }
    const { invokedAt } = this.operations;
    for (const list of members.values()) {
      list.sort((one, other) => invokedAt.at(one) - invokedAt.at(other) || one - other);
    }
    return members;
  }

  private callsOf(members: readonly number[]): Calls {
    const { operations, model, kind, a, b } = this;
    const at = (call: number): number => members[call] as number;
    return {
      count: members.length,
      invokedAt: Float64Array.from(members, (operation) => operations.invokedAt.at(operation)),
      completedAt: Float64Array.from(members, (operation) => operations.completedAt.at(operation)),
      step: (state, call) => model.step(state, kind.at(at(call)), a.at(at(call)), b.at(at(call))),
      isReadOnly: (call) => model.isReadOnly(...this.effectOf(at(call))),
      rank: (call) => model.rank(a.at(at(call))),
      effect: (call) => this.effectOf(at(call)).join(' '),
    };
  }

  private report({ key, members, due, latest, concurrent }: UnorderedKey): void {
    const before = latest === undefined ? [] : [latest];
    const shown = [due, ...before, ...concurrent].map((call) => members[call] as number);
    this.log.add('not-linearizable', shown.slice(0, SHOWN_OPERATIONS), (name, previous) => {
      const [operation = 0, predecessor = 0] = shown;
      const why = this.model.whyIllegal(this.kind.at(operation));
      const subject = `${name} on ${this.model.name(key)} (${this.describe(operation)})`;
      const after =
        latest === undefined ? '' : ` after ${previous} (${this.describe(predecessor)})`;
      const text = `${subject} cannot be linearized${after}${why === '' ? '' : `: ${why}`}`;
      return { text, keys: [this.model.name(key)] };
    });
  }

  private describe(operation: number): string {
    return this.model.describe(...this.effectOf(operation));
  }
}
