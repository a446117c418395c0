import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { PROGRAM } from '../../../testing/commands/program.ts';
import { LocalMachine } from '../testing/local-machine.ts';

const SOAK = 'soak bank --target=local --seeds=1 --nemesis=none --run-time=2s --folder=gate';

test('a soak is not continued with another build of a server', async () => {
  const machine = new LocalMachine('mock');
  const options = { cwd: machine.folder, env: machine.environment, reject: false };
  const wavetank = (line: string) =>
    execa(process.execPath, [PROGRAM, ...line.split(' ')], options);
  await wavetank(`${SOAK} --for=1ms`);
  // Without its summary, the soak is like one that was killed.
  rmSync(join(machine.folder, 'gate', 'summary.json'));
  appendFileSync(join(machine.folder, 'bin', 'tikv-server'), '\n# another build\n');
  for (const line of [SOAK, 'soak --resume=gate']) {
    expect(await wavetank(line)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('tikv-server has changed since the soak in gate began'),
    });
  }
});
