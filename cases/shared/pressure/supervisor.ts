import { SECOND_US } from '../../../base/time-units.ts';
import { span } from '../../../base/virtual-time.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { ignoreFailure } from '../responses.ts';
import { isListed, type ObservedConnection } from './connection.ts';

/** For goroutine dumps and interrupts. */
const POLL_US = SECOND_US / 2;
const RECHECK_US = 10 * SECOND_US;

/** Without goroutine dumps, only time tells a hang from a statement that is slow to stop. */
export const KILL_LIMIT_US: number = 60 * SECOND_US;

/** An interrupted user is waiting. */
const INTERRUPT_LIMIT_US = 5 * SECOND_US;

export const KILLED_AT_LIMIT = 'it was killed at its limit';

export interface TimeLimits {
  /** The statement is killed after this time. */
  readonly limitUs: number;
  /** It hangs if it outlives its KILL by this time, without a fault that could delay it. */
  readonly killLimitUs?: number;
  /** It may run for longer while it is known to be only slow. */
  readonly isPatient?: boolean;
  /** Whether it must be killed at once. */
  stopping?(): boolean;
}

/** The outcome of a statement that timed out, hung or was interrupted. */
export interface Overdue
  extends Pick<ExecutionRecord, 'blocked' | 'spinning' | 'secondsAfterKill'> {
  readonly ending: 'timed out' | 'hung' | 'interrupted';
  readonly error: string;
}

type EndsWithin = (us: number) => Promise<boolean>;
type WaitEnd = 'ended' | 'overdue' | readonly string[];

/** Watches the statements of one connection, and kills them from a second one. */
export class Supervisor {
  /** A KILL was sent, and a fault kept it from being acknowledged. It may still take effect. */
  hasUnansweredKill = false;
  private control: Session | undefined = undefined;

  constructor(private readonly connection: ObservedConnection) {}

  /** Opens the second connection in advance, so that a KILL comes on time. */
  async prepare(): Promise<void> {
    this.control ??= await this.connection.openControl();
  }

  /** Resolves to whether the connection was found, and KILL was acknowledged. */
  async kill(scope: 'QUERY' | 'CONNECTION' = 'QUERY'): Promise<boolean> {
    await this.prepare();
    const sql = `KILL TIDB ${scope} ${this.connection.id}`;
    const response = await this.control?.execute(sql).catch(ignoreFailure);
    this.hasUnansweredKill ||= this.control !== undefined && response === undefined;
    this.close();
    return response !== undefined;
  }

  close(): void {
    this.control?.close();
    this.control = undefined;
  }

  /** @param work must not reject */
  endsWithin(work: Promise<unknown>, us: number): Promise<boolean> {
    return Promise.race([work.then(() => true), this.connection.sleepUs(us).then(() => false)]);
  }

  /** Waits for a response, and kills a statement that is blocked or over its time. */
  awaitResponse(response: Promise<unknown>, limits: TimeLimits): Promise<Overdue | undefined> {
    return this.awaitEnd((us) => this.endsWithin(response, us), limits);
  }

  /** The same for a connection that its client has closed, until the server lets go of it. */
  awaitRelease(limits: TimeLimits): Promise<Overdue | undefined> {
    return this.awaitEnd((us) => this.leavesWithin(us), limits);
  }

  private async leavesWithin(us: number): Promise<boolean> {
    const { connection } = this;
    await this.prepare();
    for (let pauseUs = Math.min(us, POLL_US) / 32; pauseUs < us; pauseUs *= 2) {
      if (this.control === undefined) return true;
      await connection.sleepUs(Math.ceil(pauseUs));
      if (!(await isListed(this.control, connection.id).catch(ignoreFailure))) return true;
    }
    return false;
  }

  private async awaitEnd(endsWithin: EndsWithin, limits: TimeLimits): Promise<Overdue | undefined> {
    try {
      let end = await this.wait(endsWithin, limits.limitUs, false, limits);
      while (end === 'overdue' && limits.isPatient && this.connection.isOnlySlow?.())
        end = await this.wait(endsWithin, RECHECK_US, false, limits);
      if (end === 'ended') return undefined;
      return {
        ...(end !== 'overdue' && { blocked: end }),
        ...(await this.end(endsWithin, limits)),
      };
    } finally {
      this.close();
    }
  }

  private async end(endsWithin: EndsWithin, limits: TimeLimits): Promise<Overdue> {
    const { limitUs, killLimitUs = KILL_LIMIT_US } = limits;
    const name = `connection ${this.connection.id}`;
    const killedUs = this.connection.nowUs();
    const wasSent = await this.kill();
    const end = await this.waitAfterKill(endsWithin, wasSent, limits);
    if (wasSent && typeof end !== 'string') {
      const error = `all its goroutines stayed blocked after KILL (${name})`;
      return { ending: 'hung', error, blocked: end };
    }
    const isStillListed = end !== 'ended' && (await this.kill('CONNECTION'));
    const running = `${name} may still be running: see SHOW PROCESSLIST`;
    if (limits.stopping?.())
      return {
        ending: 'interrupted',
        error: end === 'ended' ? 'the statement was killed' : running,
      };
    if (end === 'ended') {
      const error = `${KILLED_AT_LIMIT} of ${span(limitUs)}`;
      const secondsAfterKill = Math.floor((this.connection.nowUs() - killedUs) / SECOND_US);
      return { ending: 'timed out', error, ...(secondsAfterKill > 0 && { secondsAfterKill }) };
    }
    const limit = `its limit of ${span(limitUs)}`;
    if (!wasSent || !isStillListed)
      return { ending: 'timed out', error: `no response within ${limit}, and ${running}` };
    const error = `it reached ${limit}, and ${name} still had no response ${span(killLimitUs)} after KILL`;
    const spinning = this.connection.spinningStack && (await this.connection.spinningStack());
    return { ending: 'hung', error, ...(spinning && { spinning }) };
  }

  /** A fault postpones the decision until after its heal, so none has to excuse a hang. */
  private async waitAfterKill(
    endsWithin: EndsWithin,
    wasSent: boolean,
    limits: TimeLimits,
  ): Promise<WaitEnd> {
    const { connection } = this;
    const { killLimitUs = KILL_LIMIT_US } = limits;
    if (!wasSent || limits.stopping?.())
      return this.wait(endsWithin, Math.min(killLimitUs, INTERRUPT_LIMIT_US), true, {});
    const mayBeDelayed = (): boolean =>
      connection.excuseFor('long wait', connection.nowUs() - killLimitUs) !== undefined;
    let end = await this.wait(endsWithin, killLimitUs, true, limits);
    while (end === 'overdue' && !limits.stopping?.() && mayBeDelayed())
      end = await this.wait(endsWithin, RECHECK_US, true, limits);
    return end;
  }

  private async wait(
    endsWithin: EndsWithin,
    us: number,
    wasKilled: boolean,
    { stopping }: Pick<TimeLimits, 'stopping'>,
  ): Promise<WaitEnd> {
    const { connection } = this;
    const untilUs = connection.nowUs() + us;
    const stepUs = connection.blockedStacks || stopping ? POLL_US : us;
    while (!(await endsWithin(Math.max(1, Math.min(stepUs, untilUs - connection.nowUs()))))) {
      if (connection.nowUs() >= untilUs || stopping?.()) return 'overdue';
      const blocked = await connection.blockedStacks?.(wasKilled);
      if (blocked !== undefined) return (await endsWithin(1)) ? 'ended' : blocked;
    }
    return 'ended';
  }
}
