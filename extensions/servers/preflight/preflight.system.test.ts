import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import {
  type ExistingMariaDb,
  SERVER_NAME as NAME,
  startExistingMariaDb,
} from '../../../testing/programs/existing-mariadb.ts';
import { HURRY_US } from '../../serve/hurry.ts';
import { liveWorld, type Serving, serve } from '../../serve/serve.ts';
import type { PreflightResult } from './preflight-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-preflight-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The rows by subject, each as `status: detail`. */
async function preflight(...args: readonly string[]) {
  const { exitCode, stdout } = await wavetankIn(folder, 'preflight', ...args, '--json');
  const { checks } = JSON.parse(stdout) as PreflightResult;
  const rows = checks.map(({ subject, status, detail }) => [subject, `${status}: ${detail}`]);
  return { exitCode, rows: Object.fromEntries(rows) };
}

test('without --target there is nothing to check', async () => {
  const { exitCode, stderr } = await wavetankIn(folder, 'preflight');
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining('add --target')]);
});

describe('on MariaDB', () => {
  let server: ExistingMariaDb;
  beforeAll(async () => {
    server = await startExistingMariaDb();
  });
  afterAll(() => server.stop());

  const contents = () =>
    server.sql(
      `SELECT schema_name FROM information_schema.schemata UNION ALL
       SELECT table_name FROM information_schema.tables WHERE table_name LIKE '%wavetank%'`,
    );

  test('missing privileges and a broken undo are named, and nothing is changed', async () => {
    await server.sql('CREATE USER clerk; GRANT SELECT, INSERT, CREATE, DROP ON office.* TO clerk');
    const before = await contents();
    const faults = {
      kill: { do: server.command('kill'), undo: server.command('start') },
      pause: { do: server.command('pause'), undo: 'false' },
    };
    const target = server.target({ faults }, 'clerk', 'office');
    const { exitCode, stdout } = await wavetankIn(folder, 'preflight', '--target', target);
    expect(stdout).toMatch(
      /failed +privileges .*GRANT UPDATE, DELETE ON `office`\.\* TO 'clerk'@'%'/,
    );
    expect(stdout).toMatch(
      /failed +pause db 1.* not injected, because its undo fails \(false: exit/,
    );
    expect(stdout).toMatch(/ok +kill db 1.* took effect, healed in/);
    expect([exitCode, stdout.split('\n').at(-1)]).toEqual([2, 'not ready: 2 checks failed']);
    expect(await contents()).toBe(before);
  });

  test('--force tries a fault whose undo fails only when there is nothing to undo', async () => {
    const before = await contents();
    const pause = {
      do: ['sh', '-c', 'touch paused && exec "$@"', 'sh', ...server.command('pause')],
      undo: ['sh', '-c', 'rm paused && exec "$@"', 'sh', ...server.command('continue')],
    };
    const target = server.target({ faults: { pause }, log: server.log });
    const { exitCode, rows } = await preflight('--target', target, '--force');
    expect(Object.values(rows).filter((row) => !String(row).startsWith('ok'))).toEqual([]);
    expect([exitCode, rows[`pause ${NAME}`]]).toEqual([0, expect.stringContaining('took effect')]);
    expect(await contents()).toBe(before);
  });

  test('a restart is a crash only if no fault of the trial has stopped the server', async () => {
    const [script = ''] = server.command('kill');
    // The uptime shows only a restart that comes some seconds after the first look.
    const late = (commands: string) => ['sh', '-c', `sleep 3; ${commands}`, script, '{name}'];
    const crashesOf = async (kill: object) =>
      (await preflight('--target', server.target({ faults: { kill } }))).rows.crashes;
    const kill = { do: late('"$0" kill "$1"'), undo: server.command('start') };
    expect(await crashesOf(kill)).toBeUndefined();

    // The rehearsal of this undo restarts the server and then fails, so no fault is injected.
    const ping = `until mariadb -h127.0.0.1 -P${server.port} -uroot -e 'DO 1'; do sleep 0.1; done`;
    const undo = late(`"$0" kill "$1"; "$0" start "$1"; ${ping}; false`);
    expect(await crashesOf({ ...kill, undo })).toBe(
      `failed: ${NAME} restarted without a fault on it`,
    );
  });

  test('no fault is injected while another run uses the database', async () => {
    await server.sql(
      `CREATE DATABASE busy; USE busy;
       CREATE TABLE wavetank_owner (place INT PRIMARY KEY, id VARCHAR(36), seen BIGINT);
       INSERT INTO wavetank_owner VALUES (1, '1@elsewhere-1', UNIX_TIMESTAMP())`,
    );
    const faults = { kill: { do: server.command('kill'), undo: server.command('start') } };
    const { rows } = await preflight('--target', server.target({ faults }, 'root', 'busy'));
    expect(rows).toMatchObject({
      database: expect.stringMatching(/^failed: another wavetank is using database busy/),
      [`kill ${NAME}`]: 'skipped: fix "database" first',
    });
  });

  test("a user's case is run, which shows the privileges that only it needs", async () => {
    await server.sql(
      'CREATE USER author; GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, DROP ON own.* TO author',
    );
    writeFileSync(join(folder, 'my-case.mjs'), CASE_THAT_ALTERS);
    const target = `--target=mysql://author@127.0.0.1:${server.port}/own`;
    const { rows } = await preflight('./my-case.mjs', target);
    expect(rows['trial run'] ?? JSON.stringify(rows)).toMatch(/^failed: .*ALTER command denied/);
  });
});

const CASE_THAT_ALTERS = `export default {
  name: 'alters',
  summary: 'needs ALTER',
  tables: ['CREATE TABLE t (id INT PRIMARY KEY)', 'ALTER TABLE t ADD COLUMN v INT'],
  client: () => () => ({ f: 'read', value: null, perform: async () => 1 }),
  rules: { anything: () => undefined },
};`;

describe('on a TiDB account without SUPER', () => {
  const MESSAGE = new TextEncoder().encode("#HY000privilege check for 'Super' fail");
  const DENIED = Uint8Array.of(
    MESSAGE.length + 3,
    0,
    0,
    1,
    0xff,
    8121 & 0xff,
    8121 >> 8,
    ...MESSAGE,
  );
  let serving: Serving;
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ port: serving.port, host: '127.0.0.1', noDelay: true });
    client.on('error', () => undefined).on('close', () => server.destroy());
    server.on('error', () => undefined).pipe(client);
    client.on('data', (bytes) =>
      bytes.includes('ADMIN CHECK') ? client.write(DENIED) : server.write(new Uint8Array(bytes)),
    );
  });
  let target = '';
  beforeAll(async () => {
    const cluster = { seed: '1', tidb: 1, tikv: 3, pd: 1, profile: 'v8.5.0', bugs: [] } as const;
    serving = await serve({
      world: () => liveWorld({ ...cluster, scaleDenominator: 1 }),
      port: 0,
      host: '127.0.0.1',
      hurryUs: HURRY_US,
      account: { user: 'root', password: '', plugin: 'mysql_native_password' },
      log: () => {},
      record: () => {},
      say: () => {},
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    target = `--target=mysql://root@127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  });
  afterAll(async () => {
    proxy.close();
    await serving.stop();
  });

  test.each(['preflight', 'run', 'soak'])(
    '%s of the ledger names the privilege at once',
    async (command) => {
      const { exitCode, stdout, stderr } = await wavetankIn(folder, command, 'ledger', target);
      expect([exitCode, stdout + stderr]).toEqual([
        2,
        expect.stringContaining('GRANT SUPER ON *.*'),
      ]);
    },
  );

  test('other cases do not need it', async () => {
    expect((await preflight('bank', target)).exitCode).toBe(0);
  });
});
