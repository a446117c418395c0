import { SECOND_US } from '../../../base/time-units.ts';
import type { Message } from '../../../rules/message.ts';
import { SqlError } from '../../shared/errors.ts';
import { sleep, type Wait } from '../../sim/index.ts';
import type { TxnClient } from '../../tidb/index.ts';
import type { Transient } from '../state/audit-log.ts';
import type { Audit } from '../state/audited-cluster.ts';

/** The input of every probe: an audit that may send requests. */
export interface Probing extends Audit {
  readonly client: TxnClient;
}

/** Returns why it failed, or undefined. */
export type ProbeAttempt = Wait<Message | string | undefined>;

/** Work that a healthy cluster completes. The state describes a cluster that does not. */
export interface ClusterProbe extends Transient {
  attempt(): ProbeAttempt;
}

/** Repeats a probe until it succeeds. */
export class RunningProbe {
  isDone = false;
  lastFailure: Message | string | undefined = undefined;

  constructor(
    readonly probe: ClusterProbe,
    { process }: TxnClient,
  ) {
    process.spawn(this.repeat(process));
  }

  private *repeat(process: TxnClient['process']): Wait<void> {
    for (let pauseUs = SECOND_US / 50; ; pauseUs = Math.min(2 * pauseUs, 5 * SECOND_US)) {
      try {
        this.lastFailure = yield* this.probe.attempt();
      } catch (error) {
        if (!(error instanceof SqlError)) throw error;
        this.lastFailure = error.message;
      }
      this.isDone = this.lastFailure === undefined;
      if (this.isDone) return;
      yield* sleep(process, pauseUs);
    }
  }
}
