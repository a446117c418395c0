import { SECOND_US } from '../../../base/time-units.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { isCancellation } from '../../shared/pressure/session-quota.ts';
import { type Overdue, Supervisor } from '../../shared/pressure/supervisor.ts';
import { ignoreFailure } from '../../shared/responses.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';

/** With the statement's own session, the server limit has one to kill and two to spare. */
const SESSIONS = 2;

/** The first victim must be a session that retries. */
const HEAD_START_US = SECOND_US / 2;

/** A session that is still busy after this time is killed. */
const END_LIMIT_US = 10 * SECOND_US;

/**
 * Runs the same query on other connections, under a tight `tidb_server_memory_limit`. Resolves to
 * the function that waits for them, restores the limit, and tells if one of them hangs.
 */
export async function busySessions(
  server: ServerAccess,
  scenario: Scenario,
  needBytes: number,
): Promise<() => Promise<Overdue | undefined>> {
  const sessions: PressureSession[] = [];
  const close = (): void => {
    for (const session of sessions) session.close();
  };
  try {
    while (sessions.length < SESSIONS) sessions.push(await server.connect());
    for (const session of sessions) {
      for (const sql of scenario.settings) await session.execute(sql);
    }
    const restore = await (scenario.mustCancel
      ? server.exceedMemoryLimit?.()
      : server.tightenMemoryLimit?.(needBytes));
    let retries = scenario.mustCancel === true;
    const run = (session: PressureSession): Promise<unknown> =>
      session
        .digest(scenario.sql, 'text', 0)
        .catch((error: unknown) =>
          retries && isCancellation(error) ? run(session) : ignoreFailure(error),
        );
    const running = sessions.map(run);
    if (scenario.mustCancel) await sessions[0]?.observed.sleepUs(HEAD_START_US);
    return async () => {
      retries = false;
      let hang: Overdue | undefined;
      for (const [at, { observed }] of sessions.entries()) {
        const overdue = await new Supervisor(observed).awaitResponse(
          running[at] as Promise<unknown>,
          { limitUs: scenario.mustCancel ? 1 : END_LIMIT_US },
        );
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
