import { EtcdChecker } from '../etcd/checker.ts';
import { IsolationChecker } from '../isolation/index.ts';
import type { ModelName } from '../isolation/models.ts';
import { LinearChecker } from '../linear/checker.ts';
import { MultiRegisterModel } from '../linear/multi-register-model.ts';
import { type InitialValue, RegisterChecker } from '../linear/register-checker.ts';
import { RegisterModel } from '../linear/register-model.ts';
import { CounterModel, MutexModel, QueueModel } from '../linear/small-models.ts';
import type { RecordedChecker } from '../recorded/checker.ts';
import type { Scalars } from '../recorded/scalars.ts';
import { HistoryError } from '../recorded/tape.ts';
import { BankChecker } from './bank.ts';
import { CounterChecker } from './counter.ts';
import { KafkaChecker } from './kafka.ts';
import { LongForkChecker } from './long-fork.ts';
import { MonotonicChecker } from './monotonic.ts';
import { SequentialChecker } from './sequential.ts';
import { SetChecker } from './set.ts';
import { TotalQueueChecker } from './total-queue.ts';
import { UniqueIdsChecker } from './unique-ids.ts';

export interface HistoryHints {
  /** For a bank, the sum of all balances. */
  readonly total?: number;
  /** The consistency model that the database promises. */
  readonly model?: ModelName;
  /** For the workloads in {@link WITH_INITIAL_VALUE}. */
  readonly initialValue?: InitialValue;
}

export const WORKLOADS = {
  'list-append': (scalars) => new IsolationChecker('lists', scalars),
  'rw-register': (scalars) => new IsolationChecker('registers', scalars),
  bank: (scalars, hints?) => new BankChecker(scalars, hints?.total),
  set: (scalars) => new SetChecker(scalars),
  'cas-register': (scalars, hints?) =>
    new RegisterChecker(scalars, new RegisterModel(scalars), hints?.initialValue),
  'long-fork': (scalars) => new LongForkChecker(scalars),
  monotonic: (scalars) => new MonotonicChecker(scalars),
  sequential: (scalars) => new SequentialChecker(scalars),
  // A missing key reads as the empty string.
  kv: (scalars, hints?) =>
    new RegisterChecker(scalars, new RegisterModel(scalars, true), hints?.initialValue),
  'multi-register': (scalars, hints?) =>
    new RegisterChecker(scalars, new MultiRegisterModel(scalars), hints?.initialValue),
  // Most counters promise only to converge.
  counter: (scalars, hints?) =>
    hints?.model === 'strict-serializable'
      ? new LinearChecker(scalars, new CounterModel(scalars, initialCount(hints)))
      : new CounterChecker(scalars, initialCount(hints)),
  mutex: (scalars) => new LinearChecker(scalars, new MutexModel(scalars)),
  queue: (scalars) => new LinearChecker(scalars, new QueueModel(scalars)),
  etcd: (scalars) => new EtcdChecker(scalars),
  'total-queue': (scalars) => new TotalQueueChecker(scalars),
  kafka: (scalars) => new KafkaChecker(scalars),
  'unique-ids': (scalars) => new UniqueIdsChecker(scalars),
} as const satisfies Readonly<
  Record<string, (scalars: Scalars, hints?: HistoryHints) => RecordedChecker>
>;

export type WorkloadName = keyof typeof WORKLOADS;

/** In the order of the help text. */
export const WORKLOAD_NAMES = Object.keys(WORKLOADS) as WorkloadName[];

export const WITH_INITIAL_VALUE: readonly WorkloadName[] = [
  'cas-register',
  'kv',
  'multi-register',
  'counter',
];

function initialCount({ initialValue = { value: 0 } }: HistoryHints = {}): number {
  const count = initialValue === 'any' ? undefined : (initialValue.value ?? 0);
  if (Number.isSafeInteger(count)) return Number(count);
  throw new HistoryError('--initial-value: expected an integer for a counter');
}
