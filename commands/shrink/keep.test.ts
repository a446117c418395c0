import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { configFileToAddTo } from '../../runner/request/config-file.ts';
import { saveEditedFile } from '../../runner/store/claim/edit-file.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { keepRun } from './keep.ts';

const MINE = 'scenarios:\n  mine: { case: bank }\n';

function projectWith(name: string): { project: string; file: string } {
  const project = temporaryFolder();
  writeFileSync(join(project, name), MINE);
  return { project, file: join(project, name) };
}

test('what the user saves while --keep works stays in the configuration', async () => {
  const { project, file } = projectWith('harness.config.yaml');
  const [config, plan] = [join(project, 'config.yaml'), join(project, 'plan.yaml')];
  writeFileSync(config, 'case: bank\nseed: 1\nrun-time: 100ms\n');
  writeFileSync(plan, 'faults: []\n');
  const keeping = keepRun({ check: 'bank.balances', config, plan } as ShrinkReport, file);
  const added = '  bank.balances: { case: register }\n';
  appendFileSync(file, added);
  expect((await keeping).name).toBe('bank.balances-2');
  expect(readFileSync(file, 'utf8').replace(/ {2}bank.balances-2:\n( {4}.*\n)+/, '')).toBe(
    MINE + added,
  );
});

test.each([undefined, Buffer.from('older')])('a file that has changed is not written', (read) => {
  const { file } = projectWith('harness.config.yaml');
  expect(saveEditedFile(file, read, Buffer.from('older, and more'))).toBe(false);
  expect(readFileSync(file, 'utf8')).toBe(MINE);
});

test('--keep adds to the file that --config names, or else to the one that a soak reads', () => {
  const before = process.cwd();
  process.chdir(projectWith('harness.config.yml').project);
  onTestFinished(() => process.chdir(before));
  expect([undefined, false as const, 'night.yaml'].map((one) => configFileToAddTo(one))).toEqual([
    'harness.config.yml',
    'harness.config.yml',
    'night.yaml',
  ]);
});

test('--keep begins no second configuration below that of a project', async () => {
  const below = join(projectWith('harness.config.yml').project, 'tests');
  mkdirSync(below);
  expect(await wavetankIn(below, 'shrink', '--keep')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/--config=.*harness\.config\.yml/),
  });
});
