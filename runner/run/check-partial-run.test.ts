import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { RunReport } from '../../reports/model/run-report.ts';
import { targetName } from '../../reports/wording/target-name.ts';
import { lengthOfRun } from '../../reports/wording/target-wording.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { FILES, RunFolder, runsIn } from '../store/run-folder.ts';
import { checkPartialRun } from './check-partial-run.ts';

const temporary = mkdtempSync(join(tmpdir(), 'wavetank-partial-'));
afterAll(() => rmSync(temporary, { recursive: true }));

const FAILING = 'run bank --run-time 2s --seed 1 --bug txn.pointGetSkipsLock'.split(' ');

/** The report on a failing run of this target that has left only its options and its history. */
async function reportAfterKill(target?: string): Promise<RunReport> {
  const project = mkdtempSync(join(temporary, 'project-'));
  await wavetankIn(project, ...FAILING);
  const folder = new RunFolder(runsIn(join(project, 'store'))[0] as string);
  const { summary: _, options, ...record } = folder.readRecord();
  folder.writeRecord({ ...record, options: { ...options, ...(target && { target }) } });
  rmSync(folder.file(FILES.report));
  const report = await checkPartialRun(folder);
  expect(report?.summary.verdict).toBe('invalid');
  return report as RunReport;
}

test('a simulated run whose process died is still reported as a simulation', async () => {
  const { summary, phases, notChecked } = await reportAfterKill();
  expect(targetName(summary)).toBe('simulated TiDB v8.5.0');
  expect(lengthOfRun({ summary, phases })).toMatch(/ s, simulated$/);
  expect(notChecked.join('\n')).not.toContain('real servers');
});

test('a run on real servers whose process died names no version that it has not seen', async () => {
  const { summary } = await reportAfterKill('mysql://root@127.0.0.1:4000/test');
  expect(targetName(summary)).toBe('real servers');
});
