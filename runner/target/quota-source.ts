import { setQuota } from '../../cases/ledger/session-quota.ts';
import type { SessionSource } from '../../cluster/shared/session.ts';

/** Applies `--mem-quota` to every session, so that the server's global setting stays as it is. */
export function withMemoryQuota(
  source: Required<Omit<SessionSource, 'memoryQuota'>>,
  memoryQuota: number,
): SessionSource {
  return {
    nodeCount: source.nodeCount,
    dialect: source.dialect,
    room: source.room,
    memoryQuota,
    beginWith: (sql) => source.beginWith(sql),
    async connect(node) {
      const session = await source.connect(node);
      try {
        await setQuota(session, memoryQuota);
      } catch (error) {
        session.close();
        throw error;
      }
      return session;
    },
  };
}
