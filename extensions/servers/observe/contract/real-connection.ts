import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { hasFeature } from '../../../../base/releases.ts';
import {
  isListed,
  type MeasuredStatement,
  type ObservedConnection,
  type StatementFigures,
} from '../../../../cases/shared/pressure/connection.ts';
import { ignoreFailure } from '../../../../cases/shared/responses.ts';
import type { Excuse } from '../../../../checker/causes/fault-periods.ts';
import { type ExecutionRecord, enforcementOf } from '../../../../checker/contract/execution.ts';
import { isAnalyze, preparedForm } from '../../../../checker/contract/scenario-sql.ts';
import type { Symptom } from '../../../../checker/errors/symptoms.ts';
import type { Session } from '../../../../cluster/shared/session.ts';
import { connectionIdOf } from '../../../../rules/evidence.ts';
import type { RealSession } from '../../connect/mysql-source.ts';
import { watchUsage } from '../evidence/statement-usage.ts';
import { watchSession } from '../evidence/tracked-usage.ts';
import type { NodeObserver } from './node-observer.ts';
import { readEnforcement } from './server-enforcement.ts';
import type { SessionSteps } from './session-steps.ts';

/** A load balancer may send a new connection to another TiDB instance. */
const CONNECT_ATTEMPTS = 32;

const DEFAULT_ENFORCEMENT = { cancels: true, throttles: false };

export interface ConnectionParts {
  readonly id: string;
  readonly session: Pick<RealSession, 'ping' | 'isInTransaction'> & {
    readonly exposedSinceUs?: number;
  };
  readonly steps: SessionSteps;
  /** A condition on the process list. On another instance, the id may belong to somebody else. */
  readonly isOurs: string;
}

/** A connection to a real TiDB. Its figures come from the statement summary and PROCESSLIST. */
export class RealConnection implements ObservedConnection {
  readonly id: string;
  readonly typesCancellations: boolean;
  /** Whether the executor is running a statement on it. */
  isMeasuring = false;
  /** Whether PROCESSLIST is asked what it has kept, which takes a second session. */
  protected readonly isAudited: boolean = true;
  /** In a dump, the workers of ANALYZE cannot be told from the server's own statements. */
  private hasHiddenWorkers = false;
  /** The lines that a blocked statement had run. Those of the KILL that follows are not its cause. */
  private linesUntilBlocked: readonly string[] | undefined = undefined;

  constructor(
    protected readonly observer: NodeObserver,
    private readonly parts: ConnectionParts,
  ) {
    this.id = parts.id;
    const { version } = observer.node;
    this.typesCancellations = version !== undefined && hasFeature(version, 'typed cancellation');
    observer.opened(parts.id);
  }

  nowUs(): number {
    return this.observer.node.reports.cluster.nowUs();
  }

  /** A response that has arrived while this process was busy is read before the sleep ends. */
  async sleepUs(us: number): Promise<void> {
    await sleep(us / 1000);
    await setImmediate();
  }

  excuseFor(symptom: Symptom, fromUs: number): Excuse | undefined {
    const { reports, name } = this.observer.node;
    const { exposedSinceUs = fromUs } = this.parts.session;
    const sinceUs = symptom === 'lost connection' ? Math.min(fromUs, exposedSinceUs) : fromUs;
    return reports.periods.excuseFor(symptom, name, sinceUs);
  }

  isInTransaction(): boolean | undefined {
    return this.parts.session.isInTransaction();
  }

  ping(): Promise<boolean> {
    return this.parts.session.ping();
  }

  /**
   * Connections that miss stay open meanwhile: a balancer that prefers the fewest connections would
   * otherwise never choose our instance.
   */
  async openControl(): Promise<Session | undefined> {
    const { node } = this.observer;
    const missed: Session[] = [];
    try {
      while (missed.length < (node.name === undefined ? CONNECT_ATTEMPTS : 1)) {
        const other = await node.connect();
        missed.push(other);
        if (await isListed(other, this.id, this.parts.isOurs)) return missed.pop();
      }
      return undefined;
    } catch (error) {
      return ignoreFailure(error);
    } finally {
      for (const other of missed) other.close();
    }
  }

  async measure(
    { sql, protocol = 'text', measuresHeap, isUnmeasured }: MeasuredStatement,
    applyLimits: () => Promise<void>,
  ): Promise<() => Promise<StatementFigures>> {
    const { observer } = this;
    const { steps } = this.parts;
    const hasWriteBuffer = steps.hasWriteBuffer(sql);
    const reader = isUnmeasured ? undefined : await this.openUsageReader();
    const ofServer =
      (reader && (await readEnforcement(reader).catch(ignoreFailure))) ?? DEFAULT_ENFORCEMENT;
    const enforcement = enforcementOf({
      ...ofServer,
      throttles: steps.throttles ?? ofServer.throttles,
    });
    // The summary knows a prepared statement by its placeholders.
    const text = protocol === 'text' ? sql : preparedForm(sql).text;
    const readUsage = reader && (await watchUsage(reader, text).catch(ignoreFailure));
    // A transaction keeps its writes and locks until its end.
    const readKept =
      reader &&
      this.isAudited &&
      !hasWriteBuffer &&
      (await watchSession(reader, this.id, observer.node.version));
    await applyLimits().catch((error: unknown) => {
      reader?.close();
      throw error;
    });
    const { quotaBytes } = steps;
    // A profile does not tell whose memory it is.
    const endProfile =
      measuresHeap && observer.isSerial ? await observer.monitor.profileHeap() : undefined;
    this.isMeasuring = true;
    this.hasHiddenWorkers = isAnalyze(sql);
    // The lines that have run so far are not the statement's.
    if (observer.isSerial) observer.node.takeChangedLines?.();
    this.linesUntilBlocked = undefined;
    return async () => {
      const changedLines =
        observer.isSerial && (this.linesUntilBlocked ?? observer.node.takeChangedLines?.());
      this.isMeasuring = false;
      observer.endedMs = performance.now();
      const liveMemory = await endProfile?.();
      const accounting = (readKept && (await readKept())) || {};
      const usage = await readUsage?.();
      observer.hasSpilled ||= (usage?.diskBytes ?? 0) > 0;
      return {
        quotaBytes,
        enforcement,
        ...(this.isAudited && !isUnmeasured && { accounting }),
        ...usage,
        ...(hasWriteBuffer && { hasWriteBuffer }),
        ...(liveMemory && { liveMemory }),
        ...(changedLines && { changedLines }),
      };
    };
  }

  /** Beside other statements, a dump is worth its cost only once KILL has had no effect. */
  async blockedStacks(wasKilled: boolean): Promise<readonly string[] | undefined> {
    const { isSerial, monitor, node } = this.observer;
    if (this.hasHiddenWorkers || !(isSerial || wasKilled)) return undefined;
    const stacks = await monitor.blockedStacks(wasKilled);
    if (stacks !== undefined && !wasKilled) this.linesUntilBlocked ??= node.takeChangedLines?.();
    return stacks;
  }

  spinningStack(): Promise<string | undefined> {
    return this.observer.monitor.spinningStack();
  }

  /** @param fromUs when the statement began */
  report(execution: Promise<ExecutionRecord>, fromUs = this.nowUs()): Promise<void> {
    return this.complete(execution, fromUs).finally(this.observer.claims.keepFrom(fromUs).end);
  }

  private async complete(execution: Promise<ExecutionRecord>, fromUs: number): Promise<void> {
    const { record, untilUs } = await this.observer.node.reports.timed(execution);
    const steps = this.parts.steps.recordOf(record.sql, record.quotaBytes);
    const { name: node } = this.observer.node;
    const sent = {
      sql: record.sql,
      ...(node && { node }),
      connection: connectionIdOf(this.id),
      beganUs: fromUs,
      quotaBytes: record.quotaBytes,
    };
    await this.observer.add(this, { fromUs, untilUs, record: { ...steps, ...record, sent } });
  }

  /** Another session, because the statement's own may not survive it. */
  protected openUsageReader(): Promise<Session | undefined> {
    return this.openControl();
  }
}
