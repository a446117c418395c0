import { performance } from 'node:perf_hooks';
import { median } from 'simple-statistics';
import { createLedger, READ_FROM_TIKV, VERIFY } from '../../cases/ledger/ledger-sql.ts';
import type { PrimaryKey } from '../../cases/shared/workload-table.ts';
import { createCluster } from '../../cluster/cluster.ts';
import type { Column } from '../../cluster/shared/columns/column.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { LoadableCluster } from '../../cluster/surface.ts';
import { drain } from '../../runner/run/drain.ts';
import {
  type EngineResult,
  ownCoreSeconds,
  ownPeakMib,
  PEER_COLUMNS,
  secondsSince,
  timed,
} from './engine.ts';
import { kernelTotal, type LedgerRows, ledgerRows } from './ledger-rows.ts';

/** Virtual time between two polls for a result, and for the initial elections. */
const STEP_US = 100_000;
const ELECTION_US = 30_000_000;
const MIB = 2 ** 20;

/** A memory quota large enough for the query not to spill. */
const QUOTA = '64 << 30';

/**
 * The query on a full-scale cluster with three stores and three replicas, including MVCC visibility
 * checks and memory tracking. Stores do not cache groups of a table clustered by a string, so each
 * run computes them from scratch, as the peers do.
 */
export async function wavetank(rows: number): Promise<EngineResult> {
  const { cluster, session } = await emptyLedger('default');
  const loadSeconds = await load(cluster, ledgerRows(rows));
  const virtualUs: number[] = [];
  const timings = await timed(async () => {
    const beganUs = cluster.nowUs();
    const total = await totalOf(cluster, session);
    virtualUs.push(cluster.nowUs() - beganUs);
    return total;
  });
  const more = {
    'wavetank: memory charged, MiB': cluster.memory().peakTracked / MIB,
    'wavetank: virtual s of the query': (virtualUs.at(-1) as number) / 1e6,
  };
  cluster.stop();
  return { ...timings, loadSeconds, peakMib: ownPeakMib(), more };
}

/** Number of times that the table grows by 1 %. */
const GROWTHS = 5;
const ROWS_PER_INSERT = 1000;
/** Virtual time for the INSERTs' background commits to finish. */
const COMMITS_US = 1_000_000;

/**
 * The query on a nonclustered table that grows to `rows` rows: measured once at first, and again
 * after each 1 % of new rows. Stores cache their groups here, so it is not compared with peers.
 */
export async function growing(rows: number): Promise<Readonly<Record<string, number>>> {
  const { cluster, session } = await emptyLedger('nonclustered');
  const ledger = ledgerRows(rows, 'time');
  const step = Math.floor(ledger.length / 100);
  let length = ledger.length - GROWTHS * step;
  await load(cluster, { ...ledger, length });
  const runs: { s: number; 'core seconds': number }[] = [];
  for (let end = length; end <= ledger.length; end += step) {
    for (; length < end; length = Math.min(end, length + ROWS_PER_INSERT)) {
      const count = Math.min(ROWS_PER_INSERT, end - length);
      await during(cluster, session.execute(insertOf(ledger, length, count)));
    }
    await cluster.advanceTo(cluster.nowUs() + COMMITS_US);
    const [startMs, used] = [performance.now(), ownCoreSeconds()];
    const total = await totalOf(cluster, session);
    runs.push({ s: secondsSince(startMs), 'core seconds': ownCoreSeconds() - used });
    const expected = String(kernelTotal({ ...ledger, length }));
    if (total !== expected) throw new Error(`wavetank returned ${total}, expected ${expected}`);
  }
  cluster.stop();
  const figures: Record<string, number> = {};
  for (const unit of ['s', 'core seconds'] as const) {
    const [first, ...later] = runs.map((run) => run[unit]);
    figures[`wavetank, nonclustered: first run, ${unit}`] = first as number;
    figures[`wavetank, nonclustered: after 1 % new rows, ${unit}`] = median(later);
  }
  return figures;
}

function insertOf(ledger: LedgerRows, from: number, count: number): string {
  const { account, group, causality, amount, balance } = ledger;
  const rows = Array.from(account.subarray(from, from + count), (number, i) => {
    const values = [group, causality, amount, balance].map((column) => column[from + i]);
    return `('acc${number + 1}', ${values})`;
  });
  return `INSERT INTO ledger_accounts (${PEER_COLUMNS}) VALUES ${rows}`;
}

async function emptyLedger(primaryKey: PrimaryKey) {
  const cluster = createCluster({
    seed: '1',
    tidb: 1,
    tikv: 3,
    pd: 1,
    profile: 'v8.5.0',
    scaleDenominator: 1,
    bugs: [],
    drain,
  });
  await cluster.advanceTo(ELECTION_US);
  const session = await during(cluster, cluster.source.connect());
  const run = (sql: string) => during(cluster, session.execute(sql));
  await run(createLedger(primaryKey));
  await run(`SET tidb_mem_quota_query = ${QUOTA}`);
  await run(READ_FROM_TIKV);
  return { cluster, session };
}

async function totalOf(cluster: LoadableCluster, session: Session): Promise<string> {
  const { rows } = await during(cluster, session.execute(VERIFY));
  const total = rows[0]?.[0];
  if (typeof total !== 'object' || total?.kind !== 'decimal') return String(total);
  return String(total.unscaled);
}

async function load(cluster: LoadableCluster, ledger: LedgerRows): Promise<number> {
  const startMs = performance.now();
  const columns = cluster.importer.columnsOf('test', 'ledger_accounts');
  const [causality, group, amount, balance, , , , account] = columns;
  fillNumbers(causality, ledger.causality, ledger.length);
  fillNumbers(amount, ledger.amount, ledger.length);
  fillNumbers(balance, ledger.balance, ledger.length);
  fillGroups(group, ledger);
  fillAccounts(account, ledger);
  for (const column of columns) column.length = ledger.length;
  const { length } = ledger;
  await during(cluster, cluster.importer.load('test', 'ledger_accounts', { columns, length }));
  return secondsSince(startMs);
}

function fillNumbers(column: Column | undefined, values: Float64Array, rows: number): void {
  if (column?.kind !== 'int') throw new Error('not a column of integers');
  column.floats = values.subarray(0, rows);
  column.allNull = false;
}

function fillGroups(column: Column | undefined, { group, length }: LedgerRows): void {
  if (column?.kind !== 'int') throw new Error('not a column of integers');
  column.widen();
  column.bigs = group.subarray(0, length);
  column.nulls = new Uint8Array(length);
}

function fillAccounts(column: Column | undefined, ledger: LedgerRows): void {
  if (column?.kind !== 'string') throw new Error('not a column of strings');
  const codes = Int32Array.from({ length: ledger.accounts }, (_, account) =>
    column.dictionary.code(`acc${account + 1}`),
  );
  column.codes = ledger.account
    .subarray(0, ledger.length)
    .map((account) => codes[account] as number);
  column.allNull = false;
}

/** Advances virtual time until a promise settles. */
async function during<T>(cluster: LoadableCluster, work: Promise<T>): Promise<T> {
  const box: { settled: boolean } = { settled: false };
  const settle = (): void => {
    box.settled = true;
  };
  work.then(settle, settle);
  while (!box.settled) await cluster.advanceTo(cluster.nowUs() + STEP_US);
  return work;
}
