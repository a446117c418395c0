import { CounterChecker } from './counter.ts';
import { EtcdChecker } from './etcd/checker.ts';
import { IsolationChecker } from './isolation/index.ts';
import type { ModelName } from './isolation/models.ts';
import { KafkaChecker } from './kafka.ts';
import { LinearChecker } from './linear/checker.ts';
import { MultiRegisterModel, RegisterModel } from './linear/register-model.ts';
import { CounterModel, MutexModel, QueueModel } from './linear/small-models.ts';
import {
  BankChecker,
  LongForkChecker,
  MonotonicChecker,
  SequentialChecker,
  UniqueIdsChecker,
} from './plain-checkers.ts';
import type { RecordedChecker } from './recorded/checker.ts';
import type { Scalars } from './recorded/scalars.ts';
import { SetChecker } from './set.ts';
import { TotalQueueChecker } from './total-queue.ts';

export interface HistoryHints {
  /** Of a bank: the sum of all balances. */
  readonly total?: number;
  /** The model that the database is to keep. */
  readonly model?: ModelName;
}

export const WORKLOADS = {
  'list-append': (scalars) => new IsolationChecker('lists', scalars),
  'rw-register': (scalars) => new IsolationChecker('registers', scalars),
  bank: (scalars, hints?) => new BankChecker(scalars, hints?.total),
  set: (scalars) => new SetChecker(scalars),
  'cas-register': (scalars) => new LinearChecker(scalars, new RegisterModel(scalars)),
  'long-fork': (scalars) => new LongForkChecker(scalars),
  monotonic: (scalars) => new MonotonicChecker(scalars),
  sequential: (scalars) => new SequentialChecker(scalars),
  // A key that was never put has an empty text.
  kv: (scalars) => new LinearChecker(scalars, new RegisterModel(scalars, true)),
  'multi-register': (scalars) => new LinearChecker(scalars, new MultiRegisterModel(scalars)),
  // Few counters promise more than to converge.
  counter: (scalars, hints?) =>
    hints?.model === 'strict-serializable'
      ? new LinearChecker(scalars, new CounterModel(scalars))
      : new CounterChecker(scalars),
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

/** All of them, in the order of the help text. */
export const WORKLOAD_NAMES = Object.keys(WORKLOADS) as WorkloadName[];
