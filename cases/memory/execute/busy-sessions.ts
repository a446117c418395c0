import { SECOND_US } from '../../../base/time-units.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { ignoreFailure } from '../../responses.ts';
import type { PressureSession } from '../server-access.ts';
import type { SupervisorContext } from './supervisor.ts';
import { type Overdue, Supervisor } from './supervisor.ts';

/** With the statement's own session, the server limit has one to kill and two to spare. */
const SESSIONS = 2;

/** A session that is still busy after this time is killed. */
const END_LIMIT_US = 10 * SECOND_US;

/**
 * Runs the same query on other connections, under a tight `tidb_server_memory_limit`. Resolves to
 * the function that waits for them, restores the limit, and tells if one of them hangs.
 */
export async function busySessions(
  around: SupervisorContext,
  scenario: Scenario,
  needBytes: number,
  control: Session,
): Promise<() => Promise<Overdue | undefined>> {
  const sessions: PressureSession[] = [];
  const close = (): void => {
    for (const session of sessions) session.close();
  };
  try {
    while (sessions.length < SESSIONS) sessions.push(await around.server.connect());
    for (const session of sessions) {
      for (const sql of scenario.settings) await session.execute(sql);
    }
    const restore = await around.server.tightenMemoryLimit?.(needBytes);
    const running = sessions.map((one) => one.digest(scenario.sql, 'text', 0).catch(ignoreFailure));
    return async () => {
      let hang: Overdue | undefined;
      for (const [at, { id }] of sessions.entries()) {
        const supervisor = new Supervisor(around, control, String(id));
        const overdue = await supervisor
          .awaitResponse(running[at] as Promise<unknown>, END_LIMIT_US)
          .catch(ignoreFailure);
        if (overdue?.ending === 'hung') hang = overdue;
      }
      close();
      await restore?.().catch(ignoreFailure);
      return hang;
    };
  } catch (error) {
    close();
    throw error;
  }
}
