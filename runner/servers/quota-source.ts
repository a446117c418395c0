import { setQuota } from '../../cases/pressure/session-quota.ts';
import type { SessionSource } from '../../cluster/shared/session.ts';
import type { RealWorld } from './real-world.ts';
import { ReportingSession } from './reporting-session.ts';
import { TimestampedSession } from './timestamps/timestamped-session.ts';

/**
 * The sessions of a case. On TiDB they are observed for the quota contract. Each gets
 * `--mem-quota`, so that the server's global setting stays as it is.
 */
export function sessionsOfCase(world: RealWorld, memoryQuota: number | undefined): SessionSource {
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
      return source.dialect === 'tidb' ? new TimestampedSession(session) : session;
    },
  };
}
