import { expect, test } from 'vitest';
import { SECOND_US } from '../../../../base/time-units.ts';
import { REGISTER } from '../../../../cases/register.ts';
import type { CaseContext } from '../../../../cases/shared/case.ts';
import { AimedReader, type ReadAim } from '../../../../cases/shared/reads/aimed-reader.ts';
import type { ReadTable } from '../../../../cases/shared/reads/index.ts';
import { RecordedSession } from '../../../../cases/shared/statements/recorded-session.ts';
import { keysOf, readTableOf } from '../../../../cases/shared/transactions/case-keys.ts';
import { TRANSACTION_DEFAULTS } from '../../../../cases/shared/transactions/workload.ts';
import { FaultPeriods } from '../../../../checker/causes/fault-periods.ts';
import type { Op } from '../../../../checker/history.ts';
import type { SentTransaction } from '../../../../checker/statements/record.ts';
import { type CaseKeys, TimestampChecker } from '../../../../checker/timestamps/of-run.ts';
import type { QueryResult } from '../../../../cluster/shared/session.ts';
import { Rng } from '../../../../cluster/sim/rng.ts';
import { TimestampQueries } from '../timestamps/timestamp-queries.ts';
import { Situations } from './situations.ts';

const KEYS = keysOf(REGISTER, TRANSACTION_DEFAULTS) as CaseKeys;
const READ_TS = 100 * 2 ** 18;
const WRITE = { f: 'write', process: 0, outcome: 'ok', invokedAtUs: 0 } as const;

/** A cluster in which one transaction of tidb-0 writes the row (7, 3), in region 70. */
class MockCluster {
  timeUs = SECOND_US;
  readonly nowUs = (): number => this.timeUs;
  readonly nodes = ['tidb-0', 'tidb-1'];
  readonly zones: (string | undefined)[] = [];
  changed: number[] = [];
  readonly periods = new FaultPeriods({
    nowUs: this.nowUs,
    nodes: () => [{ name: 'tikv-2', kind: 'tikv' }],
  });
  readonly table = readTableOf(REGISTER, KEYS, TRANSACTION_DEFAULTS) as ReadTable;
  readonly situations: Situations = new Situations(this, this.table);
  readonly writer: SentTransaction = { node: 'tidb-0', info: { startTs: '5' }, statements: [] };
  private readonly checker = new TimestampChecker(KEYS);
  private readonly ctx = {
    source: { connect: async (node: number) => this.session(node) },
    history: { record: (op: Omit<Op, 'index'>) => this.checker.observe({ index: 1, ...op }) },
    nowUs: this.nowUs,
    sleepUs: async () => {},
    rng: (label: string) => new Rng('1', label),
  };
  readonly reader = new AimedReader(this.ctx as unknown as CaseContext, this.table, ['leader']);
  hasRow: (store: string | undefined) => boolean = () => false;

  constructor() {
    this.table.note({ id: 7n }, this.writer);
    this.table.note({ id: 40n }, { ...this.writer, info: { startTs: '6' } });
  }

  changedSince = (): number[] => this.changed;
  regionOf = async ({ id }: { id?: bigint | string }): Promise<number> => 10 * Number(id);

  async pin(node: number, store: string | undefined): Promise<boolean> {
    this.zones[node] = store;
    return true;
  }

  commit(commitTs: number): void {
    const endedAtUs = ++this.timeUs;
    Object.assign(this.writer, { operation: WRITE, endedAtUs });
    const txn = { startTs: 5, commitTs };
    this.ctx.history.record({ ...WRITE, value: [7, 3], completedAtUs: endedAtUs, txn });
  }

  /** Repeats the read, and resolves to the violation. */
  async afterwards(): Promise<string | undefined> {
    this.timeUs += 60 * SECOND_US;
    await this.reader.repeat(0);
    this.reader.countUntil();
    this.checker.replay.completeUntil(Infinity);
    return this.checker.conclude()[0]?.cause;
  }

  private session(node: number): RecordedSession {
    let store: string | undefined;
    const rowsOf = (sql: string): QueryResult['rows'] => {
      if (sql.includes('closest-replicas')) store = this.zones[node];
      if (sql.includes('@@')) return [[sql.includes('info') ? `"start_ts":${READ_TS}` : READ_TS]];
      return sql.startsWith('SELECT') && this.hasRow(store) ? [[7, 3]] : [];
    };
    const execute = async (sql: string): Promise<QueryResult> => ({
      columns: [],
      rows: rowsOf(sql),
      affectedRows: 0,
      lastInsertId: 0,
      warnings: 0,
    });
    const session = new RecordedSession({ id: 1, execute, close() {} }, this);
    session.listeners.push(new TimestampQueries(session));
    return session;
  }
}

test('without a fault, nothing is read', async () => {
  const { situations } = new MockCluster();
  expect(situations.heldCommit() ?? situations.expiringLock()).toBeUndefined();
  expect((await situations.regionChange()) ?? (await situations.laggingReplica())).toBeUndefined();
});

test.each([
  ['accepts a commit above it', READ_TS + 1, false, /^$/],
  ['notices a commit below it', READ_TS - 1, true, /missed the write of write/],
  ['notices by its repetition a commit that is stored too low', READ_TS + 1, true, /saw the write/],
])('a read during a held commit %s', async (_, commitTs, isVisible, cause) => {
  const cluster = new MockCluster();
  cluster.situations.fired('txn.commit.delay', 'tidb-0', '5');
  const aim = cluster.situations.heldCommit() as ReadAim;
  expect(aim).toMatchObject({ rows: [{ id: 7n }], node: 1 });
  await cluster.reader.read(aim);
  cluster.commit(commitTs);
  cluster.hasRow = () => isVisible;
  expect(await cluster.afterwards()).toMatch(cause);
  expect(cluster.reader.counts.get('held commit')).toEqual({ answered: 1, met: 1, repeated: 1 });
});

test('a read that is sent after the commit has not met it', async () => {
  const cluster = new MockCluster();
  cluster.situations.fired('txn.lock.delay', 'tidb-0', '5');
  const aim = cluster.situations.expiringLock() as ReadAim;
  cluster.commit(READ_TS + 1);
  await cluster.reader.read(aim);
  await cluster.afterwards();
  expect(cluster.reader.counts.get('expiring lock')?.met).toBe(0);
});

test('a partitioned store is asked for the latest commits, until it has caught up', async () => {
  const cluster = new MockCluster();
  const heal = cluster.periods.begin({
    fault: 'partition',
    hit: 'tikv-2',
    parameters: {},
    isMild: false,
  });
  cluster.commit(6);
  cluster.hasRow = (store) => store !== 'tikv-2';
  await cluster.reader.read((await cluster.situations.laggingReplica()) as ReadAim);
  heal();
  expect(await cluster.afterwards()).toContain('missed the write');
  expect(await cluster.situations.laggingReplica()).toBeUndefined();
  expect(cluster.zones).not.toContain('tikv-2');
});

test('after a region has changed, only its rows are read', async () => {
  const cluster = new MockCluster();
  cluster.changed = [70];
  expect((await cluster.situations.regionChange())?.rows).toEqual([{ id: 7n }]);
});
