import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { counterCase, newProject, SHORT } from '../../testing/commands/own-case.ts';

test('replay notices a changed bound value, result or rule, and prints the verdict', async () => {
  const project = newProject();
  const after = (change: Parameters<typeof counterCase>[0], ...args: string[]) => {
    writeFileSync(join(project, 'steps.mjs'), counterCase(change));
    return wavetankIn(project, ...args);
  };
  expect((await after({}, 'run', './steps.mjs', ...SHORT)).exitCode).toBe(1);
  for (const [change, exitCode, output] of [
    [{}, 0, /^same: .* \(invalid\)$/],
    [{ step: 1 }, 1, /^different: .* is now valid\nin step #1, "value" was 2 and is now 1; /],
    [{ note: 1 }, 1, /^different: .* is still invalid\nsteps.no-gap fails again.*\nthe traces /],
    [{ offset: 1 }, 1, /^different: .* is still invalid\n.*\n.*"value" was 2 and is now 3; /],
    [{ slack: 1000 }, 1, /^different: .* is now valid\nthe same history gets another result/],
  ] as const) {
    const stdout = expect.stringMatching(output);
    expect(await after(change, 'replay')).toMatchObject({ exitCode, stdout });
  }
  const { stdout } = await after({ step: 1 }, 'replay', '--json');
  expect(JSON.parse(stdout)).toMatchObject({ same: false, verdict: 'valid' });
});
