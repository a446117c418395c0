/** The scenario `memory-control`, which `init` writes and so every user's night runs. */
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../package-root.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { readResultsLog } from '../../testing/samples/sample-soak.ts';

/** The verdict and the failed check of each seed, in one combination. */
async function resultsOf(...flags: string[]): Promise<string[]> {
  const cwd = temporaryFolder();
  const scenario = [
    `--config=${join(packageRoot(), 'harness.config.yaml')}`,
    '--scenario=memory-control',
  ];
  const combination = ['--oom-action=cancel', '--executor-concurrency=1'];
  const args = [
    PROGRAM,
    'soak',
    ...scenario,
    ...combination,
    '--no-shrink',
    '--folder=soak',
    ...flags,
  ];
  await execa(process.execPath, args, { cwd, reject: false });
  return readResultsLog(join(cwd, 'soak', 'ledger.ndjson')).map(({ verdict, check }) =>
    verdict === 'valid' ? verdict : check,
  );
}

test('a victim that has grown unnoticed by the server limit still counts as the largest', async () => {
  expect(await resultsOf('--seeds=1013,1024')).toEqual(['valid', 'valid']);
});
