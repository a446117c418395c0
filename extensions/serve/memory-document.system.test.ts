/**
 * TiDB's document on memory control, from top to bottom, typed into the `mariadb` client. Memory,
 * quotas and limits are a 4,096th of the document's and its tables have a 16th of their rows, so
 * that three joined ones have a 4,096th.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { PROFILE_NAMES, type ProfileName } from '../../cluster/shared/profiles.ts';
import { fieldOf } from '../../commands/reproduce/memory-lines.ts';
import { liveWorld, type Serving, serve } from './serve.ts';
import { mariadbShell } from './testing/mariadb-shell.ts';
import { readTidbToml } from './tidb-toml.ts';

const SCALE = 4096;
const GIB = 2 ** 30 / SCALE;
const HOUR_US = 3_600_000_000;

const folder = mkdtempSync(join(tmpdir(), 'wavetank-document-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A cluster on which to follow the document. */
class Reader {
  readonly log: string[] = [];
  readonly records = new Map<string, string>();
  private serving: Serving | undefined = undefined;

  async start(profile: ProfileName, toml: string, scale = SCALE): Promise<void> {
    const file = join(folder, `${profile}.toml`);
    writeFileSync(file, toml);
    const { configuration } = readTidbToml(file);
    const nodes = { tidb: 2, tikv: 3, pd: 1, profile, scaleDenominator: scale, bugs: [] };
    this.serving = await serve({
      world: () => liveWorld({ seed: '1', ...nodes, configuration, dataFolder: '/data' }),
      port: 0,
      host: '127.0.0.1',
      hurryUs: HOUR_US,
      account: { user: 'root', password: 'p', plugin: 'mysql_native_password' },
      log: (_node, line) => this.log.push(line),
      say: (message) => this.log.push(message),
      record: (_node, path, text) => {
        if (text === undefined) this.records.delete(path);
        else this.records.set(path, text);
      },
    });
  }

  /** Output of the client, errors included; hints need its `--comments`. */
  async types(...statements: readonly string[]): Promise<string> {
    const target = { port: this.serving?.port ?? 0, password: 'p' };
    try {
      return await mariadbShell(target, statements.join(';\n'), '--comments', '--batch');
    } catch (error) {
      return (error as { readonly stderr: string }).stderr;
    }
  }

  /** Statements that must succeed. */
  async does(...statements: readonly string[]): Promise<void> {
    expect(await this.types(...statements)).not.toContain('ERROR');
  }

  /** The lines of a table of INFORMATION_SCHEMA. */
  async reads(table: string): Promise<string[]> {
    const text = await this.types('USE INFORMATION_SCHEMA', `SELECT * FROM ${table}`);
    return text.trimEnd().split('\n');
  }

  /** Drops the logs and records so far. */
  forgets(): void {
    this.log.length = 0;
    this.records.clear();
  }

  /** Lines of `tidb.log` that contain this text. */
  logged(text: string): string[] {
    return this.log.filter((line) => line.includes(text));
  }

  async stop(): Promise<void> {
    await this.serving?.stop();
  }
}

type Section = (reader: Reader, profile: ProfileName) => Promise<void>;

const MEMORY_USAGE = `INSTANCE MEMORY_TOTAL MEMORY_LIMIT MEMORY_CURRENT MEMORY_MAX_USED CURRENT_OPS
SESSION_KILL_LAST SESSION_KILL_TOTAL GC_LAST GC_TOTAL DISK_USAGE QUERY_FORCE_DISK`;
const HISTORY = `INSTANCE TIME OPS MEMORY_LIMIT MEMORY_CURRENT PROCESSID MEM DISK CLIENT DB USER
SQL_DIGEST SQL_TEXT`;

/** Values that the document prints for the statement that was cancelled. */
const DIGEST = '146b3d812852663a20635fbcf02be01688f52c8d433dafec0d496a14f0b59df6';
const ENDED = 'desc analyze select * from t t1 join t t2 on t1.a=t2.a order by t1.a';
const SORTED = 'select * from t t1 join t t2 join t t3 order by t1.a';
const GROUPED =
  'explain analyze select /*+ HASH_AGG() */ count(*) from t t1 join t t2 join t t3 ' +
  'group by t1.a, t2.a, t3.a';

/** A statement holds more than `tidb_mem_quota_query`. */
const quota: Section = async (reader, profile) => {
  await reader.does('CREATE TABLE c (a int primary key)', insert('c', 1000));
  for (const [text, bytes] of [
    ['8 << 30', 8 * 2 ** 30],
    ['8 << 20', 8 * 2 ** 20],
    ['8 << 10', 8 * 2 ** 10],
  ] as const) {
    const set = `SET tidb_mem_quota_query = ${text}`;
    expect(await reader.types(set, 'SELECT @@tidb_mem_quota_query')).toContain(`\n${bytes}\n`);
  }
  const small = 'SET tidb_mem_quota_query = 8 << 10';
  const held = 'SELECT COUNT(DISTINCT a + 1) FROM c';
  const logged = 'SELECT COUNT(DISTINCT a + 2) FROM c';
  expect(await reader.types(small, held)).toMatch(
    profile === 'v8.5.0'
      ? /ERROR 8175 .*tidb_mem_quota_query/
      : /ERROR 1105 .*Out Of Memory Quota!/,
  );
  const log = await reader.types("SET GLOBAL tidb_mem_oom_action = 'LOG'", small, logged);
  if (profile === 'v5.5.0-nightly') expect(log).toMatch(/ERROR 1193 .*tidb_mem_oom_action/);
  else expect([log.split('\n')[1], reader.logged(logged).length]).toEqual(['1000', 1]);
};

/** All statements together hold more than `tidb_server_memory_limit`. */
const serverLimit: Section = async (reader, profile) => {
  const limited = await reader.types('SET GLOBAL tidb_server_memory_limit = "32GB"');
  if (profile === 'v5.5.0-nightly') {
    expect(limited).toMatch(/ERROR 1193 .*tidb_server_memory_limit/);
    const usage = await reader.types('SELECT * FROM information_schema.cluster_memory_usage');
    expect(usage).toMatch(/ERROR 1146/);
    return;
  }
  expect(limited).toBe('');
  await reader.does("SET GLOBAL tidb_mem_oom_action = 'CANCEL'", 'CREATE TABLE t (a int)');
  await reader.does(`INSERT INTO t VALUES ${Array(400).fill('(1)')}`);
  const ended = await reader.types(`SET GLOBAL tidb_server_memory_limit = ${10 * GIB}`, ENDED);
  expect(ended).toMatch(profile === 'v8.5.0' ? /ERROR 8176/ : /ERROR 1105 .*Out Of Memory Quota!/);
  const [names, ...nodes] = await reader.reads('CLUSTER_MEMORY_USAGE');
  expect(names).toBe(MEMORY_USAGE.split(/\s/).join('\t'));
  const usage = nodes.map((line) => line.split('\t'));
  expect(usage.map(([instance, total, limit]) => [instance, total, limit])).toEqual([
    ['tidb-0:10080', `${16 * GIB}`, `${10 * GIB}`],
    ['tidb-1:10080', `${16 * GIB}`, `${10 * GIB}`],
  ]);
  const [, , , current, most] = usage.find((cells) => cells[7] === '1') ?? [];
  expect(Number(most)).toBeGreaterThan(10 * GIB);
  expect(Number(current)).toBeLessThan(GIB);
  const [columns, killed = '', ...more] = await reader.reads('CLUSTER_MEMORY_USAGE_OPS_HISTORY');
  expect([columns, more]).toEqual([HISTORY.split(/\s/).join('\t'), []]);
  const [, , operation, , , , held, , client, ...whose] = killed.split('\t');
  expect([operation, ...whose]).toEqual(['SessionKill', 'test', 'root', DIGEST, ENDED]);
  expect(client).toMatch(/^127\.0\.0\.1:\d+$/);
  expect(Number(held)).toBeGreaterThan(9 * GIB);
  await reader.does('SET GLOBAL tidb_server_memory_limit = DEFAULT', 'DROP TABLE t');
};

/** The node nears its memory limit. */
const alarm: Section = async (reader, profile) => {
  // Later versions have variables instead of the file's items.
  const configured = await reader.types('SHOW CONFIG WHERE name LIKE "%memory-usage-alarm-ratio"');
  const shown = profile === 'v5.5.0-nightly' ? 2 : 0;
  expect(configured.match(/performance\.memory-usage-alarm-ratio\t0\.8/g) ?? []).toHaveLength(
    shown,
  );
  reader.forgets();
  await reader.does('CREATE TABLE t(a int)', insert('t', 62));
  const sorted = await reader.types(SORTED);
  // It ends after the alarm: at the server's limit or, without one, at the machine's.
  const lost = profile === 'v5.5.0-nightly';
  expect(sorted).toMatch(lost ? /ERROR 2013 .*Lost connection/ : /ERROR (1105|8176)/);
  const running = recordIn(reader);
  const plan = /\|Sort_\d+\|.*\|test\.t\.a\|/;
  if (profile !== 'v5.5.0-nightly') expect(running).toMatch(plan);
  await reader.does('DROP TABLE t');
};

/** Statements in the first record of the alarm, which must have left all its files. */
function recordIn(reader: Reader): string {
  const [line = ''] = reader.logged('tidb-server has the risk of OOM');
  expect(fieldOf(line, 'memory-usage-alarm-ratio')).toBe('0.8');
  const path = fieldOf(line, 'record path') ?? '';
  expect(path).toMatch(/^\/data\/tidb-[01]\//);
  const written = [...reader.records.keys()].filter((file) => file.startsWith(path));
  for (const kind of ['goroutine', 'heap']) {
    expect(written.some((file) => file.includes(`/${kind}`))).toBe(true);
  }
  const running = written.find((file) => file.includes('/running_sql')) ?? '';
  const text = reader.records.get(running) ?? '';
  expect(text).toContain(`sql: ${SORTED}`);
  return text;
}

/** Readers are throttled first. If responses still outrun the spill, the sort is cancelled. */
const flowControl: Section = async (reader) => {
  await reader.does('SPLIT TABLE c BY (200), (400), (600), (800)');
  await reader.types(
    'SET tidb_enable_rate_limit_action = ON',
    'SET tidb_mem_quota_query = 8 << 10',
    'SELECT * FROM c ORDER BY a + 1',
  );
  expect(reader.logged('memory exceeds quota, destroy one token now')).not.toHaveLength(0);
};

/**
 * HashAgg spills its groups and continues. Its other memory matters at a small scale: here memory
 * is a 64th of the document's, and its table has a quarter of the rows.
 */
const spilling: Section = async (reader, profile) => {
  const set = `SET tidb_mem_quota_query = ${2 ** 30 / 64}`;
  await reader.does('CREATE TABLE t(a int)', insert('t', 64));
  const parallel = await reader.types(set, GROUPED);
  // Since v8 it spills in parallel too.
  expect(parallel).toMatch(profile === 'v8.5.0' ? /HashAgg/ : /Out Of Memory Quota!/);
  const alone = await reader.types(set, 'SET tidb_executor_concurrency = 1', GROUPED);
  const cells = alone.split('\n')[1]?.split('\t') ?? [];
  expect(cells[2]).toBe(`${64 ** 3}`);
  expect(cells.at(-1)).toMatch(/MB$/);
  expect(reader.logged('set aggregate mode to spill-mode')).not.toHaveLength(0);
};

/** Inserts `count` different numbers. */
function insert(table: string, count: number): string {
  return `INSERT INTO ${table} VALUES ${Array.from({ length: count }, (_, i) => `(${i})`)}`;
}

function toml(quota: number): string {
  return `mem-quota-query = ${quota}\n[performance]\nmemory-usage-alarm-ratio = 0.8\n`;
}

test.each(PROFILE_NAMES)('the document holds on %s', async (profile) => {
  for (const [scale, sections] of [
    [SCALE, [quota, serverLimit, alarm, flowControl]],
    [64, [spilling]],
  ] as const) {
    const reader = new Reader();
    await reader.start(profile, toml(32 * GIB), scale);
    try {
      for (const section of sections) await section(reader, profile);
    } finally {
      await reader.stop();
    }
  }
});

/**
 * As printed, with 1,000 rows and a quota of 32 GB. Only the limit of the server is lower, so that
 * it is reached in a few seconds; with that of a machine of 16 GB it takes 23 s of CPU time.
 */
test('the alarm’s example fills a node’s memory, not ours, and delays no client', async () => {
  const reader = new Reader();
  await reader.start('v8.5.0', toml(32 * 2 ** 30), 1);
  try {
    await reader.does('SET GLOBAL tidb_server_memory_limit = "1GB"', 'CREATE TABLE t(a int)');
    await reader.does(insert('t', 1000));
    const before = process.memoryUsage.rss();
    let sorted: string | undefined;
    const ended = reader.types(SORTED).then((text) => {
      sorted = text;
    });
    const waits: number[] = [];
    while (sorted === undefined) {
      const askedMs = performance.now();
      expect(await reader.types('SELECT 1')).toBe('1\n1\n');
      waits.push(performance.now() - askedMs);
    }
    await ended;
    expect(sorted).toMatch(/ERROR 8176/);
    recordIn(reader);
    expect(process.memoryUsage.rss() - before).toBeLessThan(2 ** 29);
    expect(waits.sort((a, b) => a - b)[waits.length >> 1]).toBeLessThan(1000);
  } finally {
    await reader.stop();
  }
});
