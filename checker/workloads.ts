import { CounterJudge } from './counter.ts';
import { EtcdJudge } from './etcd/judge.ts';
import { IsolationJudge } from './isolation/index.ts';
import type { ModelName } from './isolation/models.ts';
import { KafkaJudge } from './kafka.ts';
import { LinearJudge } from './linear/judge.ts';
import { MultiRegisterModel, RegisterModel } from './linear/register-model.ts';
import { CounterModel, MutexModel, QueueModel } from './linear/small-models.ts';
import {
  BankJudge,
  LongForkJudge,
  MonotonicJudge,
  SequentialJudge,
  UniqueIdsJudge,
} from './plain-judges.ts';
import type { RecordedJudge } from './recorded/judge.ts';
import type { Scalars } from './recorded/scalars.ts';
import { SetJudge } from './set.ts';
import { TotalQueueJudge } from './total-queue.ts';

export interface HistoryHints {
  /** Of a bank: the sum of all balances. */
  readonly total?: number;
  /** The model that the database is to keep. */
  readonly model?: ModelName;
}

export const WORKLOADS = {
  'list-append': (scalars) => new IsolationJudge('lists', scalars),
  'rw-register': (scalars) => new IsolationJudge('registers', scalars),
  bank: (scalars, hints?) => new BankJudge(scalars, hints?.total),
  set: (scalars) => new SetJudge(scalars),
  'cas-register': (scalars) => new LinearJudge(scalars, new RegisterModel(scalars)),
  'long-fork': (scalars) => new LongForkJudge(scalars),
  monotonic: (scalars) => new MonotonicJudge(scalars),
  sequential: (scalars) => new SequentialJudge(scalars),
  // A key that was never put has an empty text.
  kv: (scalars) => new LinearJudge(scalars, new RegisterModel(scalars, true)),
  'multi-register': (scalars) => new LinearJudge(scalars, new MultiRegisterModel(scalars)),
  // Few counters promise more than to converge.
  counter: (scalars, hints?) =>
    hints?.model === 'strict-serializable'
      ? new LinearJudge(scalars, new CounterModel(scalars))
      : new CounterJudge(scalars),
  mutex: (scalars) => new LinearJudge(scalars, new MutexModel(scalars)),
  queue: (scalars) => new LinearJudge(scalars, new QueueModel(scalars)),
  etcd: (scalars) => new EtcdJudge(scalars),
  'total-queue': (scalars) => new TotalQueueJudge(scalars),
  kafka: (scalars) => new KafkaJudge(scalars),
  'unique-ids': (scalars) => new UniqueIdsJudge(scalars),
} as const satisfies Readonly<
  Record<string, (scalars: Scalars, hints?: HistoryHints) => RecordedJudge>
>;

export type WorkloadName = keyof typeof WORKLOADS;

/** All of them, in the order of the help text. */
export const WORKLOAD_NAMES = Object.keys(WORKLOADS) as WorkloadName[];
