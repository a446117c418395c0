import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { symptom } from '../../../checker/evidence-parts.ts';
import { createCluster } from '../../../cluster/cluster.ts';
import { drain } from '../../run/drain.ts';
import { followWait } from './follow-wait.ts';
import { Recorder } from './recorder.ts';

const UPDATE = (id: number): string => `UPDATE t SET v = 1 WHERE id = ${id}`;

/** A cluster with a table of two rows, whose traffic is recorded. */
async function started() {
  const shape = { tidb: 1, tikv: 3, pd: 3, profile: 'v8.5.0', scaleDenominator: 64 } as const;
  const cluster = createCluster({ ...shape, seed: '1', bugs: [], drain });
  const recorder = new Recorder(symptom('', ''), 0);
  cluster.watchTraffic(recorder);
  /** Sends statements on a new connection, lets time pass, and returns the connection's id. */
  const send = async (seconds: number, ...statements: string[]): Promise<number> => {
    const connecting = cluster.source.connect();
    const sendAll = async (): Promise<void> => {
      for (const sql of statements) await (await connecting).execute(sql);
    };
    sendAll().catch(() => {});
    await cluster.advanceTo(cluster.nowUs() + seconds * SECOND_US);
    return (await connecting).id;
  };
  await send(
    30,
    'CREATE TABLE t (id INT PRIMARY KEY, v INT)',
    'INSERT INTO t VALUES (1, 0), (2, 0)',
  );
  const kill = (...names: string[]): void => {
    for (const { id, name } of cluster.nodes()) if (names.includes(name)) cluster.kill(id);
  };
  /** Follows the wait of a client that has sent these statements. */
  const follow = async (seconds: number, ...statements: string[]) => {
    const sinceUs = cluster.nowUs();
    const connection = await send(seconds, ...statements);
    const times = { invokedAtUs: sinceUs, completedAtUs: cluster.nowUs() };
    const op = {
      index: 0,
      process: 0,
      f: 'write',
      outcome: 'info',
      value: null,
      ...times,
    } as const;
    recorder.completed(op, { client: 0, connection });
    return followWait({ waiter: 'client 0', waitsFor: '', sinceUs }, 0, { recorder, cluster });
  };
  return { send, kill, follow };
}

test('a wait for a lock is followed through its holder to an idle transaction', async () => {
  const { send, follow } = await started();
  await send(1, 'BEGIN PESSIMISTIC', UPDATE(2));
  await send(1, 'BEGIN PESSIMISTIC', UPDATE(1), UPDATE(2));
  const { sentence, evidence } = (await follow(5.5, 'BEGIN PESSIMISTIC', UPDATE(1))) ?? {};
  expect(sentence).toMatch(
    /^client 0 is blocked: the lock of transaction T2 on t\(2\) is not released; its transaction is still running/,
  );
  expect(evidence).toMatchObject({ component: 'transaction', keys: ['t(1)', 't(2)'] });
  expect(evidence?.wait?.map(({ waiter, waitsFor, on }) => [waiter, waitsFor, on])).toEqual([
    ['client 0', `the result of ${UPDATE(1)}`, 'tidb-0'],
    ['tidb-0', 'the lock on t(1)', 'T1'],
    ['T1', `the result of ${UPDATE(2)}`, 'tidb-0'],
    ['tidb-0', 'the lock on t(2)', 'T2'],
  ]);
});

test('a wait for a region without a quorum ends in Raft', async () => {
  const { kill, follow } = await started();
  kill('tikv-0', 'tikv-1');
  const { sentence, evidence } = (await follow(25, UPDATE(1))) ?? {};
  expect(sentence).toMatch(/^client 0 is blocked: region \d+ has no leader, and tidb-0 has /);
  expect(evidence).toMatchObject({ kind: 'symptom', component: 'raft' });
});

test('a wait for a timestamp without a quorum ends in PD', async () => {
  const { kill, follow } = await started();
  kill('pd-0', 'pd-1');
  const { sentence, evidence } = (await follow(10, 'BEGIN', UPDATE(1))) ?? {};
  expect(sentence).toMatch(/^client 0 is blocked: PD has no leader, and tidb-0 has /);
  expect(evidence).toMatchObject({ kind: 'symptom', component: 'pd' });
});

test('a statement that sends no request waits in its own node', async () => {
  const { follow } = await started();
  const { sentence, evidence } = (await follow(10, 'SELECT SLEEP(100)')) ?? {};
  expect(sentence).toContain('tidb-0 has neither responded nor sent a request for it');
  expect(evidence).toMatchObject({ component: 'sql', nodes: ['tidb-0'] });
});
