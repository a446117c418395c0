import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../package-root.ts';
import type { TestMachine } from '../../testing/commands/machine.ts';
import { initialized, step, WORKFLOW } from '../../testing/commands/workflow-steps.ts';

const TITLE = 'the nightly Wavetank soak failed';
const SHORT = 'bank --run-time 2s --no-shrink';

/** Only the first soak gets the flags in `DEFECT`, so the reference run is always valid. */
function shorten({ folder }: TestMachine): void {
  const text = readFileSync(join(folder, WORKFLOW), 'utf8')
    .replace(/soak\s+--seeds/, `soak ${SHORT} $DEFECT --seeds`)
    .replace(/ledger --run-time 2h.*?--no-shrink/s, `${SHORT} --seeds 2`)
    .replace('ledger --run-time 6h', SHORT);
  writeFileSync(join(folder, WORKFLOW), text);
}

async function released(): Promise<TestMachine> {
  const machine = await initialized('sim');
  const stored = join(packageRoot(), 'testing/releases/0.9.0/wavetank-nightly.yml');
  copyFileSync(stored, join(machine.folder, WORKFLOW));
  copyFileSync(
    join(dirname(stored), 'harness.config.yaml'),
    join(machine.folder, 'harness.config.yaml'),
  );
  shorten(machine);
  return machine;
}

async function runNight(machine: TestMachine, night: number, DEFECT: string) {
  const env = {
    NIGHT: `${night}`,
    GITHUB_RUN_ID: `${night}`,
    GITHUB_OUTPUT: `outputs-${night}`,
    GITHUB_STEP_SUMMARY: `summary-${night}`,
    SEEDS: '1',
    LEDGER_SEEDS: '3',
    SHORT_FOR: '1m',
    LEDGER_FOR: '1m',
    DEFECT,
  };
  const exitCodes = [];
  for (const name of ['short runs', 'reference run', 'long ledger runs', 'summarise the night'])
    exitCodes.push((await step(machine, name, env)).exitCode);
  const read = (file: string): string => readFileSync(join(machine.folder, file), 'utf8');
  return { exitCodes, summary: read(env.GITHUB_STEP_SUMMARY), outputs: read(env.GITHUB_OUTPUT) };
}

const BUG = '--bug txn.pointGetSkipsLock';

test('the workflow of 0.9.0 keeps exit codes and titles, and leads with the harm', async () => {
  const machine = await released();
  const first = await runNight(machine, 1, BUG);
  expect(first.exitCodes).toEqual([1, 0, 0, 0]);
  expect(first.summary.match(/^### .*/gm)).toEqual(['### ✗ invalid: corrupt data in seed 1']);
  expect(first.outputs).toMatch(new RegExp(`^Corrupt data in seed 1: ${TITLE}`, 'm'));
  const second = await runNight(machine, 2, '');
  expect(second.exitCodes).toEqual([0, 0, 0, 0]);
  expect(second.outputs).toContain('passed last night');
});

test('a healthy night stays green in a repository without issues', async () => {
  const { folder } = await initialized('sim');
  const [first] = parse(readFileSync(join(folder, WORKFLOW), 'utf8')).jobs.notify.steps;
  expect(first.run).toContain('gh issue list');
  expect(first['continue-on-error']).toContain("needs.soak.result == 'success'");
});
