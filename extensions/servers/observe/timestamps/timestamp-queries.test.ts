import { expect, test } from 'vitest';
import { RecordedSession } from '../../../../cases/shared/statements/recorded-session.ts';
import { ConnectionLost } from '../../../../cluster/shared/errors.ts';
import type { SessionSource } from '../../../../cluster/shared/session.ts';
import { drain } from '../../../../runner/run/drain.ts';
import { runInMemory } from '../../../../testing/runs/run-in-memory.ts';
import {
  ScriptedDatabase,
  type ScriptedResponse,
} from '../../../../testing/runs/scripted-database.ts';
import { TimestampQueries } from './timestamp-queries.ts';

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
  const session = await database.during(database.context.source.connect());
  session.listeners.push(new TimestampQueries(session));
  for (const sql of ['BEGIN', 'COMMIT']) await database.during(session.execute(sql));
  return session.txnInfo;
}

test('a commit has its exact timestamps and its protocol', async () => {
  const info = await infoAfterCommit(lastTxn(START, COMMIT));
  expect(info).toEqual({ startTs: START, commitTs: COMMIT, protocol: '1pc' });
});

test('after a fallback to two-phase commit, the commit_ts is an upper bound', async () => {
  const json = `{"start_ts":${START},"commit_ts":${COMMIT},"txn_commit_mode":"2pc","one_pc_fallback":true}`;
  expect(await infoAfterCommit([[json]])).toEqual({
    startTs: START,
    maxCommitTs: COMMIT,
    protocol: '2pc',
  });
});

test.each([
  ['SELECT * FROM t', START, { startTs: START }],
  ['SELECT * FROM t WHERE id = 1', '18446744073709551615', undefined],
  ['DELETE FROM t', START, { startTs: START, commitTs: COMMIT, protocol: '1pc' }],
])('under autocommit, %s has the timestamps that TiDB reports', async (statement, ts, info) => {
  const database = new ScriptedDatabase((sql) =>
    sql.includes('last_txn') ? lastTxn(START, COMMIT) : [[`{"start_ts":${ts},"for_update_ts":0}`]],
  );
  const session = await database.during(database.context.source.connect());
  session.listeners.push(new TimestampQueries(session));
  session.beginAutocommit();
  await database.during(session.execute(statement));
  expect(session.txnInfo).toEqual(info);
});

test.each([
  ['describes another transaction', lastTxn('460000000000000000', COMMIT)],
  ['has no commit', lastTxn(START, '0')],
  ['cannot be read', new ConnectionLost()],
])('COMMIT succeeds without a commit_ts if the variable %s', async (_, variable) => {
  expect(await infoAfterCommit(variable)).toEqual({ startTs: START });
});

test('the simulated cluster serves the variables that a real one is asked for', async () => {
  const asking = (source: SessionSource): SessionSource => ({
    nodeCount: source.nodeCount,
    async connect(node) {
      const plain = await source.connect(node);
      const withoutState = {
        id: plain.id,
        execute: plain.execute.bind(plain),
        close: () => plain.close(),
      };
      const session = new RecordedSession(withoutState, { nowUs: () => 0 });
      session.listeners.push(new TimestampQueries(session));
      return session;
    },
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
