import { setQuota } from '../../cases/ledger/session-quota.ts';
import type { SessionSource } from '../../cluster/shared/session.ts';
import type { VerificationWatch } from './ledger/verification-watch.ts';
import type { RealWorld } from './real-world.ts';

/**
 * The sessions of a case. On TiDB they are observed for the quota contract. Each gets
 * `--mem-quota`, so that the server's global setting stays as it is.
 */
export function sessionsOfCase(
  { source, contract, version }: RealWorld,
  memoryQuota: number | undefined,
  verification: VerificationWatch | undefined,
): SessionSource {
  return {
    nodeCount: source.nodeCount,
    dialect: source.dialect,
    hasEmbeddedStore: version.hasEmbeddedStore,
    room: source.room,
    ...(memoryQuota && { memoryQuota }),
    beginWith: (sql) => source.beginWith(sql),
    async connect(node = 0) {
      const session = await (contract ?? source).connect(node);
      try {
        if (memoryQuota) await setQuota(session, memoryQuota);
      } catch (error) {
        session.close();
        throw error;
      }
      return verification?.watching(session, node) ?? session;
    },
  };
}
