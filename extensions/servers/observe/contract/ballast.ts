/** Takes a TiDB node that Wavetank has started to its memory limit. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Session } from '../../../../cluster/shared/session.ts';
import { inSession, rowsOrNone } from '../../connect/server-queries.ts';
import type { SqlNode } from '../../connect/sql-node.ts';

const MIB = 2 ** 20;

/** TiDB accepts no lower limit. */
export const LEAST_LIMIT_BYTES: number = 512 * MIB;

/** Below the default `max_allowed_packet`. */
const BALLAST_BYTES = 32 * MIB;

const MEMORY_IN_USE = 'SELECT memory_current FROM information_schema.memory_usage';
const RECOVERY = { tries: 50, pauseMs: 100 };

/**
 * An idle session fills the heap with variables, which no tracker counts and no kill frees. Closing
 * that session frees them.
 *
 * @param fillsAlone whether the variables must reach the limit without what is already in use
 */
export async function fillHeap(
  node: SqlNode,
  limitBytes: number,
  fillsAlone = false,
): Promise<Session> {
  const ballast = await node.connect();
  try {
    const [[usedBytes] = []] = await rowsOrNone(ballast, MEMORY_IN_USE);
    // About half of what is in use may be garbage.
    const keptBytes = fillsAlone ? 0 : Number(usedBytes) / 2;
    for (let i = 0; keptBytes + i * BALLAST_BYTES < limitBytes; i++)
      await ballast.execute(`SET @ballast${i} = REPEAT(SPACE(1024), ${BALLAST_BYTES / 1024})`);
    return ballast;
  } catch (error) {
    ballast.close();
    throw error;
  }
}

/** The memory arbitrator cancels every query until it has seen that there is room again. */
export async function awaitRecovery(node: SqlNode): Promise<void> {
  await inSession(node.connect(), async (session) => {
    for (let tries = 0; tries < RECOVERY.tries; tries++) {
      if ((await rowsOrNone(session, MEMORY_IN_USE)).length > 0) return;
      await sleep(RECOVERY.pauseMs);
    }
  });
}

/** An older version may lack a variable. */
export async function setGlobals(node: SqlNode, ...assignments: readonly string[]): Promise<void> {
  await inSession(node.connect(), async (session) => {
    for (const assignment of assignments) await rowsOrNone(session, `SET GLOBAL ${assignment}`);
  });
}
