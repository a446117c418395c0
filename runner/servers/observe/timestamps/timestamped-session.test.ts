import { expect, test } from 'vitest';
import { ConnectionLost } from '../../../../cluster/shared/errors.ts';
import type { SessionSource } from '../../../../cluster/shared/session.ts';
import { runInMemory } from '../../../../testing/run-in-memory.ts';
import { ScriptedDatabase, type ScriptedResponse } from '../../../../testing/scripted-database.ts';
import { drain } from '../../../run/drain.ts';
import { TimestampedSession } from './timestamped-session.ts';
import { TransactionJournal } from './transaction-journal.ts';

const [START, COMMIT] = ['460000000000000001', '460000000000000003'];

function lastTxn(startTs: string, commitTs: string): ScriptedResponse {
  return [
    [
      `{"txn_scope":"global","start_ts":${startTs},"commit_ts":${commitTs},"txn_commit_mode":"1pc"}`,
    ],
  ];
}

async function infoAfterCommit(variable: ScriptedResponse) {
  const database = new ScriptedDatabase((sql) => (sql.includes('last_txn') ? variable : [[START]]));
  const plain = await database.during(database.context.source.connect());
  const session = new TimestampedSession(plain, new TransactionJournal(() => 0), 'tidb-0');
  for (const sql of ['BEGIN', 'COMMIT']) await database.during(session.execute(sql));
  return session.txnInfo;
}

test('a commit has its exact timestamps and its protocol', async () => {
  const info = await infoAfterCommit(lastTxn(START, COMMIT));
  expect(info).toEqual({ startTs: START, commitTs: COMMIT, protocol: '1pc' });
});

test.each([
  ['describes another transaction', lastTxn('460000000000000000', COMMIT)],
  [
    'shows a fallback',
    [
      [
        `{"start_ts":${START},"commit_ts":${COMMIT},"txn_commit_mode":"2pc","one_pc_fallback":true}`,
      ],
    ],
  ],
  ['has no commit', lastTxn(START, '0')],
  ['cannot be read', new ConnectionLost()],
])('COMMIT succeeds without a commit_ts if the variable %s', async (_, variable) => {
  expect(await infoAfterCommit(variable)).toEqual({ startTs: START });
});

test('the simulated cluster serves the variables that a real one is asked for', async () => {
  const journal = new TransactionJournal(() => 0);
  const asking = (source: SessionSource): SessionSource => ({
    nodeCount: source.nodeCount,
    connect: async (node) => new TimestampedSession(await source.connect(node), journal, undefined),
  });
  const settings = { runTimeUs: 2_000_000, nemeses: [] };
  const { ops, verdict } = await runInMemory(settings, drain, undefined, asking, 'monotonic');
  const commitsOf = (f: string) =>
    new Set(ops.filter((op) => op.f === f).map(({ txn }) => typeof txn?.commitTs));
  expect([verdict.verdict, ...commitsOf('inc'), ...commitsOf('read')]).toEqual([
    'valid',
    'string',
    'undefined',
  ]);
});
