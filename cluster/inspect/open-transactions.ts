import type { OpenTransaction } from '../checks/events/safe-point-rules.ts';
import type { TidbShared } from '../tidb/index.ts';

/** The transactions of the live sessions, except stale reads, which GC does not wait for. */
export function openTransactionsOf({ instances }: TidbShared): OpenTransaction[] {
  const open: OpenTransaction[] = [];
  for (const { parts, sessions } of instances.values()) {
    if (!parts.process.alive) continue;
    for (const { txn } of sessions.values()) {
      const { current } = txn;
      if (current === undefined || current.isCommitting || current.replicaRead === 'stale')
        continue;
      open.push({ node: parts.process.name, startTs: current.startTs });
    }
  }
  return open;
}
