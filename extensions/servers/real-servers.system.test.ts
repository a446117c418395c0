import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RunReport } from '../../reports/model/run-report.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { systemProgram } from '../../testing/programs/system-package.ts';

const EXAMPLE = fileURLToPath(new URL('../../examples/mariadb.yaml', import.meta.url));

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-real-'));
  systemProgram('mariadbd', 'mariadb-server');
});
afterAll(() => rmSync(folder, { recursive: true }));

test('MariaDB passes the ledger through kills and a pause', async () => {
  const plan = join(folder, 'plan.yaml');
  writeFileSync(
    plan,
    `faults:
  - { at: 2s, until: 3s, fault: kill, target: mariadb-0 }
  - { at: 5s, until: 6500ms, fault: pause, target: mariadb-0 }
  - { at: 8s, until: 9s, fault: kill, target: mariadb-0 }\n`,
  );
  const where = [`--target=processes:${EXAMPLE}`, '--no-config', '--out', folder, '--plan', plan];
  const size = [
    '--seed=1',
    '--run-time=11s',
    '--concurrency=10',
    '--transfers-per-second=200',
    '--json',
    '--quiet',
  ];
  const run = [PROGRAM, 'run', 'ledger', ...where, ...size];
  const { exitCode } = await execa(process.execPath, run, { cwd: folder, reject: false });
  const [name = ''] = readdirSync(join(folder, 'ledger'));
  const text = readFileSync(join(folder, 'ledger', name, 'report.json'), 'utf8');
  const { summary, notChecked } = JSON.parse(text) as RunReport;
  expect(summary.checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
  expect(exitCode).toBe(0);
  expect(summary.profile).toMatch(/^MariaDB \d/);
  expect(summary.faults.map(({ tookEffect, healed }) => tookEffect && healed)).toEqual([
    true,
    true,
    true,
  ]);
  expect(notChecked.join()).toContain('Server internals');
});
