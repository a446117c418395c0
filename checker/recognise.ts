import type { OperationEvent, OperationSink } from './recorded/event-reader.ts';
import { type Form, MAP } from './recorded/form.ts';
import { FAIL, Operations } from './recorded/operations.ts';
import { NIL } from './recorded/scalars.ts';
import type { WorkloadName } from './workloads.ts';

/** Words that only one workload has. */
const TELLING: Readonly<Record<string, WorkloadName>> = {
  transfer: 'bank',
  cas: 'cas-register',
  'refused-cas': 'cas-register',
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
/** Words that may be of another workload, as later operations tell. */
const LIKELY: Readonly<Record<string, WorkloadName>> = {
  read: 'cas-register',
  write: 'cas-register',
  add: 'set',
  enqueue: 'queue',
  dequeue: 'queue',
};

/** After as many different values, no one is expected to come twice. */
const DIFFERENT = 1000;

/**
 * Recognises a history's workload by the words and the shape of its operations. Some operations
 * settle it; where only others come, as in a history of reads, the likeliest workload is taken.
 */
export class Recogniser implements OperationSink {
  readonly operations = new Operations();
  /** The workload that is certain; undefined as long as none is. */
  certain: WorkloadName | undefined = undefined;
  private likely: WorkloadName | undefined = undefined;
  private readonly values = new Set<string>();

  get best(): WorkloadName | undefined {
    return this.certain ?? this.likely;
  }

  begin(_operation: number, event: OperationEvent): void {
    this.look(event, false);
  }

  end(_operation: number, outcome: number, event: OperationEvent): void {
    this.look(event, outcome !== FAIL);
  }

  private look({ f, form, value, answer }: OperationEvent, happened: boolean): void {
    if (answer >= 0) this.certain = 'etcd';
    if (this.certain !== undefined) return;
    const word = form.scalars.textOf(f);
    const isList = form.isOpen(value);
    if (isList && form.isOpen(value + 1)) this.lookAtAccesses(word, form, value, happened);
    else if (Object.hasOwn(TELLING, word)) this.certain = TELLING[word];
    else if (word === 'add') {
      // A set takes each element once; whoever adds 1 again and again counts, or adds [key 1].
      this.likely = isList ? 'counter' : 'set';
      if (happened) this.distinguish(form.textAt(value), this.likely, 'counter');
    } else if (isList && form.kinds[value] === MAP) this.likely = 'bank';
    else if (isList && form.isOpen(value + 2)) this.certain = 'sequential';
    else if (isList && this.likely === 'set') this.certain = 'set';
    else if (Object.hasOwn(LIKELY, word)) {
      const isScalar = !isList && value >= 0 && form.codeAt(value) !== NIL;
      if (isScalar && word === 'read' && this.likely === 'set') this.certain = 'counter';
      else if (isScalar && word === 'write') this.certain = 'cas-register';
      else this.likely ??= LIKELY[word];
    }
  }

  /** A transaction, such as `[[:append 5 1] [:r 6 nil]]`. */
  private lookAtAccesses(word: string, form: Form, value: number, happened: boolean): void {
    for (let node = value + 1; node < form.after(value); node = form.after(node)) {
      const access = form.textAt(node + 1);
      if (access === 'send' || access === 'poll') this.certain = 'kafka';
      if (this.certain !== undefined) return;
      const read = form.after(node + 2);
      if (access === 'append' || (read < form.after(node) && form.isOpen(read))) {
        this.certain = 'list-append';
      } else if (access !== 'w' && access !== 'write') {
        this.likely ??= word === 'read' ? 'long-fork' : 'rw-register';
      } else if (word === 'write') this.certain = 'long-fork';
      else {
        this.likely = 'rw-register';
        if (happened) this.distinguish(form.textAt(node), 'rw-register', 'multi-register');
      }
    }
  }

  /** Tells two workloads apart by whether the same value comes twice. */
  private distinguish(value: string, unique: WorkloadName, repeated: WorkloadName): void {
    if (this.values.has(value)) this.certain = repeated;
    else if (this.values.size === DIFFERENT) this.certain = unique;
    else this.values.add(value);
  }
}
