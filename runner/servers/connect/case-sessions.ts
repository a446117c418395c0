import { setQuota } from '../../../cases/pressure/session-quota.ts';
import type { SessionSource } from '../../../cluster/shared/session.ts';
import { TimestampedSession } from '../observe/timestamps/timestamped-session.ts';
import type { TransactionJournal } from '../observe/timestamps/transaction-journal.ts';
import type { RealWorld } from '../real-world.ts';
import { nameOf } from '../start/addressed-servers.ts';
import { ReportingSession } from './reporting-session.ts';

/**
 * The sessions of a case. On TiDB they are observed for the quota contract. Each gets
 * `--mem-quota`, so that the server's global setting stays as it is.
 */
export function sessionsOfCase(
  world: RealWorld,
  memoryQuota: number | undefined,
  journal: TransactionJournal,
): SessionSource {
  const { source, contract, version } = world;
  return {
    nodeCount: source.nodeCount,
    dialect: source.dialect,
    hasEmbeddedStore: version.hasEmbeddedStore,
    room: source.room,
    ...(memoryQuota && { memoryQuota }),
    beginWith: (sql) => source.beginWith(sql),
    async connect(node = 0) {
      const session = await (contract?.connect(node) ?? ReportingSession.open(world.sqlNode(node)));
      try {
        if (memoryQuota) await setQuota(session, memoryQuota);
      } catch (error) {
        session.close();
        throw error;
      }
      if (source.dialect !== 'tidb') return session;
      const address = world.servers.address.servers[node % source.nodeCount];
      const name = world.sqlNode(node).name ?? (address && nameOf(address));
      return new TimestampedSession(session, journal, name);
    },
  };
}
