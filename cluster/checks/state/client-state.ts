import { say, txn } from '../../../rules/message.ts';
import type { Audit } from './audited-cluster.ts';

/** Audits the transaction clients of the TiDB nodes for remains of finished transactions. */
export function auditClients({ cluster, log }: Audit): void {
  for (const { parts, sessions } of cluster.tidb.instances.values()) {
    const { alive, name } = parts.process;
    if (!alive) continue;
    log.examined['state.transactions']++;
    const { running, renewed } = parts.storage.transactions;
    for (const { startTs, primary } of renewed) {
      log.examined['state.transactions.heartbeats']++;
      if (running.has(startTs)) continue;
      const message = say`${{ node: name }} still renews the lock TTL of ${txn(startTs)}, which has ended`;
      log.report('state.transactions.heartbeats', message, {
        expected: 'heartbeats stop when the transaction ends, so that its locks can expire',
        observed: 'its heartbeats are still scheduled',
        nodes: [name],
        keys: [primary],
        transactions: [{ startTs, role: 'has ended' }],
      });
    }
    const [startTs] = running;
    if (sessions.size > 0) continue;
    log.examined['state.transactions.running']++;
    if (startTs === undefined) continue;
    const leaked = say`${{ node: name }} has no session, but still reports ${txn(startTs)} as running`;
    log.report('state.transactions.running', say`${leaked}, which holds back the GC safe point`, {
      expected: 'every transaction ends with its session',
      observed: 'the transaction was neither committed nor rolled back',
      nodes: [name],
      transactions: [{ startTs, role: 'outlived its session' }],
    });
  }
}
