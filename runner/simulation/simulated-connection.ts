import { SECOND_US } from '../../base/time-units.ts';
import {
  isListed,
  type MeasuredStatement,
  type ObservedConnection,
  type StatementFigures,
} from '../../cases/shared/pressure/connection.ts';
import { ignoreFailure } from '../../cases/shared/responses.ts';
import {
  RecordedSession,
  type RecordedSource,
} from '../../cases/shared/statements/recorded-session.ts';
import type { Excuse } from '../../checker/causes/fault-periods.ts';
import { type ExecutionRecord, enforcementOf } from '../../checker/contract/execution.ts';
import { MAX_IDLE_SECONDS } from '../../checker/contract/hangs.ts';
import type { SecondEvent } from '../../checker/contract/scenario.ts';
import type { Symptom } from '../../checker/errors/symptoms.ts';
import type { Session, SessionSource } from '../../cluster/shared/session.ts';
import type { LoadableCluster } from '../../cluster/surface.ts';
import type { AllocationProbe, ForcedEvent } from '../../cluster/tidb/index.ts';
import type { ClientReports } from '../phases/client-reports.ts';

const FORCED: Partial<Record<SecondEvent, ForcedEvent['kind']>> = {
  'forced spill': 'spill',
  'forced cancellation': 'cancellation',
};

const MAX_IDLE_US = (MAX_IDLE_SECONDS + 1) * SECOND_US;

/** The names of the TiDB nodes, by their position in the cluster's source. */
export function tidbNames(cluster: LoadableCluster): string[] {
  return cluster.nodes().flatMap(({ name, kind }) => (kind === 'tidb' ? name : []));
}

/** A connection of the simulated cluster. Its figures come from the trackers, without an event. */
export class SimulatedConnection implements ObservedConnection {
  readonly id: string;
  /** A simulated version either panics, or sends the typed error. */
  readonly typesCancellations = true;
  private probe: AllocationProbe | undefined = undefined;

  constructor(
    private readonly cluster: LoadableCluster,
    private readonly reports: ClientReports,
    private readonly session: Session,
    private readonly node: string | undefined,
  ) {
    this.id = String(session.id);
  }

  nowUs(): number {
    return this.cluster.nowUs();
  }

  sleepUs(us: number): Promise<void> {
    return this.cluster.sleep(us);
  }

  excuseFor(symptom: Symptom, fromUs: number): Excuse | undefined {
    return this.reports.errors.excuseFor(symptom, fromUs, {
      node: this.node,
      connection: this.session.id,
    });
  }

  isInTransaction(): boolean | undefined {
    return this.session.state?.inTransaction;
  }

  /** A simulated error packet carries the session's state. */
  async ping(): Promise<boolean | undefined> {
    return this.isInTransaction();
  }

  async openControl(): Promise<Session | undefined> {
    const { cluster, node = '' } = this;
    const position = tidbNames(cluster).indexOf(node);
    if (position < 0) return undefined;
    const control = await cluster.source.connect(position).catch(ignoreFailure);
    if (control && (await isListed(control, this.id).catch(ignoreFailure))) return control;
    control?.close();
    return undefined;
  }

  async measure(
    { sql, event, eventAt: allocation = 1, server }: MeasuredStatement,
    applyLimits: () => Promise<void>,
  ): Promise<() => Promise<StatementFigures>> {
    const { memoryControl } = this.cluster;
    await applyLimits();
    // Set for each statement, because a nemesis may have restarted the node.
    if (server !== undefined) memoryControl.limitTmpStorage(server.tmpStorageQuotaBytes);
    const kind = event && FORCED[event];
    const probe = memoryControl.probe(this.session.id, kind && { kind, allocation });
    this.probe = probe;
    const { node } = this;
    const sent = { sql, connection: this.session.id, beganUs: this.nowUs(), ...(node && { node }) };
    return async () => {
      const { memoryBytes, diskBytes, allocations, wasForced, idleUs, settings } = probe;
      const { shieldedBytes } = probe;
      return {
        quotaBytes: Math.max(0, settings.quotaBytes),
        enforcement: enforcementOf(settings),
        sent,
        memoryBytes,
        diskBytes,
        idleSeconds: Math.floor(idleUs / SECOND_US),
        ...(shieldedBytes > 0 && { shieldedBytes }),
        ...(allocations > 0 && { allocations, wasForced }),
      };
    };
  }

  isOnlySlow(): boolean {
    const isWorking = (this.probe?.idleUs ?? 0) < MAX_IDLE_US;
    return isWorking || this.excuseFor('long wait', this.nowUs() - MAX_IDLE_US) !== undefined;
  }

  cpuUs(): number {
    return this.cluster.memoryControl.cpuUsOf(this.session.id);
  }

  async report(execution: Promise<ExecutionRecord>): Promise<void> {
    const timed = await this.reports.timed(execution);
    this.reports.records.push(timed);
  }
}

/** The same sessions, judged, and with the view from outside that the executor needs. */
export function observedSource(
  cluster: LoadableCluster,
  reports: ClientReports,
  source: SessionSource = cluster.source,
): RecordedSource {
  reports.server = { ...reports.server, hasOnlyKnownErrors: true };
  reports.regionsLostLocks = ({ exposedSinceUs }) =>
    cluster.mayHaveLostLocks(exposedSinceUs) ? 'yes' : 'no';
  return {
    get nodeCount() {
      return source.nodeCount;
    },
    async connect(position = 0) {
      const node = tidbNames(cluster)[position];
      const session = await source.connect(position);
      const recorded = new RecordedSession(session, { node, nowUs: () => cluster.nowUs() });
      recorded.observed = new SimulatedConnection(cluster, reports, session, node);
      recorded.listeners.push(reports);
      return recorded;
    },
  };
}
