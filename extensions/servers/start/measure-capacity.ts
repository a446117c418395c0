/** Measures an idle cluster with the ledger's own statements, on a table that the run replaces. */

import { performPosting } from '../../../cases/ledger/ledger-posting.ts';
import {
  createLedger,
  DROP_TABLE,
  insertAccounts,
  VERIFY,
} from '../../../cases/ledger/ledger-sql.ts';
import { PlainTransaction } from '../../../cases/shared/statements/plain-transaction.ts';
import { RecordedSession } from '../../../cases/shared/statements/recorded-session.ts';
import type { Session, SessionSource } from '../../../cluster/shared/session.ts';

const SESSIONS = 8;
const BATCH = 100;
/** For the inserts, and again for the transfers. */
const STEP_MS = 4000;
const VERIFICATIONS = 3;

/** Each figure is per second. */
export interface ClusterCapacity {
  readonly insertedRows: number;
  readonly verifiedRows: number;
  readonly transfers: number;
}

/** Rejects with database errors. */
export async function measureCapacity(source: SessionSource): Promise<ClusterCapacity> {
  const sessions = await Promise.all(Array.from({ length: SESSIONS }, (_, i) => source.connect(i)));
  const [first] = sessions as [Session];
  let group = 0n;
  let accounts = 0;
  let turn = 0;
  const nextAccount = (): number => 1 + (turn++ % accounts);
  try {
    await first.execute(DROP_TABLE);
    await first.execute(createLedger('nonclustered'));
    const batches = await throughput(sessions, async (session) => {
      const from = accounts + 1;
      accounts += BATCH;
      await session.execute(insertAccounts(from, from + BATCH, () => group++));
      return true;
    });
    const verifiedRows = accounts / (await fastestVerification(first));
    const transfers = await throughput(sessions, async (session) => {
      const sides = { a: nextAccount(), b: nextAccount(), cidA: null, cidB: null };
      const txn = new PlainTransaction(new RecordedSession(session, { nowUs: () => 0 }));
      const { outcome } = await performPosting(txn, {
        ...sides,
        group: String(group++),
        amount: 1,
      });
      return outcome === 'ok';
    });
    return { insertedRows: batches * BATCH, verifiedRows, transfers };
  } finally {
    for (const session of sessions) session.close();
  }
}

/** The successes per second of sessions that repeat an operation without a pause. */
export async function throughput<OfSession extends Session>(
  sessions: readonly OfSession[],
  operation: (session: OfSession) => Promise<boolean>,
): Promise<number> {
  const fromMs = performance.now();
  let successes = 0;
  const repeat = async (session: OfSession): Promise<void> => {
    while (performance.now() < fromMs + STEP_MS && (await operation(session))) successes++;
  };
  await Promise.all(sessions.map(repeat));
  return successes / secondsSince(fromMs);
}

/** In seconds. The first one also resolves the locks of the load. */
async function fastestVerification(session: Session): Promise<number> {
  const seconds: number[] = [];
  while (seconds.length < VERIFICATIONS) {
    const fromMs = performance.now();
    // Another alias gives another digest, so that the statement summary stays that of the run.
    await session.execute(VERIFY.replace('total', 'sample'));
    seconds.push(secondsSince(fromMs));
    // A write invalidates TiDB's coprocessor cache, as the transfers will.
    await session.execute(`UPDATE ledger_accounts SET scheme = '${seconds.length}' LIMIT 1`);
  }
  return Math.min(...seconds);
}

function secondsSince(fromMs: number): number {
  return (performance.now() - fromMs) / 1000;
}
