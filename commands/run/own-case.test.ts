import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import { RunFolder, runsIn } from '../../runner/store/run-folder.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { counterCase, newProject, SHORT } from '../../testing/commands/own-case.ts';

const NEMESIS = `export default { name: 'nap', generate: ({ startUs: atUs }) =>
  ({ untilUs: atUs + 1e6, faults: [{ atUs, untilUs: atUs + 1e4, fault: 'pause', target: 'pd-2' }] }) };`;

function runIn(project: string): RunFolder {
  return new RunFolder(runsIn(join(project, 'store'))[0] ?? '');
}

test('a run is repeated after its project has moved, also with absolute paths', async () => {
  const [before, after] = [newProject(), join(newProject(), 'moved')];
  mkdirSync(join(before, 'chaos'));
  writeFileSync(join(before, 'chaos/steps.mjs'), counterCase());
  writeFileSync(join(before, 'chaos/nap.mjs'), NEMESIS);
  const flags = ['--nemesis=chaos/nap.mjs', '--run-time=100ms', '--seed=1'];
  await wavetankIn(before, 'run', 'chaos/steps.mjs', ...flags);
  const { project: _, ...withAbsolutePaths } = runIn(before).readRecord();
  expect(withAbsolutePaths.options.case).toContain(before);
  renameSync(before, after);
  const run = runIn(after);
  expect(readFileSync(run.file('run.json'), 'utf8')).not.toContain(before);
  const { replayCommand, summary } = readStoredReport(run.path);
  const again = await wavetankIn(after, ...replayCommand.split(' ').slice(2), '--json');
  expect(JSON.parse(again.stdout)).toMatchObject({ hash: summary.hash });
  expect((await wavetankIn(newProject(), 'replay', run.path)).stdout).toMatch(/^same/);
  run.writeJson('run.json', withAbsolutePaths);
  expect((await wavetankIn(after, 'replay', run.path)).stdout).toMatch(/^same/);
});

test.each([
  ['', ''],
  [
    ' with module variables',
    'await session.execute("SELECT " + ++calls); if (calls > 12) return 0;',
  ],
  [' with a user lock', `await session.execute("SELECT GET_LOCK('a', 0)");`],
])('the report of a small run%s has all statements with their values', async (_, code) => {
  const project = newProject();
  const text = counterCase().replace('perform(session) {', `$& ${code}`);
  writeFileSync(join(project, 'steps.mjs'), `let calls = 0; ${text}`);
  await wavetankIn(project, 'run', './steps.mjs', ...SHORT);
  const { retraced, sequence, summary } = readStoredReport(runIn(project).path);
  const update = 'UPDATE steps SET n = n + 2, note = 0 WHERE id = 1';
  expect(retraced?.steps.filter(({ sql }) => sql === update)).toHaveLength(summary.operations.ok);
  expect(sequence?.events.map((event) => event.text)).toContain(update);
});
