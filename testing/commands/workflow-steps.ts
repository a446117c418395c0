/** Writes the nightly workflow with `wavetank init`, and runs its steps one at a time. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { wavetankIn } from './command-line.ts';
import { TestMachine } from './machine.ts';
import { PROGRAM } from './program.ts';

export const WORKFLOW = '.github/workflows/wavetank-nightly.yml';

/** Adds the files by which `init` recognises a checkout of TiDB. */
export function imitateTidb(folder: string): void {
  writeFileSync(join(folder, 'go.mod'), 'module github.com/pingcap/tidb\r\n\r\ngo 1.23\r\n');
  writeFileSync(join(folder, 'Makefile'), 'server:\n');
}

export async function initialized(
  target: string,
  machine = new TestMachine(),
): Promise<TestMachine> {
  await wavetankIn(machine.folder, 'init', `--target=${target}`);
  machine.install(
    'npx',
    `while [ "$1" != wavetank ]; do shift; done; shift; exec '${process.execPath}' '${PROGRAM}' "$@"`,
  );
  machine.install('gh', 'if [ "$2" = list ]; then echo "$OPEN_ISSUE"; else echo "$@"; fi');
  return machine;
}

/** Runs a step as GitHub does for `shell: bash`. */
export async function step(
  { folder, environment }: TestMachine,
  name: string,
  env: Record<string, string> = {},
): Promise<{ readonly exitCode?: number; readonly stdout: string }> {
  const { soak, notify } = parse(readFileSync(join(folder, WORKFLOW), 'utf8')).jobs;
  const { run } = [...soak.steps, ...notify.steps].find((each) => each.name === name);
  const ofRunner = {
    GITHUB_ACTIONS: 'true',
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
