/** Real MySQL clients against a served cluster; mysql2 is in `serve.test.ts`. */
import { execFile, execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { missingPackage, systemProgram } from '../../testing/programs/system-package.ts';
import { HURRY_US } from './hurry.ts';
import { liveWorld, type ServeOptions, type Serving, serve } from './serve.ts';
import { connectorJFlags } from './testing/connector-j.ts';
import { mariadbShell } from './testing/mariadb-shell.ts';

const PROGRAMS = fileURLToPath(new URL('./testing/clients/', import.meta.url));
const VERSION = '8.0.11-TiDB-v8.5.0';
/** The first build of Go's driver takes half a minute of CPU time. */

function start(account: ServeOptions['account']): Promise<Serving> {
  const nodes = { tidb: 2, tikv: 3, pd: 1, profile: 'v8.5.0', scaleDenominator: 1 } as const;
  return serve({
    world: () => liveWorld({ seed: '1', ...nodes, bugs: [] }),
    port: 0,
    host: '127.0.0.1',
    hurryUs: HURRY_US,
    account,
    log: () => {},
    record: () => {},
    say: () => {},
  });
}

let serving: Serving;
beforeAll(async () => {
  serving = await start({ user: 'root', password: 'p', plugin: 'mysql_native_password' });
});
afterAll(async () => {
  await serving.stop();
});

/** Lines that a program prints. */
async function lines(program: string, ...flags: readonly string[]): Promise<string[]> {
  const { stdout } = await promisify(execFile)(program, flags);
  return stdout.trimEnd().split('\n');
}

/** Whether a program runs to its end without an error. */
function works(program: string, ...flags: readonly string[]): boolean {
  try {
    execFileSync(program, flags, { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

describe('the mariadb command-line client', () => {
  let sha2: Serving;
  beforeAll(async () => {
    sha2 = await start({ user: 'root', password: 'secret', plugin: 'caching_sha2_password' });
  });
  afterAll(() => sha2.stop());

  const mariadb = (password: string, sql: string, ...flags: string[]): Promise<string> =>
    mariadbShell({ port: sha2.port, password }, sql, ...flags);

  test('logs in, lists tables, and prints results', async () => {
    const sql =
      "CREATE TABLE cli (id BIGINT PRIMARY KEY, d DECIMAL(8,2), v VARCHAR(9)); INSERT INTO cli VALUES (9007199254740993, 1.5, 'a'), (2, NULL, 'é'); SHOW TABLES LIKE 'cli'; SELECT * FROM cli ORDER BY id";
    const utf8 = '--default-character-set=utf8mb4';
    expect(await mariadb('secret', sql, utf8)).toBe(
      [
        'Tables_in_test (cli)',
        'cli',
        'id\td\tv',
        '2\tNULL\té',
        '9007199254740993\t1.50\ta',
        '',
      ].join('\n'),
    );
  });

  test('completes names and prints its status', async () => {
    const status = await mariadb('secret', 'status', '--auto-rehash');
    expect(status).toMatch(/Server version:\s+8\.0\.11-TiDB-v8\.5\.0/);
    expect(status).toMatch(/Uptime:/);
  });

  test('prints error and SQLSTATE, and is refused with a wrong password', async () => {
    await expect(mariadb('secret', 'SELECT bad')).rejects.toThrow(/ERROR 1054 \(42S22\) at line 1/);
    await expect(mariadb('wrong', 'SELECT 1')).rejects.toThrow(/ERROR 1045 \(28000\)/);
  });
});

test('the mariadb shell reads back the output of mariadb-dump', async () => {
  const target = { port: serving.port, password: 'p' };
  await mariadbShell(
    target,
    `CREATE DATABASE shops; USE shops;
    CREATE TABLE shop (id INT PRIMARY KEY AUTO_INCREMENT, name TEXT, sales DECIMAL(8,2));
    CREATE INDEX sales ON shop (sales);
    INSERT INTO shop (name, sales) VALUES ('a''b', 1.5), ('ü', NULL)`,
  );
  const where = ['-h127.0.0.1', `-P${serving.port}`, '-uroot', '-pp'];
  const dump = await lines(
    'mariadb-dump',
    ...where,
    '--single-transaction',
    '--databases',
    'shops',
  );
  await mariadbShell(target, 'DROP DATABASE shops');
  await mariadbShell(target, dump.join('\n'));
  const read = await mariadbShell(target, 'SELECT * FROM shops.shop', '--batch');
  expect(read).toBe("id\tname\tsales\n1\ta'b\t1.50\n2\tü\tNULL\n");
});

test('sysbench prepares its table, changes it and reads it', async () => {
  const program = systemProgram('sysbench', 'sysbench');
  const where = ['--db-driver=mysql', '--mysql-host=127.0.0.1', `--mysql-port=${serving.port}`];
  const login = ['--mysql-user=root', '--mysql-password=p', '--mysql-db=test'];
  const size = ['--tables=1', '--table-size=20', '--threads=2', '--events=10', '--time=60'];
  const sysbench = (command: string) =>
    lines(program, ...where, ...login, ...size, 'oltp_read_write', command);
  await sysbench('prepare');
  const report = (await sysbench('run')).join('\n');
  expect(report).toMatch(/total number of events: +10\n/);
  expect(report).toMatch(/reconnects: +0 /);
});

test('PyMySQL and SQLAlchemy', async () => {
  const python = '/usr/bin/python3';
  const missing = !works(python, '-c', 'import pymysql, sqlalchemy');
  if (missing) throw missingPackage('PyMySQL or SQLAlchemy', 'python3-pymysql python3-sqlalchemy');
  expect(await lines(python, join(PROGRAMS, 'shop.py'), String(serving.port))).toEqual([
    `${VERSION} ü' None`,
    '1 north 1.50 True',
    '2 south None True',
    'found 1',
    'True',
    'id:BIGINT name:VARCHAR(30) sales:DECIMAL(12, 2) open:TINYINT',
    "['id']",
    "[['name']]",
  ]);
});

test('Connector/J', async () => {
  const program = join(PROGRAMS, 'Shop.java');
  expect(await lines('java', ...connectorJFlags(), program, String(serving.port))).toEqual([
    VERSION,
    'generated 1',
    'generated 2',
    'found 2',
    'north 2022-02-01 10:00:00.125 1.50 true',
    'south 2022-02-01 10:00:00.125 1.50 true',
    'table j_shop',
    'id BIGINT',
    'name VARCHAR',
    'opened DATETIME',
    'sales DECIMAL',
    'open BIT',
    'key id',
  ]);
});

test("Go's driver", async () => {
  const folder = join(PROGRAMS, 'go');
  const go = systemProgram('go', 'golang-go');
  // Go downloads the driver into the user's module cache.
  expect(await lines(go, '-C', folder, 'run', '.', String(serving.port))).toEqual([
    VERSION,
    'generated 1',
    'found 1',
    'north true true',
    'south false false',
  ]);
});
