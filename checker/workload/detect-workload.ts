import type { OperationEvent, OperationSink } from '../recorded/event-reader.ts';
import { REFUSED_CAS } from '../recorded/jepsen-log.ts';
import { FAIL, OK, Operations } from '../recorded/operations.ts';
import { LIST, MAP, type Tape } from '../recorded/tape.ts';
import type { WorkloadName } from './workloads.ts';

/** Operations that only one workload has. */
const DISTINCTIVE: Readonly<Record<string, WorkloadName>> = {
  transfer: 'bank',
  cas: 'cas-register',
  [REFUSED_CAS]: 'cas-register',
  broadcast: 'set',
  inc: 'monotonic',
  put: 'kv',
  get: 'kv',
  append: 'kv',
  generate: 'unique-ids',
  acquire: 'mutex',
  release: 'mutex',
  lock: 'mutex',
  unlock: 'mutex',
  drain: 'total-queue',
  send: 'kafka',
  poll: 'kafka',
};

/** After this many distinct values, the workload is taken to write each value once. */
const DISTINCT_VALUES = 1000;

/** `pair` is `[key value]` or a set of two; `keyed list` is `[key [1 2]]`. */
type Shape = 'scalar' | 'pair' | 'keyed list' | 'list' | 'map';

/**
 * Detects the workload of a history from the names of its operations and the shapes of their
 * values. If no operation settles it, as in a history of reads, the most likely one is taken.
 */
export class WorkloadDetector implements OperationSink {
  readonly operations = new Operations();
  /** Undefined until an operation settles the workload. */
  certain: WorkloadName | undefined = undefined;
  private likely: WorkloadName | undefined = undefined;
  private added: Shape | undefined = undefined;
  private read: Shape | undefined = undefined;
  private readonly values = new Set<string>();
  private hasRepeats = false;
  private writesScalars = false;

  get best(): WorkloadName | undefined {
    if (this.certain !== undefined) return this.certain;
    if (this.added !== undefined) return this.hasRepeats ? 'counter' : 'set';
    if (this.read === 'map') return 'bank';
    if (this.read === 'keyed list') return 'sequential';
    return this.read === 'list' ? 'set' : this.likely;
  }

  begin(_operation: number, event: OperationEvent): void {
    this.observe(event, undefined);
  }

  end(_operation: number, outcome: number, event: OperationEvent): void {
    this.observe(event, outcome);
  }

  /** @param outcome undefined for an invocation */
  private observe({ f, tape, value, response }: OperationEvent, outcome: number | undefined): void {
    if (response >= 0) this.certain = 'etcd';
    if (this.certain !== undefined) return;
    const name = tape.scalars.textOf(f);
    const mayHaveApplied = outcome !== undefined && outcome !== FAIL;
    if (this.writesScalars && name !== 'read' && name !== 'write') this.certain = 'cas-register';
    else if (isTransaction(tape, value)) this.observeTransaction(name, tape, value, mayHaveApplied);
    else if (Object.hasOwn(DISTINCTIVE, name)) this.certain = DISTINCTIVE[name];
    else if (name === 'enqueue' || name === 'dequeue') this.likely ??= 'queue';
    else if (name === 'add') {
      this.added ??= shapeOf(tape, value);
      if (outcome === undefined) this.count(tape.textAt(value));
    } else if (name === 'read' || name === 'write') {
      this.likely ??= 'cas-register';
      const shape = shapeOf(tape, value);
      if (name === 'read' && outcome === OK) this.read = shape ?? this.read;
      else if (name === 'write' && shape === 'scalar') this.writesScalars = true;
      else if (name === 'write' && this.read === 'keyed list') this.certain = 'sequential';
    }
    this.certain ??= this.registerOrSequential() ?? this.setOrCounter();
  }

  /** Jepsen writes a single number in both, so only a read tells them apart. */
  private registerOrSequential(): WorkloadName | undefined {
    if (!this.writesScalars || this.read === undefined) return undefined;
    return this.read === 'keyed list' ? 'sequential' : 'cas-register';
  }

  /** Both have `add`. A read of a counter has the same shape as an add, a read of a set has not. */
  private setOrCounter(): WorkloadName | undefined {
    if (this.added === undefined) return undefined;
    if (this.read !== undefined) return this.read === this.added ? 'counter' : 'set';
    return this.values.size >= DISTINCT_VALUES && this.added === 'scalar' ? 'set' : undefined;
  }

  /** A transaction, such as `[[:append 5 1] [:r 6 nil]]`. */
  private observeTransaction(name: string, tape: Tape, value: number, applied: boolean): void {
    for (let node = value + 1; node < tape.after(value); node = tape.after(node)) {
      const access = tape.textAt(node + 1);
      if (access === 'send' || access === 'poll') this.certain = 'kafka';
      if (this.certain !== undefined) return;
      const read = tape.after(node + 2);
      if (access === 'append' || (read < tape.after(node) && tape.isCollection(read))) {
        this.certain = 'list-append';
      } else if (access !== 'w' && access !== 'write') {
        this.likely ??= name === 'read' ? 'long-fork' : 'rw-register';
      } else if (name === 'write') this.certain = 'long-fork';
      else {
        this.likely = 'rw-register';
        if (applied) this.count(tape.textAt(node));
        if (this.hasRepeats) this.certain = 'multi-register';
        else if (this.values.size >= DISTINCT_VALUES) this.certain = 'rw-register';
      }
    }
  }

  private count(value: string): void {
    this.hasRepeats ||= this.values.has(value);
    if (this.values.size < DISTINCT_VALUES) this.values.add(value);
  }
}

function isTransaction(tape: Tape, value: number): boolean {
  if (!tape.isCollection(value) || tape.kinds[value] !== LIST) return false;
  return value + 1 < tape.after(value) && tape.isCollection(value + 1);
}

/** Undefined for nil and `[key nil]`, which any workload may read. */
function shapeOf(tape: Tape, value: number): Shape | undefined {
  if (tape.isNil(value)) return undefined;
  if (!tape.isCollection(value)) return 'scalar';
  if (tape.kinds[value] === MAP) return 'map';
  if (!tape.isTuple(value, 2)) return 'list';
  const second = tape.after(value + 1);
  if (tape.isNil(second)) return undefined;
  return tape.isCollection(second) ? 'keyed list' : 'pair';
}
