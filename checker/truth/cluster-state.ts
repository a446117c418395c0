/**
 * This folder compares the clients' history with the cluster's internal state, the *truth*, which
 * clients cannot see. This file checks the simulated cluster's own state at the end of a run.
 */
import type { InspectedRows } from '../../cluster/inspect/held-rows.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import { say, txn } from '../../rules/message.ts';
import { NO_TIME } from '../../rules/violation.ts';
import { type Check, defineCheck } from '../check.ts';
import { evidenceOfReplicas } from './replica-rows.ts';

export const ORDER_CHECK: Check<Truth> = defineCheck('truth.order', (collector, truth) => {
  const found = truth.misorder();
  if (found !== undefined) {
    const { startTs, askedUs, commitTs, issuedTs } = found;
    const message = [
      ...say`${txn(startTs)} committed at ${commitTs}, although PD had issued timestamp `,
      ...say`${issuedTs} before its COMMIT began`,
    ];
    collector.add(askedUs, () => ({
      message,
      evidence: {
        kind: 'cause',

        expected: `commit_ts above ${issuedTs}`,
        observed: `commit_ts ${commitTs}`,
        transactions: [
          { name: 'T1', role: 'committed at a timestamp from the past', startTs, commitTs },
        ],
      },
    }));
  }
  return truth.commitsOrdered();
});

/** For a cluster at rest. Entries that a replica has not applied yet are left out. */
export const REPLICA_CHECK: Check<Truth> = defineCheck('truth.replicas', (collector, truth) => {
  let compared = 0;
  for (const { name, columns } of truth.tables()) {
    for (const { id, replicas } of truth.held(name)) {
      const [latest, ...others] = replicas;
      for (const other of others) {
        compared++;
        const { completeTs, store } = other;
        const expected = digestOf(latest, columns, completeTs);
        if (digestOf(other, columns, completeTs) === expected) continue;
        const message = say`${{ node: store }} and ${{ node: latest.store }} have different rows of ${name} in region ${id}`;
        const replicas = { region: id, latest, other, columns, readTs: completeTs };
        collector.add(NO_TIME, () => ({ message, evidence: evidenceOfReplicas(replicas) }));
        return compared;
      }
    }
  }
  return compared;
});

interface Statements {
  readonly truth: Truth;
  /** Statements that used memory; only those can have started workers. */
  readonly statements: number;
}

export const AT_REST_CHECK: Check<Statements> = defineCheck(
  'truth.at-rest',
  (collector, { truth, statements }) => {
    const found = truth.stranded();
    if (found !== undefined) {
      const { workers, node } = found;
      collector.add(NO_TIME, () => ({
        message: say`${{ count: workers, unit: 'worker' }} of ${{ node }} are still running after all statements ended`,
        evidence: {
          kind: 'symptom',

          expected: 'no coprocessor worker without a running statement',
          observed: `${workers} coprocessor workers`,
          nodes: [node],
        },
      }));
    }
    return statements;
  },
);

function digestOf(held: InspectedRows, names: readonly string[], readTs: number): string {
  let rows = 0;
  let sum = 0;
  held.each(names, readTs, (columns, row) => {
    let hash = 0;
    for (const column of columns) {
      for (const char of `${column.get(row)};`) {
        hash = (Math.imul(hash, 31) + (char.codePointAt(0) as number)) | 0;
      }
    }
    rows++;
    sum = (sum + Math.imul(hash ^ (hash >>> 15), 0x9e3779b1)) | 0;
  });
  return `${rows} ${sum}`;
}
