import { entryOf } from '../entry-of.ts';
import { GrowingInt32, GrowingUint8 } from '../growing.ts';
import { AnomalyLog, type Judgement } from '../recorded/anomaly.ts';
import type { RecordedChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { FAIL, OK, Operations } from '../recorded/operations.ts';
import { NIL, type Scalars } from '../recorded/scalars.ts';
import { ANYTHING, type Call, type ObjectModel, SILENT, type TimedCall } from './object-model.ts';
import { type Calls, type DeadEnd, OrderSearch } from './search.ts';

/** States to look at, over all keys. */
const EFFORT = 16_000_000;
/** States to look at for one key before the others have had their turn. */
const FIRST_EFFORT = 10_000;

/**
 * Judges objects such as registers and locks: each operation must seem to take effect at one moment
 * between its begin and its end. Every key is judged by itself, since a history is linearizable if
 * each of its objects is.
 */
export class LinearChecker implements RecordedChecker {
  readonly operations = new Operations();
  readonly names: readonly string[];
  private readonly kinds: ReadonlyMap<number, number>;
  private readonly kind = new GrowingUint8();
  private readonly key = new GrowingInt32();
  private readonly a = new GrowingInt32();
  private readonly b = new GrowingInt32();

  constructor(
    scalars: Scalars,
    private readonly model: ObjectModel,
  ) {
    this.names = Object.keys(model.kinds);
    this.kinds = new Map(
      Object.entries(model.kinds).map(([word, kind]) => [scalars.codeOf(word), kind]),
    );
  }

  begin(operation: number, event: OperationEvent): void {
    for (const column of [this.key, this.a, this.b]) column.push(NIL);
    this.kind.push(SILENT);
    this.take(operation, event, false);
  }

  end(operation: number, outcome: number, event: OperationEvent): void {
    if (outcome === OK) this.take(operation, event, true);
  }

  conclude(isWhole: boolean): Judgement {
    const { operations, model } = this;
    const log = new AnomalyLog(operations, (operation) => this.textOf(operation));
    if (operations.completed.length === 0) return log.judgement('no operation succeeded');
    let problem = '';
    let open = [...this.byKey()];
    let left = EFFORT;
    // One key that is quickly refuted settles a history, however hard the others are.
    for (let limit = FIRST_EFFORT; open.length > 0 && left > 0 && log.isEmpty; limit *= 10) {
      const undecided = open.filter(([key, all]) => {
        const members = all.filter((operation) => this.tells(operation));
        const first = isWhole ? model.first(this.timed(all)) : ANYTHING;
        const search = new OrderSearch(this.callsOf(members));
        const { deadEnd, gaveUp, effort } = search.run(first, Math.min(limit, left));
        left -= effort;
        if (deadEnd !== undefined) this.tell(log, key, members, deadEnd);
        return gaveUp;
      });
      const [[key] = [NIL]] = undecided;
      problem = undecided.length > 0 ? `gave up on ${model.name(key)}: ${TOO_MANY_ORDERS}` : '';
      open = undecided;
    }
    return log.judgement(problem);
  }

  private take(operation: number, event: OperationEvent, isAnswer: boolean): void {
    const call: Call = {
      key: this.key.at(operation),
      kind: this.kinds.get(event.f) ?? SILENT,
      a: this.a.at(operation),
      b: this.b.at(operation),
    };
    this.model.take(call, event, isAnswer);
    for (const name of ['key', 'kind', 'a', 'b'] as const)
      this[name].values[operation] = call[name];
  }

  /** Whether an operation says anything: a reading without an answer does not. */
  private tells(operation: number): boolean {
    const outcome = this.operations.outcome.at(operation);
    if (outcome === FAIL) return false;
    return outcome === OK || !this.model.onlyLooks(...this.effectOf(operation));
  }

  private effectOf(operation: number): [kind: number, a: number, b: number] {
    return [this.kind.at(operation), this.a.at(operation), this.b.at(operation)];
  }

  /** Operations that are not silent by their key, in the order of their beginnings. */
  private byKey(): Map<number, number[]> {
    const { invokedAt } = this.operations;
    const members = new Map<number, number[]>();
    for (let operation = 0; operation < this.kind.length; operation++) {
      if (this.kind.at(operation) === SILENT) continue;
      entryOf(members, this.key.at(operation), () => []).push(operation);
    }
    for (const list of members.values()) {
      list.sort((one, other) => invokedAt.at(one) - invokedAt.at(other) || one - other);
    }
    return members;
  }

  private *timed(members: readonly number[]): Generator<TimedCall> {
    const { invokedAt, completedAt } = this.operations;
    for (const operation of members) {
      const [kind, a, b] = this.effectOf(operation);
      const times = { beganAt: invokedAt.at(operation), endedAt: completedAt.at(operation) };
      yield { key: this.key.at(operation), kind, a, b, ...times };
    }
  }

  private callsOf(members: readonly number[]): Calls {
    const { operations, model, kind, a, b } = this;
    const at = (call: number): number => members[call] as number;
    return {
      count: members.length,
      beganAt: Float64Array.from(members, (operation) => operations.invokedAt.at(operation)),
      endedAt: Float64Array.from(members, (operation) => operations.completedAt.at(operation)),
      step: (state, call) => model.step(state, kind.at(at(call)), a.at(at(call)), b.at(at(call))),
      onlyLooks: (call) => model.onlyLooks(...this.effectOf(at(call))),
      rank: (call) => model.rank(a.at(at(call))),
      effect: (call) => this.effectOf(at(call)).join(' '),
    };
  }

  private tell(
    log: AnomalyLog,
    key: number,
    members: readonly number[],
    { due, latest, open }: DeadEnd,
  ): void {
    const before = latest === undefined ? [] : [latest];
    const shown = [due, ...before, ...open].map((call) => members[call] as number);
    log.add('not-linearizable', shown.slice(0, WITNESSES), (...names) => {
      const [one, other] = shown.map((each, i) => [names[i], this.textOf(each)]);
      const why = this.model.why(this.kind.at(shown[0] ?? 0));
      const reason = why === '' ? '' : `: ${why}`;
      const ended = latest === undefined ? '' : `; ${other?.join(', ')}, had ended before`;
      const where = `${one?.join(` on ${this.model.name(key)}, `)}`;
      return `${where}, fits at no moment between its begin and its end${reason}${ended}`;
    });
  }

  private textOf(operation: number): string {
    return this.model.describe(...this.effectOf(operation));
  }
}

/** Operations that are shown: the one that does not fit, and some that were open then. */
const WITNESSES = 8;

const TOO_MANY_ORDERS = 'too many operations were open at the same time, or had no known end';
