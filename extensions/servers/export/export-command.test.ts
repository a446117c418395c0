import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import type { CommandExit } from '../../../testing/commands/in-process.ts';
import { temporaryProjects } from '../../../testing/commands/projects.ts';

const project = temporaryProjects();

async function planOf(...flags: readonly string[]): Promise<string> {
  return (await wavetankIn(tmpdir(), 'plan', 'ledger', '--seed=7', '--no-config', ...flags)).stdout;
}

function exportOf(plan: string, ...flags: readonly string[]): Promise<CommandExit> {
  const file = project('export', { 'plan.yaml': plan });
  return wavetankIn(tmpdir(), 'export', `--chaos-mesh=${file}`, ...flags);
}

test('the default plan gives a Workflow, and two lines say what that lacks', async () => {
  const { exitCode, stdout, stderr } = await exportOf(await planOf());
  expect(stderr.split('\n')).toEqual([
    expect.stringMatching(/skipped \d+ of [\d,]+ faults.*: fault points \(\d+\)/),
    expect.stringContaining('--nemesis random_kill'),
  ]);
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/kind: Workflow.*PodChaos/s)]);
});

test('faults that were asked for are skipped only with --skip-unsupported', async () => {
  const plan = await planOf('--nemesis=pause,random_kill');
  const { exitCode, stderr } = await exportOf(plan);
  expect(exitCode).toBe(2);
  expect(stderr).toMatch(/^.* pause \S+ and \d+ more: .*\n.*add --skip-unsupported.*$/);
  expect((await exportOf(plan, '--skip-unsupported')).exitCode).toBe(0);
});

test('a mix of which nothing can be exported is refused', async () => {
  const plan = 'faults: [{ at: 1s, until: 2s, nemesis: mix, fault: pause, target: pd-0 }]';
  expect(await exportOf(plan)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('cannot suspend'),
  });
});
