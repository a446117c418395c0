import { SECOND_US } from '../../../base/time-units.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { CaseContext } from '../../case.ts';
import type { ServerAccess } from '../server-access.ts';

export interface SupervisorContext
  extends Pick<CaseContext, 'isVirtual' | 'nowUs' | 'sleepUs' | 'hadFaultSince'> {
  readonly server: ServerAccess;
}

const POLL_US = SECOND_US / 2;

/** Without goroutine dumps, only time tells a hang from a statement that is slow to stop. */
const KILL_LIMIT_US = 60 * SECOND_US;

export const BLOCKED_AFTER_KILL = 'all its goroutines stayed blocked after KILL';

/** The outcome of a statement that timed out or hung. */
export type Overdue = Pick<ExecutionRecord, 'ending' | 'error' | 'blocked'>;

/** Watches the statements of one connection from a second one. */
export class Supervisor {
  constructor(
    private readonly around: SupervisorContext,
    private readonly control: Session,
    private readonly connection: string,
  ) {}

  /** Resolves to whether KILL was sent. */
  kill(): Promise<boolean> {
    return killOwnQuery(this.control, this.connection);
  }

  /** @param work must not reject */
  endsWithin(work: Promise<unknown>, us: number): Promise<boolean> {
    return Promise.race([work.then(() => true), this.around.sleepUs(us).then(() => false)]);
  }

  /** Whether the server lets go of a connection that its client has closed. */
  async leavesWithin(us: number): Promise<boolean> {
    for (let pauseUs = us / 32; pauseUs < us; pauseUs *= 2) {
      await this.around.sleepUs(Math.ceil(pauseUs));
      if (!(await isListed(this.control, this.connection))) return true;
    }
    return false;
  }

  awaitResponse(response: Promise<unknown>, limitUs: number): Promise<Overdue | undefined> {
    return this.awaitEnd((us) => this.endsWithin(response, us), limitUs);
  }

  /** Waits for the end of a statement, and kills one that is blocked or over its time. */
  async awaitEnd(
    endsWithin: (us: number) => Promise<boolean>,
    limitUs: number,
  ): Promise<Overdue | undefined> {
    if ((await this.wait(endsWithin, limitUs, false)) === 'ended') return undefined;
    const wasSent = await this.kill();
    const blocked = await this.wait(endsWithin, KILL_LIMIT_US, true);
    if (blocked === 'ended' || !wasSent)
      return { ending: 'timed out', error: 'it was killed at its time limit' };
    if (blocked !== 'overdue') return { ending: 'hung', error: BLOCKED_AFTER_KILL, blocked };
    return { ending: 'hung', error: `it still ran ${KILL_LIMIT_US / SECOND_US} s after KILL` };
  }

  private async wait(
    endsWithin: (us: number) => Promise<boolean>,
    limitUs: number,
    wasKilled: boolean,
  ): Promise<'ended' | 'overdue' | readonly string[]> {
    const { around } = this;
    const untilUs = around.nowUs() + limitUs;
    while (!(await endsWithin(POLL_US))) {
      if (around.nowUs() >= untilUs) return 'overdue';
      const blocked = await around.server.blockedStacks?.(wasKilled);
      if (blocked !== undefined) return (await endsWithin(1)) ? 'ended' : blocked;
    }
    return 'ended';
  }
}

/**
 * Whether this instance lists a connection in the run's own database. Behind a load balancer, the
 * same id may belong to somebody else.
 */
async function isListed(control: Session, connection: string): Promise<boolean> {
  const { rows } = await control.execute(
    `SELECT 1 FROM information_schema.processlist WHERE id = ${connection} AND db = DATABASE()`,
  );
  return rows.length > 0;
}

/** Resolves to whether the connection was found, and KILL was sent. */
export async function killOwnQuery(control: Session, connection: string): Promise<boolean> {
  if (!(await isListed(control, connection))) return false;
  await control.execute(`KILL TIDB QUERY ${connection}`);
  return true;
}
