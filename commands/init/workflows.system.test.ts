import { readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { LocalMachine } from '../../extensions/servers/testing/local-machine.ts';
import { packageRoot } from '../../package-root.ts';
import { findProgram } from '../../runner/settings/find-program.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { systemProgram } from '../../testing/programs/system-package.ts';

const WORKFLOW = '.github/workflows/wavetank-nightly.yml';

async function initialized(target: string): Promise<LocalMachine> {
  const machine = new LocalMachine('mock');
  await wavetankIn(machine.folder, 'init', `--target=${target}`);
  machine.install(
    'npx',
    `while [ "$1" != wavetank ]; do shift; done; shift; exec '${process.execPath}' '${PROGRAM}' "$@"`,
  );
  machine.install('gh', 'if [ "$2" = list ]; then echo "$OPEN_ISSUE"; else echo "$@"; fi');
  return machine;
}

/** Runs a step as GitHub does for `shell: bash`. */
async function step(
  { folder, environment }: LocalMachine,
  name: string,
  env: Record<string, string> = {},
): Promise<{ readonly exitCode?: number; readonly stdout: string }> {
  const { soak, notify } = parse(readFileSync(join(folder, WORKFLOW), 'utf8')).jobs;
  const { run } = [...soak.steps, ...notify.steps].find((each) => each.name === name);
  const ofRunner = {
    RUNNER_TEMP: folder,
    GITHUB_OUTPUT: 'outputs',
    GITHUB_STEP_SUMMARY: 'summary',
    NIGHT: '1',
  };
  return execa('bash', ['-eo', 'pipefail', '-c', run], {
    cwd: folder,
    env: { ...environment, ...ofRunner, ...env },
    reject: false,
  });
}

test('all workflows pass actionlint, with ShellCheck', async () => {
  const tools = join(tmpdir(), 'wavetank-actionlint', 'bin');
  const [actionlint = '', shellcheck] = ['actionlint', 'shellcheck'].map(
    (name) => findProgram(join(tools, name)) ?? systemProgram(name, name),
  );
  const own = join(packageRoot(), '.github/workflows');
  const files = readdirSync(own).map((name) => join(own, name));
  for (const target of ['sim', 'local'])
    files.push(join((await initialized(target)).folder, WORKFLOW));
  const { stdout, exitCode } = await execa(actionlint, [`-shellcheck=${shellcheck}`, ...files], {
    reject: false,
  });
  expect([stdout, exitCode]).toEqual(['', 0]);
});

test("the reason of a failed start is in the night's issue", async () => {
  const machine = await initialized('local');
  machine.install('pd-server', 'echo "no space left on device"; exit 1');
  expect((await step(machine, 'short runs', { SEEDS: '1', SHORT_FOR: '1m' })).exitCode).toBe(2);
  await step(machine, 'summarise the night');
  const OVERVIEW = readFileSync(join(machine.folder, 'outputs'), 'utf8');
  const { stdout } = await step(machine, 'report the night in an issue', {
    RESULT: 'failure',
    OVERVIEW,
  });
  expect(stdout).toMatch(
    /^issue create .*no space left on device.*logs are in store\/\S*failed-start-/s,
  );
});

test('a night that passes updates the open issue, and opens none', async () => {
  const machine = await initialized('sim');
  const calls = async (OPEN_ISSUE: string): Promise<string> =>
    (await step(machine, 'report the night in an issue', { RESULT: 'success', OPEN_ISSUE })).stdout;
  expect(await calls('7')).toContain('issue comment 7 --body This night passed.');
  expect(await calls('')).toBe('');
});

test.each([
  [
    '✗ invalid: lost data in seed 7; causes: 2 new, 1 known',
    'Lost data in seed 7: ',
    ': 2 new, 1 known',
  ],
  ['✗ invalid: a leak in seed 12', 'A leak in seed 12: ', ''],
  ['? unknown: causes: 1 new, 0 known', '', ': 1 new, 0 known'],
])(
  'the title of the issue for "%s" begins with the worst harm and its seed',
  async (OVERVIEW, harm, counts) => {
    const night = { RESULT: 'failure', TITLE: 'The nightly Wavetank soak failed', OVERVIEW };
    const { stdout } = await step(await initialized('sim'), 'report the night in an issue', night);
    expect(stdout).toContain(`--title ${harm}The nightly Wavetank soak failed${counts} --body`);
  },
);
