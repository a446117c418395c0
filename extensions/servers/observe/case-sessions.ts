import { setQuota } from '../../../cases/shared/pressure/session-quota.ts';
import type { RecordedSource } from '../../../cases/shared/statements/recorded-session.ts';
import { connectTo, judgedSession } from '../connect/sql-node.ts';
import { nameOf } from '../start/addressed-servers.ts';
import type { RealWorld } from './real-world.ts';
import { TimestampQueries } from './timestamps/timestamp-queries.ts';
import type { TransactionJournal } from './timestamps/transaction-journal.ts';

/**
 * The sessions of a case. On TiDB they are observed for the quota contract. Each gets
 * `--mem-quota`, so that the server's global setting stays as it is.
 */
export function sessionsOfCase(
  world: RealWorld,
  memoryQuota: number | undefined,
  journal: TransactionJournal,
): RecordedSource {
  const { source, contract, version } = world;
  return {
    nodeCount: source.nodeCount,
    dialect: source.dialect,
    hasEmbeddedStore: version.hasEmbeddedStore,
    room: source.room,
    ...(memoryQuota && { memoryQuota }),
    beginWith: (sql) => source.beginWith(sql),
    async connect(node = 0) {
      const server = world.sqlNode(node);
      const session = contract
        ? await contract.connect(node)
        : judgedSession(server, await connectTo(server));
      try {
        if (memoryQuota) await setQuota(session, memoryQuota);
      } catch (error) {
        session.close();
        throw error;
      }
      if (source.dialect !== 'tidb') return session;
      const address = world.servers.address.servers[node % source.nodeCount];
      session.address = address && nameOf(address);
      // The judge quotes the journal.
      session.listeners.unshift(journal);
      session.listeners.push(new TimestampQueries(session));
      return session;
    },
  };
}
