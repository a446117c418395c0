import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openSession } from '../../../runner/mysql-client/open-session.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { PROGRAM } from '../../../testing/commands/program.ts';
import {
  type ExistingMariaDb,
  startExistingMariaDb,
} from '../../../testing/programs/existing-mariadb.ts';
import { systemProgram } from '../../../testing/programs/system-package.ts';

let servers: ExistingMariaDb;
const home = mkdtempSync(join(tmpdir(), 'wavetank-soak-target-'));
beforeAll(async () => {
  servers = await startExistingMariaDb('--innodb-flush-log-at-timeout=600');
});
afterAll(() => {
  servers.stop();
  rmSync(home, { recursive: true });
});

async function databases(): Promise<string> {
  const session = await openSession(servers.port, 'root');
  const { rows } = await session.execute('SHOW DATABASES');
  session.close();
  return rows.join();
}

/**
 * A target whose kill loses the last second of commits. Until then the server is durable: if the
 * kill could lose the accounts too, the clients would fail for the whole liveness bound.
 */
function lossyTarget(): string {
  const client = `${systemProgram('mariadb', 'mariadb-client')} --no-defaults -h 127.0.0.1`;
  const stopFlushing = 'SET GLOBAL innodb_flush_log_at_trx_commit = 0';
  const script = `${client} -P ${servers.port} -u root -e '${stopFlushing}'; sleep 1; exec "$@"`;
  const kill = ['sh', '-c', script, 'sh', ...servers.command('kill')];
  return servers.target({ faults: { kill: { do: kill, undo: servers.command('start') } } });
}

test('a soak on real servers finds lost writes, and leaves the database as it was', async () => {
  const before = await databases();
  const where = ['--target', lossyTarget(), '--folder', 'night', '--no-config'];
  const load = ['--nemesis=pod_kill', '--run-time=8s', '--accounts=20', '--seeds=1'];
  const soak = [PROGRAM, 'soak', 'ledger', ...where, ...load, '--quiet'];
  const { exitCode, stderr } = await execa(process.execPath, soak, { cwd: home, reject: false });
  const ledger = readFileSync(join(home, 'night', 'ledger.ndjson'), 'utf8');
  expect([exitCode, stderr]).toEqual([1, '']);
  expect(JSON.parse(ledger)).toMatchObject({ outcome: 'invalid', check: 'ledger.acked-present' });
  expect(await databases()).toBe(before);
});

test.each([
  ['--nemesis=loss', /cannot inject loss into .*: its kind has no command for that/],
  ['--check-determinism', /--check-determinism needs the simulated cluster/],
  ['--tikv-replicas=4', /--tikv-replicas=4: the target has 0/],
  ['--async-commit=off', /--async-commit: works only with the simulated cluster/],
])('%s is refused on real servers', async (flag, refusal) => {
  const soak = ['soak', '--target', `processes:${servers.file}`, flag, '--no-config'];
  const { exitCode, stderr } = await wavetankIn(home, ...soak);
  expect([exitCode, stderr]).toEqual([2, expect.stringMatching(refusal)]);
});
