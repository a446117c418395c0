import { SECOND_US } from '../../base/time-units.ts';
import type { StatementListener } from '../../cases/shared/statements/recorded-session.ts';
import { ErrorCauses } from '../../checker/causes/error-causes.ts';
import {
  type ErrorGuarantees,
  type FaultedCluster,
  FaultPeriods,
} from '../../checker/causes/fault-periods.ts';
import { alarmOfError, isLookupError } from '../../checker/contract/alarms.ts';
import { type ExecutionRecord, UNATTRIBUTED } from '../../checker/contract/execution.ts';
import type { JudgedServer } from '../../checker/statements/deviation.ts';
import { type RunConditions, StatementJudge } from '../../checker/statements/judge.ts';
import type { StatementRecord } from '../../checker/statements/record.ts';
import type { FailedRequest } from '../../cluster/shared/failed-request.ts';

export interface TimedRecord {
  readonly record: ExecutionRecord;
  readonly fromUs: number;
  readonly untilUs: number;
}

/** A pessimistic lock expires after this long without a heartbeat, which load can delay. */
const LOCK_TTL_US = 20 * SECOND_US;

/** Where the sessions of a run learn of its faults, and report their statements. */
export class ClientReports implements StatementListener, RunConditions {
  readonly periods: FaultPeriods;
  readonly errors: ErrorCauses;
  readonly statements: StatementJudge = new StatementJudge(this);
  server: JudgedServer = { isTidb: true, mayLag: false, hasOnlyKnownErrors: false };
  /** Whether a region change can have lost a lock. Without regions, none can. */
  regionsLostLocks: RunConditions['couldLoseLock'] = () => 'no';
  /** Executions that the judge has not seen yet. */
  readonly records: TimedRecord[] = [];
  /** Executions that are still being supervised, even if their client has given up. */
  running = 0;
  /** The connections that close from now on are closed by Wavetank. */
  isEnding = false;
  /** Learns of each execution before its client does. */
  onExecuted: ((record: ExecutionRecord) => void) | undefined = undefined;
  /** Only of a run with schema changes. */
  schemaChangesSince: ((fromUs: number) => readonly string[]) | undefined = undefined;

  constructor(
    readonly cluster: FaultedCluster,
    guarantees: ErrorGuarantees = {},
  ) {
    this.periods = new FaultPeriods(cluster, guarantees);
    this.errors = new ErrorCauses(this.periods, guarantees.knowsCauses === true);
  }

  ended(record: StatementRecord): void {
    if (this.isEnding) return;
    const verdict = this.statements.judge(record, this.server);
    const { failure, node, connection, sql, fromUs, untilUs, exposedSinceUs } = record;
    // The simulation reports a failure itself, together with its true cause.
    if (failure === undefined || verdict === 'possible' || this.errors.knowsCauses) return;
    const { error, mayCommit } = failure;
    const request = { node, connection, sql, error, mayCommit, fromUs, untilUs, exposedSinceUs };
    this.failed(request, isLookupError(error) && this.couldLoseLock(record) === 'yes');
  }

  /** Lists a failed request of a real server by its cause. An alarm becomes a finding, too. */
  failed(request: FailedRequest, mayHaveLostLock = false): void {
    if (this.isEnding) return;
    this.errors.add(request);
    const { node, connection, sql, error, fromUs, untilUs, exposedSinceUs } = request;
    if (alarmOfError(error) === undefined) return;
    const sent = { sql, connection, beganUs: fromUs, ...(node && { node }) };
    const schemaChanges = this.schemaChangesSince?.(exposedSinceUs);
    const known = {
      ...(schemaChanges && { schemaChanges }),
      ...(mayHaveLostLock && { mayHaveLostLock }),
    };
    const record: ExecutionRecord = { ...UNATTRIBUTED, sql, error, sent, ...known };
    this.records.push({ record, fromUs, untilUs });
  }

  /** A lock also ends with the connection of its holder, and a new partition has other keys. */
  couldLoseLock(record: StatementRecord): ReturnType<RunConditions['couldLoseLock']> {
    const { exposedSinceUs: sinceUs, untilUs } = record;
    const hasCause =
      untilUs - sinceUs >= LOCK_TTL_US ||
      this.periods.excuseFor('lost lock', undefined, sinceUs) ||
      this.periods.excuseFor('lost connection', undefined, sinceUs) ||
      this.schemaChangesSince?.(sinceUs).includes('change-partitions');
    return hasCause ? 'yes' : this.regionsLostLocks(record);
  }

  /** Counts an execution as running until it has ended. */
  async timed(execution: Promise<ExecutionRecord>): Promise<TimedRecord> {
    const fromUs = this.cluster.nowUs();
    this.running++;
    const record = await execution.finally(() => this.running--);
    this.onExecuted?.(record);
    return { record, fromUs, untilUs: this.cluster.nowUs() };
  }
}
