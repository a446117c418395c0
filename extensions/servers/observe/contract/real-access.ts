import type { PressureSession, ServerAccess } from '../../../../cases/memory/server-access.ts';
import type { Sources } from '../../../../checker/contract/contract-checker.ts';
import type { Aftermath, ExecutionRecord } from '../../../../checker/contract/execution.ts';
import type { SecondEvent } from '../../../../checker/contract/scenario.ts';
import type { SqlNode } from '../../connect/sql-node.ts';
import { openObserved } from './contract-listener.ts';
import type { Claimant } from './log-claims.ts';
import type { NodeObserver } from './node-observer.ts';
import { auditSession } from './session-audit.ts';

/** The second events that affect no other session. */
export const SESSION_EVENTS: readonly SecondEvent[] = [
  'KILL',
  'time limit',
  'disconnect',
  'slow reader',
];

/** A TiDB node for a search that changes only sessions. */
export class RealAccess implements ServerAccess {
  readonly events: readonly SecondEvent[] = SESSION_EVENTS;
  slowdown = 1;
  /** Beside other clients: the search's execution, from its first session to its aftermath. */
  private running: Claimant | undefined = undefined;

  constructor(
    protected readonly node: SqlNode,
    protected readonly observer: NodeObserver,
    readonly fixed: ReadonlySet<string>,
  ) {}

  auditSession(session: PressureSession): ReturnType<typeof auditSession> {
    return auditSession(session, this.node.version);
  }

  connect(): Promise<PressureSession> {
    const { node, observer } = this;
    if (!observer.isSerial) this.running ??= observer.claims.keepFrom(node.reports.cluster.nowUs());
    return openObserved(node, observer);
  }

  /**
   * Beside other clients, dumps show their statements too, so its leaks are decided with theirs.
   */
  async aftermath(connection: string, seen: ExecutionRecord): Promise<Aftermath> {
    const { observer } = this;
    if (!observer.isSerial) {
      const evidence = await observer.evidenceOf(connection, seen, this.running?.fromUs);
      this.running?.end();
      this.running = undefined;
      await observer.monitor.attribute({ ...seen, ...evidence });
      return evidence;
    }
    const leaks = seen.ending === 'hung' ? undefined : await observer.monitor.leaks(seen);
    return { ...leaks?.get(seen), ...(await observer.evidenceOf(connection, seen)) };
  }

  has(source: keyof Sources): boolean {
    return this.observer.monitor.has(source);
  }

  get sources(): Sources {
    return this.observer.monitor.sources(this.observer.hasSpilled);
  }
}
