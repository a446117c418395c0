/** `shrink --keep` of a finding, with mock servers that have a seeded defect or lack it. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { PROGRAM } from '../../../testing/commands/program.ts';
import { LocalMachine } from '../testing/local-machine.ts';

const NAME = 'session-panic-connection-lost';

test('a kept finding fails without the store, and passes once its defect is fixed', async () => {
  const machine = new LocalMachine('mock-tidb');
  const { folder, environment: env } = machine;
  const mock = readFileSync(join(folder, 'bin', 'tidb-server'), 'utf8');
  machine.install('tidb-server', `export MOCK_DROPS_AT=1\n${mock}`);
  const wavetank = (line: string) =>
    execa(process.execPath, [PROGRAM, ...line.split(' ')], { cwd: folder, env, reject: false });
  writeFileSync(join(folder, 'own.sql'), 'CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (2);');
  // This is wall time. An idle machine reaches the defect in a second, and a busy one much later.
  const search = 'soak memory --target=local --scripts=own.sql --run-time=20s --seeds=1..1';
  const found = await wavetank(`${search} --nemesis=none --no-shrink --folder=store/night`);
  expect(found.exitCode, found.stdout).toBe(1);
  const finding = `store/night/runs/1/findings/${NAME}`;
  const kept = await wavetank(`shrink ${finding} --keep --budget=2s`);
  expect(kept.stdout, kept.stderr).toContain(`run --scenario=${NAME}`);
  rmSync(join(folder, 'store'), { recursive: true });
  rmSync(join(folder, 'own.sql'));

  const night = await wavetank(`soak --scenario=${NAME}`);
  expect(night.stdout, night.stderr).toContain('the kept failure has returned');
  machine.install('tidb-server', mock);
  const fixed = await wavetank(`run --scenario=${NAME} --json`);
  expect(JSON.parse(fixed.stdout)).toMatchObject({
    verdict: 'valid',
    counters: { scripts: { whole: 1, executions: 20 } },
  });

  const file = join(folder, 'kept', `${NAME}.finding.yaml`);
  writeFileSync(file, readFileSync(file, 'utf8').replace('CREATE TABLE', 'CREATE TABEL'));
  expect((await wavetank(`run --scenario=${NAME}`)).stdout).toMatch(/^\? unknown/);
  expect((await wavetank(`run --scenario=${NAME} --target=sim`)).exitCode).toBe(2);
  expect(machine.leftovers()).toEqual([]);
});
