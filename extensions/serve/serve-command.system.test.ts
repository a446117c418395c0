import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { createConnection } from 'mysql2/promise';
import { describe, expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { PROGRAM } from '../../testing/commands/program.ts';

function wavetank(...args: string[]) {
  return execa(process.execPath, [PROGRAM, ...args], { reject: false });
}

/** The line that a server prints once it can be reached; its errors if it ends before that. */
async function firstLine(server: ReturnType<typeof wavetank>): Promise<string> {
  const { stdout } = server;
  // `iterable()` would wait for the end of the process when it is left.
  const lines = createInterface({ input: stdout });
  const line = once(lines, 'line').then(([text]) => String(text));
  return Promise.race([line, server.then(({ stderr }) => `ended: ${stderr}`)]);
}

describe('wavetank serve', () => {
  test('prints its address, serves, refuses a port in use, and exits 0 on Ctrl-C', async () => {
    const out = mkdtempSync(join(tmpdir(), 'wavetank-serve-'));
    const flags = ['--port', '0', '--seed', '7', '--password', 'p', '--out', out];
    const server = wavetank('serve', ...flags);
    const line = await firstLine(server);
    const said =
      /^serving v8\.5\.0 with 1 TiDB, 3 TiKV, 3 PD, seed 7 on 127\.0\.0\.1:(\d+) \(Ctrl-C stops it\): mysql -h 127\.0\.0\.1 -P \1 -u root -p test$/;
    expect(line).toMatch(said);
    const port = said.exec(line)?.[1] ?? '';
    const connection = await createConnection({
      host: '127.0.0.1',
      port: Number(port),
      user: 'root',
      password: 'p',
    });
    expect((await connection.query('SELECT 1 AS one'))[0]).toEqual([{ one: 1 }]);
    const second = await wavetankIn('.', 'serve', '--port', port);
    expect([second.exitCode, second.stderr, second.stdout]).toEqual([
      2,
      `wavetank: --port: cannot listen on 127.0.0.1:${port}: the port is in use`,
      '',
    ]);
    const third = await wavetank('serve', '--port', '0', '--pd-port', port, '--out', out);
    expect([third.exitCode, third.stderr]).toEqual([2, expect.stringMatching(/--pd-port: cannot/)]);
    await expect(connection.query('SELECT nothing')).rejects.toThrow();
    server.kill('SIGINT');
    connection.on('error', () => {});
    const { exitCode, stdout } = await server;
    expect(exitCode).toBe(0);
    const folder =
      /^the nodes write tidb\.log below (\S+\/serve\/\S+-7)\/$/m.exec(stdout)?.[1] ?? '';
    const log = readFileSync(join(folder, 'tidb-0/tidb.log'), 'utf8');
    expect(log).toContain('["command dispatched failed"]');
    rmSync(out, { recursive: true });
  });

  test.each([
    ['--port 99999', /--port: expected a whole number from 0 to 65535, got "99999"/],
    ['--auth md5', /--auth: expected one of caching_sha2_password, mysql_native_password/],
    ['--nemesis earthquake', /unknown nemesis "earthquake"/],
  ])('%s is refused with one line and exit code 2', async (flags, line) => {
    const { exitCode, stderr } = await wavetankIn('.', 'serve', ...flags.split(' '));
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(line);
    expect(stderr.split('\n')).toHaveLength(1);
  });
});
