import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { LEDGER_PRESETS } from '../../cases/index.ts';
import { LedgerCase } from '../../cases/ledger/ledger-case.ts';
import type { Op } from '../../checker/history.ts';
import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import { openSession } from '../../runner/mysql-client/open-session.ts';
import { type Observer, UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { parseAddress } from '../../runner/settings/address.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { startExistingMariaDb } from '../../testing/programs/existing-mariadb.ts';
import { freePorts } from '../../testing/programs/free-ports.ts';
import { systemProgram } from '../../testing/programs/system-package.ts';
import { MysqlSource } from './connect/mysql-source.ts';
import { openWorld } from './open-world.ts';
import { type ClusterFile, readClusterFile, type ServerKind } from './process/cluster-file.ts';
import { realTarget } from './real-target.ts';
import { assembleTarget } from './run/assemble-target.ts';
import { StartedServers } from './start/processes/started-servers.ts';

const EXAMPLE = fileURLToPath(new URL('../../examples/mariadb.yaml', import.meta.url));

const folder = mkdtempSync(join(tmpdir(), 'wavetank-open-world-'));
const ca = join(folder, 'cert.pem');
afterAll(() => rmSync(folder, { recursive: true }));

/** The example, with a certificate for localhost. */
function fileWithTls(): ClusterFile {
  const key = join(folder, 'key.pem');
  const subject = ['-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost'];
  const made = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', key, '-out', ca];
  execFileSync(systemProgram('openssl', 'openssl'), [...made, ...subject], { stdio: 'ignore' });
  const file = readClusterFile(EXAMPLE);
  const { mariadb } = file.servers as { mariadb: ServerKind };
  const command = [...mariadb.command, '--ssl-cert={data}/cert.pem', '--ssl-key={data}/key.pem'];
  const files = { 'cert.pem': readFileSync(ca, 'utf8'), 'key.pem': readFileSync(key, 'utf8') };
  return { ...file, servers: { mariadb: { ...mariadb, command, files } } };
}

let servers: StartedServers;
let port = 0;
beforeAll(async () => {
  systemProgram('mariadbd', 'mariadb-server');
  const file = { ...fileWithTls(), 'set-up': ['CREATE DATABASE prepared'] };
  servers = await StartedServers.start(file, { say() {} });
  port = servers.address.servers[0]?.port ?? 0;
  // It stands for a user's own server, to which the addresses below log in without a password.
  const session = await openSession(port, 'root', { password: servers.password });
  await session.execute("SET PASSWORD = ''");
  session.close();
});
afterAll(() => servers.stop());

async function sql(...texts: readonly string[]): Promise<void> {
  const session = await openSession(port, 'root');
  for (const text of texts) await session.execute(text);
  session.close();
}

const CASE = { ...LEDGER_PRESETS.hot(1), concurrency: 5, transfersPerSecond: 50 };

/** The names of the checks that a short run at an address does not pass. */
async function runAt(target: string, more: Partial<Observer> = {}, load = CASE) {
  const options = resolveOptions('ledger', { target, runTimeUs: 1_000_000 }, () => '1');
  const input = await assembleTarget(options, { ...UNWATCHED, ...more });
  const { checks } = await runPhases({ ...input, case: new LedgerCase(load) });
  return checks.filter(({ verdict }) => verdict !== 'valid').map(({ name }) => name);
}

test('the statements under set-up in the file are run before the run', async () => {
  await expect(sql('USE prepared')).resolves.toBeUndefined();
});

test('a closed port is named', async () => {
  const [dead] = await freePorts(1);
  await expect(runAt(`mysql://root@127.0.0.1:${dead}`)).rejects.toThrow(
    `--target: 127.0.0.1:${dead}: cannot connect: connect ECONNREFUSED`,
  );
});

test('a wrong password is reported with the server’s message', async () => {
  await sql("CREATE USER guest IDENTIFIED BY 'secret'");
  await expect(runAt(`mysql://guest@127.0.0.1:${port}`)).rejects.toThrow(
    /: Access denied for user/,
  );
});

test('a database with other tables is refused', async () => {
  await sql('CREATE DATABASE theirs', 'CREATE TABLE theirs.orders (id INT)');
  await expect(runAt(`mysql://root@127.0.0.1:${port}/theirs`)).rejects.toThrow(
    /holds tables that Wavetank did not create \(orders\): name another database/,
  );
});

/** Acquires a database, creates a table in it, and releases it. */
async function acquire(database: string, login = 'root'): Promise<void> {
  const world = await openWorld({
    target: realTarget({ target: `mysql://${login}@127.0.0.1:${port}/${database}` }),
    passwordFile: undefined,
    say: () => {},
  });
  const session = await world.source.connect();
  await session.execute(
    'DROP TABLE IF EXISTS counters; CREATE TABLE counters (id INT PRIMARY KEY)',
  );
  await world.stop();
}

test('each table that Wavetank did not create is named', async () => {
  await acquire('mixed');
  await acquire('mixed');
  for (const [make, undo, named] of [
    ['CREATE TABLE accounts (id INT)', 'DROP TABLE accounts', 'accounts'],
    ['CREATE TABLE copy LIKE counters', 'DROP TABLE copy', 'copy'],
    ['RENAME TABLE counters TO kept', 'DROP TABLE kept', 'kept'],
    ['CREATE VIEW chains AS SELECT 1', 'DROP VIEW chains', 'chains'],
    ['CREATE TABLE counters (id INT PRIMARY KEY)', 'DROP TABLE counters', 'counters'],
  ] as const) {
    await sql('USE mixed', make).catch(() => undefined);
    await expect(acquire('mixed')).rejects.toThrow(
      `did not create (${named}): name another database`,
    );
    await sql(`USE mixed; ${undo}`);
  }
  await acquire('mixed');
  await sql(
    'CREATE DATABASE shop',
    'CREATE TABLE shop.orders (id INT, FOREIGN KEY (id) REFERENCES mixed.counters (id))',
  );
  await expect(acquire('mixed')).rejects.toThrow(/a foreign key of shop.orders refers to a table/);
});

test('a missing privilege is named, with the statement that grants it', async () => {
  const all = ['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'CREATE', 'DROP'];
  await sql("CREATE USER clerk IDENTIFIED BY ''", 'CREATE DATABASE office');
  await expect(acquire('nowhere', 'clerk')).rejects.toThrow(
    /^--target: the account lacks SELECT, .* run GRANT/,
  );
  for (const missing of all) {
    const others = all.filter((privilege) => privilege !== missing).join();
    await sql(`GRANT ${others} ON office.* TO clerk`);
    await expect(acquire('office', 'clerk')).rejects.toThrow(
      `as an administrator, run GRANT ${missing} ON \`office\`.* TO 'clerk'@'%'`,
    );
    await sql('REVOKE ALL ON office.* FROM clerk');
  }
  await sql(`GRANT ${all.join()} ON office.* TO clerk`);
  await acquire('office', 'clerk');
  await sql('SET GLOBAL read_only = 1');
  await expect(acquire('office', 'clerk')).rejects.toThrow(/name the server that accepts writes/);
  await sql('SET GLOBAL read_only = 0');
});

test('of several servers, one that does not share the data is named', async () => {
  const other = await startExistingMariaDb();
  const both = `mysql://root@127.0.0.1:${port},127.0.0.1:${other.port}/both`;
  await expect(runAt(both)).rejects.toThrow(
    `127.0.0.1:${other.port} does not share its data with the first`,
  );
  other.stop();
  expect(await runAt(`mysql://root@127.0.0.1:${port},localhost:${port}/both`)).toEqual([]);
});

test('after a failover clients leave the server that has become read-only', async () => {
  await sql(
    "CREATE USER app IDENTIFIED BY ''",
    'CREATE DATABASE moved',
    'GRANT ALL ON moved.* TO app',
  );
  const source = new MysqlSource(parseAddress(`mysql://app@127.0.0.1:${port}/moved`), '');
  source.database = 'moved';
  const session = await source.connect();
  await session.execute('CREATE TABLE t (id INT)');
  await sql('SET GLOBAL read_only = 1');
  await expect(session.execute('INSERT INTO t VALUES (1)')).rejects.toThrow(/read-only/);
  await sql('SET GLOBAL read_only = 0');
  await expect(session.execute('SELECT 1')).rejects.toThrow('MySQL server has gone away');
  source.close();
});

test('loaders and clients share the available connections', async () => {
  await sql('SET GLOBAL max_connections = 30');
  const options = resolveOptions(
    'ledger',
    { target: `mysql://root@127.0.0.1:${port}/few` },
    () => '1',
  );
  const input = await assembleTarget(options, UNWATCHED);
  const most = Number(new Map(input.case.settings).get('concurrency'));
  await input.cluster.stop();
  expect(most).toBeGreaterThan(15);
  expect(most).toBeLessThan(26);
  const refused = assembleTarget({ ...options, caseOverrides: { concurrency: 30 } }, UNWATCHED);
  await expect(refused).rejects.toThrow(
    /connections left and the run needs 36: add --concurrency=\d/,
  );
  expect(await runAt(`mysql://root@127.0.0.1:${port}/few`)).toEqual([]);
  await sql('SET GLOBAL max_connections = 400');
});

test('tls=verify requires a certificate for the host', async () => {
  const verified = (host: string) =>
    new MysqlSource(parseAddress(`mysql://root@${host}:${port}?ca=${ca}`), '').connect();
  (await verified('localhost')).close();
  await expect(verified('127.0.0.1')).rejects.toThrow(/IP: 127.0.0.1 is not in the cert/);
});

test('a second run in the same database is refused, and the first one passes', async () => {
  const target = `mysql://root@127.0.0.1:${port}/shared`;
  let second: Promise<unknown> | undefined;
  const step = (): void => {
    second ??= runAt(target).catch((error: Error) => error.message);
  };
  expect(await runAt(target, { step })).toEqual([]);
  expect(await second).toMatch(/another wavetank is using database shared: name another/);
});

test('a server that never comes back fails the progress check', async () => {
  let stopped: Promise<void> | undefined;
  const operation = ({ f }: Op): void => {
    if (f === LEDGER_F.transfer) stopped ??= servers.stop();
  };
  const impatient = { ...CASE, livenessBoundUs: 1_000_000 };
  const bad = await runAt(`mysql://root@127.0.0.1:${port}/last`, { operation }, impatient);
  await stopped;
  expect(bad).toContain('progress.after-heal');
});
