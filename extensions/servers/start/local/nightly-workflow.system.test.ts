import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { initialized, step } from '../../../../testing/commands/workflow-steps.ts';
import { LocalMachine } from '../../testing/local-machine.ts';

test("the reason of a failed start is in the night's issue", async () => {
  const machine = await initialized('local', new LocalMachine('mock'));
  machine.install('pd-server', 'echo "no space left on device"; exit 1');
  expect((await step(machine, 'soak', { SEEDS: '1..', SOAK_FOR: '1m' })).exitCode).toBe(2);
  await step(machine, 'summarise the night');
  expect(readFileSync(join(machine.folder, 'outputs'), 'utf8')).toMatch(
    /^body<<.*no space left on device.*logs are in store\/\S*failed-start-/ms,
  );
});
