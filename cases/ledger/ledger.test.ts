import { describe, expect, it } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { NO_RESPONSE } from '../../checker/errors/symptoms.ts';
import type { LoadValue, ProgressValue } from '../../checker/ledger/ledger-ops.ts';
import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import {
  ScriptedDatabase,
  type ScriptedResponse,
  type Seen,
} from '../../testing/runs/scripted-database.ts';
import {
  formatMemoryMix,
  LEDGER_DEFAULTS,
  LEDGER_PRESETS,
  type LedgerOptions,
  type MemoryMix,
  parseMemoryMix,
} from '../index.ts';
import { Deadline } from '../shared/client/deadline.ts';
import { resultDigest } from './compare-results.ts';
import { LedgerCase } from './ledger-case.ts';
import { VERIFY } from './ledger-sql.ts';
import { READ_QUERIES, sampleKind, WHOLE_TABLE } from './memory-mix.ts';

const SMALL: LedgerOptions = { ...LEDGER_DEFAULTS, accounts: 250, concurrency: 3 };

/** A server on which every account has one row and every sum is 0. */
function healthyServer(sql: string): ScriptedResponse {
  if (sql.includes('sum(balance)')) return [[{ kind: 'decimal', unscaled: 0n, scale: 0 }]];
  if (sql.includes('FOR UPDATE')) return [[0, 0]];
  if (sql.includes('posting_group_id, causality_id')) return [['acc1', '77', 0, 0, 0]];
  return [];
}

type Responder = (sql: string, seen: Seen) => ScriptedResponse;

/** Runs the whole case for `seconds` of virtual time. */
async function runLedger(options: LedgerOptions, answer: Responder = healthyServer, seconds = 20) {
  const database = new ScriptedDatabase(answer);
  const { context } = database;
  const ledger = new LedgerCase(options, context.rng);
  await database.during(ledger.setup(context));
  const setupSeen = database.seen.length;
  await database.during(
    ledger.run(context, new Deadline(context, context.nowUs() + seconds * SECOND_US)),
  );
  await database.during(ledger.finish(context));
  return { ops: database.ops, seen: database.seen, setup: database.seen.slice(0, setupSeen) };
}

describe('the ledger setup', () => {
  it('creates the table as tipocket does, loads batches of 100, and verifies once', async () => {
    const { setup, ops } = await runLedger(SMALL, healthyServer, 1);
    const [mode, drop, create, ...inserts] = setup.map(({ sql }) => sql);
    expect(mode).toBe("set @@global.tidb_txn_mode = 'pessimistic';");
    expect(drop).toBe('DROP TABLE IF EXISTS ledger_accounts');
    expect(create).toMatch(
      /^\nCREATE TABLE IF NOT EXISTS .*\);\nTRUNCATE TABLE ledger_accounts;\n$/s,
    );
    const first = inserts[0] ?? '';
    const columns = '(posting_group_id, amount,account_id, causality_id, balance)';
    expect(first).toContain(`INSERT INTO ledger_accounts ${columns} VALUES (`);
    expect(first).toMatch(/VALUES \(\d+, 0, "acc1", 0, 0\),\(\d+, 0, "acc2", 0, 0\),/);
    const loads = ops.filter(({ f }) => f === 'load').map(({ value }) => value as LoadValue);
    expect(loads.map(({ from, until }) => [from, until])).toEqual([
      [1, 101],
      [101, 201],
      [201, 251],
    ]);
    expect(ops[3]).toMatchObject({ f: 'verify', outcome: 'ok', value: { total: '0' }, process: 3 });
  });

  it('retries a batch with the same rows and treats a duplicate entry as success', async () => {
    const errors = [new ConnectionLost(), new SqlError(9005, 'x'), new SqlError(1062, 'Duplicate')];
    const { setup } = await runLedger(SMALL, (sql) =>
      sql.includes('"acc1", 0, 0') ? (errors.shift() ?? []) : healthyServer(sql),
    );
    const tries = setup.filter(({ sql }) => sql.includes('"acc1", 0, 0'));
    expect(tries).toHaveLength(3);
    expect(new Set(tries.map(({ sql }) => sql)).size).toBe(1);
  });

  it('gives up when a statement keeps failing', async () => {
    const answer = (sql: string) =>
      sql.startsWith('DROP') ? new SqlError(9001, 'PD') : healthyServer(sql);
    await expect(runLedger(SMALL, answer)).rejects.toThrow('gave up after 200 attempts: 9001 PD');
  });
});

describe('the ledger clients', () => {
  it('run transfers at the configured rate, spread evenly over the workers', async () => {
    const { ops } = await runLedger({ ...SMALL, transfersPerSecond: 6 }, healthyServer, 20);
    const posts = ops.filter(({ f }) => f === 'transfer');
    expect(posts.length).toBeGreaterThanOrEqual(117);
    expect(posts.length).toBeLessThanOrEqual(123 + 3);
    for (const worker of [0, 1, 2]) {
      const own = posts.filter(({ process }) => process === worker);
      expect(Math.abs(own.length - posts.length / 3)).toBeLessThanOrEqual(2);
    }
  });

  it('start in groups at full scale, at the same overall rate', async () => {
    const { ops } = await runLedger({ ...LEDGER_PRESETS.oom(1), accounts: 5000 }, healthyServer, 5);
    const posts = ops.filter(({ f }) => f === 'transfer').slice(0, -200);
    expect(posts.length / 5 / 226).toBeCloseTo(1, 1);
    // Those that share an account start a few milliseconds apart.
    const unshared = posts.filter(({ process }) => process % 32 >= 3);
    expect(new Set(unshared.map(({ invokedAtUs }) => invokedAtUs)).size).toBeLessThan(
      posts.length / 12,
    );
  });

  it('generate the same transfers even if those of other clients fail', async () => {
    const groups = async (answer: Responder) => {
      const { ops } = await runLedger({ ...SMALL, transfersPerSecond: 6 }, answer, 5);
      const own = ops.filter(({ f, process }) => f === 'transfer' && process === 1);
      return own.slice(0, 8).map(({ value }) => (value as { group: string }).group);
    };
    const disturbed = await groups((sql, { session }) =>
      session % 2 === 0 && sql === 'COMMIT' ? new SqlError(9007, 'x') : healthyServer(sql),
    );
    expect(disturbed).toEqual(await groups(healthyServer));
  });

  it('continue as a new process on another node after a commit without a response', async () => {
    let broken = false;
    const { ops, seen } = await runLedger({ ...SMALL, concurrency: 1 }, (sql) => {
      if (sql !== 'COMMIT' || broken) return healthyServer(sql);
      broken = true;
      return new ConnectionLost();
    });
    const [first, second] = ops.filter(({ f }) => f === 'transfer');
    expect(first).toMatchObject({ outcome: 'info', process: 0, error: /2013/ });
    expect(second).toMatchObject({ outcome: 'ok', process: 102 });
    const nodes = seen.filter(({ sql }) => sql === 'COMMIT').map(({ node }) => node);
    expect(nodes.slice(0, 3)).toEqual([0, 1, 1]);
  });

  it('all use node 0 with connect=first, as in tipocket', async () => {
    const { seen } = await runLedger({ ...SMALL, connect: 'first' }, healthyServer, 2);
    expect(new Set(seen.map(({ node }) => node))).toEqual(new Set([0]));
  });
});

describe('the ledger verification', () => {
  it("runs tipocket's query in its own transaction, once per interval", async () => {
    const { seen } = await runLedger({ ...SMALL, concurrency: 1, transfersPerSecond: 0.001 });
    const texts = seen.map(({ sql }) => sql);
    const at = texts.findIndex((sql) => sql.includes('sum(balance)'));
    expect(texts.slice(at - 2, at)).toEqual([
      'BEGIN',
      "set @@session.tidb_isolation_read_engines='tikv'",
    ]);
    expect(texts[at]?.replace(/\s+/g, ' ')).toBe(
      ' select sum(balance) total from (select account_id, max(causality_id) max_causality_id ' +
        'from ledger_accounts group by account_id) last join ledger_accounts on ' +
        'last.account_id = ' +
        'ledger_accounts.account_id and last.max_causality_id = ledger_accounts.causality_id',
    );
    expect(texts[at + 1]).toBe('ROLLBACK');
    const verifications = texts.filter((sql) => sql.includes('sum(balance)'));
    expect(verifications).toHaveLength(1 + 9 + 1);
  });

  it('scans the same snapshot, once, when the sum is not 0', async () => {
    const { ops } = await runLedger({ ...SMALL, concurrency: 1 }, (sql) =>
      sql.includes('sum(balance)') ? [['5']] : healthyServer(sql),
    );
    const verifications = ops.filter(({ f }) => f === 'verify').map(({ value }) => value);
    expect(verifications[0]).toMatchObject({
      total: '5',
      scanTotal: '0',
      statement: { sql: VERIFY },
    });
    expect(verifications[1]).toEqual({ total: '5' });
  });

  const cancelled = new SqlError(8175, 'Your query has been cancelled');
  const impatient = { ...SMALL, concurrency: 1, verificationBoundUs: 30 * SECOND_US };
  const tight = (sql: string): ScriptedResponse =>
    sql === VERIFY ? cancelled : healthyServer(sql);

  it('sums a scan before cancellations leave the total unchecked', async () => {
    const { ops } = await runLedger(impatient, tight, 20);
    const verifications = ops.filter(({ f }) => f === 'verify');
    const first = verifications.findIndex(({ outcome }) => outcome === 'ok');
    expect(verifications[first]?.value).toEqual({
      total: '0',
      parts: 1,
      scanPauseUs: 3 * SECOND_US,
    });
    expect(verifications[first]?.invokedAtUs).toBeGreaterThan(3 * SECOND_US);
    expect(verifications[first + 1]?.error).toMatch(/^8175/);
  });

  it('sums a loaded table whose query times out from the start, but not a new one', async () => {
    const slow = (sql: string): ScriptedResponse =>
      sql === VERIFY ? new ConnectionLost(NO_RESPONSE) : healthyServer(sql);
    const sumsAt = async (ledgerAgeUs: number): Promise<number> => {
      const { ops } = await runLedger({ ...impatient, transfersPerSecond: 1, ledgerAgeUs }, slow);
      return ops.filter(({ f, outcome }) => f === 'verify' && outcome === 'ok').length;
    };
    expect(await sumsAt(60 * SECOND_US)).toBeGreaterThan(2);
    expect(await sumsAt(0)).toBe(0);
  });

  it('scans a grown table less often, and its checker allows for that', async () => {
    const rows = new Array(120_000).fill(['acc1', '77', 0, 0, 0]);
    const options = { ...impatient, transfersPerSecond: 0.001 };
    const { ops } = await runLedger(
      options,
      (sql) => (sql.endsWith('FROM ledger_accounts') ? rows : tight(sql)),
      50,
    );
    const verifications = ops.filter(({ f }) => f === 'verify');
    const scans = verifications.filter(({ outcome }) => outcome === 'ok');
    expect(scans.map(({ invokedAtUs }) => Math.round(invokedAtUs / SECOND_US))).toEqual([
      7, 43, 55,
    ]);
    const checker = new LedgerCase(options).checker();
    for (const op of verifications) checker.observe(op);
    expect(checker.conclude().find(({ name }) => name.endsWith('rate'))?.verdict).toBe('valid');
  });

  it('sets REPEATABLE READ on a real server, whatever its default isolation level', async () => {
    const database = new ScriptedDatabase(healthyServer);
    Object.assign(database.context.source, { beginWith() {} });
    await database.during(new LedgerCase(SMALL).setup(database.context));
    const sent = database.seen.map(({ sql }) => sql);
    expect(sent[sent.indexOf('BEGIN') - 1]).toMatch(/ISOLATION LEVEL REPEATABLE READ$/);
  });

  it('never splits a stale read, whose parts would not share a snapshot', async () => {
    const { ops } = await runLedger({ ...impatient, verifyFrom: 'stale' }, tight, 20);
    const outcomes = ops.filter(({ f }) => f === 'verify').map(({ outcome }) => outcome);
    expect(new Set(outcomes)).toEqual(new Set(['fail']));
  });
});

describe('the end of a ledger run', () => {
  it('checks liveness and indexes, then reads the table from one snapshot', async () => {
    const { ops, seen } = await runLedger(SMALL, healthyServer, 2);
    const progress = ops.filter(({ f }) => f === 'progress');
    const names = progress.map(({ value }) => (value as ProgressValue).client);
    expect(names.sort()).toEqual(['verifier', 'worker-0', 'worker-1', 'worker-2']);
    expect(progress.every(({ outcome }) => outcome === 'ok')).toBe(true);
    expect(seen.map(({ sql }) => sql).slice(-4)).toEqual([
      'ADMIN CHECK TABLE ledger_accounts',
      'BEGIN',
      'SELECT account_id, posting_group_id, causality_id, amount, balance FROM ledger_accounts',
      'ROLLBACK',
    ]);
    expect(ops.at(-1)).toMatchObject({
      f: 'read',
      value: { attempt: 1, last: true, groups: ['77'] },
    });
  });

  it('reads a large table in account ranges without gaps', async () => {
    const { seen } = await runLedger({ ...SMALL, accounts: 700 }, healthyServer, 1);
    const slices = seen.filter(({ sql }) => sql.startsWith('SELECT account_id')).map(lastClause);
    expect(slices).toEqual(['WHERE account_id < "acc33"', 'WHERE account_id >= "acc33"']);
  });

  it('records a hung client as stuck, and its transfer as unknown', async () => {
    const { ops } = await runLedger({ ...SMALL, transfersPerSecond: 6 }, (sql, { session }) =>
      sql === 'COMMIT' && session > 5 && session % 2 === 0 ? 'silence' : healthyServer(sql),
    );
    const stuck = ops.filter(({ f, outcome }) => f === 'progress' && outcome === 'fail');
    expect(stuck.length).toBeGreaterThan(0);
    const [first] = stuck;
    // The bound counts from the recovery of the last client that it might have waited for.
    const recovered = ops.slice(0, first?.index).findLast(({ f }) => f === 'progress');
    expect((first?.completedAtUs ?? 0) - (recovered?.completedAtUs ?? 0)).toBe(120 * SECOND_US);
    const infos = ops.filter(({ f, outcome }) => f === 'transfer' && outcome === 'info');
    expect(infos).toHaveLength(stuck.length);
    expect(infos[0]?.error).toMatch(/^no response within [\d.]+ s to: COMMIT$/);
  });

  it('finishes in bounded time when the database stops responding', async () => {
    let healthy = 60;
    const { ops } = await runLedger(SMALL, (sql) =>
      healthy-- > 0 ? healthyServer(sql) : 'silence',
    );
    expect(ops.filter(({ f }) => f === 'progress')).toHaveLength(5);
    expect(ops.filter(({ f }) => f === 'read')).toHaveLength(0);
  });

  it('reads a large table completely, however long that takes', async () => {
    const database = new ScriptedDatabase(healthyServer);
    const ledger = new LedgerCase(SMALL);
    await database.during(ledger.setup(database.context));
    await database.during(
      ledger.run(
        database.context,
        new Deadline(database.context, database.context.nowUs() + SECOND_US),
      ),
    );
    database.latencyUs = (sql) =>
      /SUM\(balance\)/i.test(sql)
        ? 60 * SECOND_US
        : sql.startsWith('SELECT account_id')
          ? 150 * SECOND_US
          : 1000;
    await database.during(ledger.finish(database.context));
    expect(database.ops.at(-1)).toMatchObject({ f: 'read', outcome: 'ok', value: { last: true } });
  });

  it('does not retry ADMIN CHECK on a server that does not support it', async () => {
    const { ops } = await runLedger(SMALL, (sql) =>
      sql.startsWith('ADMIN') ? new SqlError(1064, 'syntax') : healthyServer(sql),
    );
    const checks = ops.filter(({ f }) => f === 'admin-check');
    expect(checks.map(({ error }) => error)).toEqual(['1064 syntax']);
  });
});

describe('the ledger readers', () => {
  const mixed: LedgerOptions = {
    ...SMALL,
    concurrency: 1,
    transfersPerSecond: 0.001,
    memoryMix: parseMemoryMix('join=1'),
  };
  const cancellation = new SqlError(8175, 'Your query has been cancelled');

  it('run a query twice at one snapshot, with a random quota and without one', async () => {
    const { seen, ops } = await runLedger(mixed, (sql) =>
      sql === 'SELECT @@tidb_mem_quota_query' ? [[12345]] : healthyServer(sql),
    );
    const texts = seen.map(({ sql }) => sql);
    const at = texts.findIndex((sql) => sql.startsWith('SET tidb_mem_quota_query = -1'));
    const { session } = seen[at] as Seen;
    const own = seen.filter((one) => one.session === session).map(({ sql }) => sql);
    const first = own.indexOf(own.find((sql) => /quota_query = \d/.test(sql)) ?? '');
    expect(own.slice(first - 1, first + 5)).toEqual([
      'BEGIN',
      expect.stringMatching(/^SET tidb_mem_quota_query = \d+$/),
      READ_QUERIES.join(WHOLE_TABLE),
      'SET tidb_mem_quota_query = -1',
      READ_QUERIES.join(WHOLE_TABLE),
      'ROLLBACK',
    ]);
    // No query inherits the quota of the previous one.
    const quotas = own.filter((_, i) => own[i - 1] === 'BEGIN');
    expect(quotas.filter((sql) => !sql.startsWith('SET tidb_mem_quota_query'))).toEqual([]);
    expect(quotas).toContain('SET tidb_mem_quota_query = 12345');
    const queries = ops.filter(({ f }) => f === 'reading');
    expect(queries.length).toBeGreaterThan(10);
    expect(queries[0]).toMatchObject({ outcome: 'ok', value: { kind: 'join' } });
    expect(new Set(queries.map(({ process }) => process))).toEqual(new Set([102, 103, 104]));
  });

  it('retry a cancelled query with larger quotas until it succeeds', async () => {
    const quotas = new Map<number, number>();
    const { ops } = await runLedger(mixed, (sql, { session }) => {
      const [, quota] = /quota_query = (-?\d+)/.exec(sql) ?? [];
      if (quota !== undefined) quotas.set(session, Number(quota));
      const currentQuota = quotas.get(session) ?? 0;
      return sql === READ_QUERIES.join(WHOLE_TABLE) && currentQuota >= 0 && currentQuota < 2 ** 25
        ? cancellation
        : healthyServer(sql);
    });
    const queries = ops.filter(({ f, outcome }) => f === 'reading' && outcome === 'ok');
    expect(queries.map(({ value }) => value)).toEqual([
      { kind: 'join', quota: 2 ** 25, answer: '', unlimited: '' },
    ]);
    const progress = ops.filter(({ f }) => f === 'progress').map(({ value }) => value);
    expect(progress.map((value) => (value as ProgressValue).client)).toContain('reader-0');
  });

  it('query fewer rows if no quota is enough for the whole table', async () => {
    const { ops } = await runLedger(mixed, (sql) =>
      sql === READ_QUERIES.join(WHOLE_TABLE) ? cancellation : healthyServer(sql),
    );
    expect(ops.filter(({ f, outcome }) => f === 'reading' && outcome === 'ok')).toHaveLength(1);
  });

  it('that never get a response make no progress', async () => {
    const { ops } = await runLedger(mixed, (sql) =>
      sql === READ_QUERIES.join(WHOLE_TABLE) ? 'silence' : healthyServer(sql),
    );
    const stuck = ops.filter(({ f, outcome }) => f === 'progress' && outcome === 'fail');
    expect(stuck.map(({ value }) => (value as ProgressValue).client).sort()).toEqual([
      'reader-0',
      'reader-1',
      'reader-2',
    ]);
  });
});

describe('a memory mix', () => {
  it('is parsed and formatted as kinds with weights', () => {
    const mix = parseMemoryMix('join=2,sort=10');
    expect(mix).toEqual({ sort: 10, join: 2, aggregate: 0, distinct: 0 });
    expect(formatMemoryMix(mix as MemoryMix)).toBe('sort=10,join=2');
  });

  it.each(['', 'sort', 'sort=0', 'sort=-1', 'sort=1,sort=2', 'window=1', 'sort=1001'])(
    'rejects "%s"',
    (text) => {
      expect(parseMemoryMix(text)).toBeUndefined();
    },
  );

  it('samples each kind by its weight', () => {
    const mix = parseMemoryMix('sort=1,distinct=3') as MemoryMix;
    const sampled = [0, 1, 2, 3].map((turn) => sampleKind(mix, (bound) => turn % bound));
    expect(sampled).toEqual(['sort', 'distinct', 'distinct', 'distinct']);
  });
});

describe('the digest of a result', () => {
  it('is the rows of a short result, and a hash of a long one', () => {
    const sum = { kind: 'decimal', unscaled: 70n, scale: 1 } as const;
    expect(resultDigest([[7, 'a', null, sum]])).toBe("(7, 'a', NULL, 7)");
    const rows = [1, 2, 3, 4, 5].map((n) => [n]);
    expect(resultDigest(rows)).toMatch(/^5 rows, [0-9a-f]{16}$/);
    expect(resultDigest(rows)).not.toBe(resultDigest(rows.toReversed()));
    expect(resultDigest(rows)).toBe(resultDigest([1n, 2n, 3n, 4n, 5n].map((n) => [n])));
  });
});

describe('ledger options', () => {
  it('scale accounts and rate together in the oom preset, and neither in the hot one', () => {
    expect(LEDGER_PRESETS.oom(64)).toMatchObject({
      accounts: 18_750,
      transfersPerSecond: 226 / 64,
      concurrency: 200,
    });
    expect(LEDGER_PRESETS.oom(1)).toMatchObject({ accounts: 1_200_000, transfersPerSecond: 226 });
    expect(LEDGER_PRESETS.hot(64)).toMatchObject({ accounts: 100, transfersPerSecond: undefined });
  });

  it('are rejected by name when they are invalid', () => {
    const make = (options: Partial<LedgerOptions>) => () =>
      new LedgerCase({ ...SMALL, ...options });
    expect(make({ accounts: 1 })).toThrow('accounts must be an integer of at least 2, got 1');
    expect(make({ concurrency: 0.5 })).toThrow('concurrency must be');
    expect(make({ transfersPerSecond: 0 })).toThrow('transfers-per-second must be greater than 0');
  });
});

function lastClause({ sql }: Seen): string {
  return sql.slice(sql.indexOf('WHERE'));
}
