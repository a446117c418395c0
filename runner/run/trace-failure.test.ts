import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { renderText } from '../../reports/text/text.ts';
import { readStoredReport } from '../report/stored-report.ts';
import { resolveOptions } from '../settings/options.ts';
import { RunFolder } from '../store/run-folder.ts';
import { SILENT } from './progress.ts';
import { run } from './run.ts';
import { traceSavedRun } from './trace-failure.ts';

test('an interrupted replay leaves the verdict, and is completed later', async () => {
  const out = mkdtempSync(join(tmpdir(), 'wavetank-trace-'));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const load = { preset: 'hot', nemeses: [], runTimeUs: 50_000 } as const;
  const options = resolveOptions('bank', { ...load, bugs: ['txn.pointGetSkipsLock'] }, () => '1');
  let isReplaying = false;
  const say = (text: string): void => {
    isReplaying ||= text.startsWith('repeating the run');
  };
  const first = await run({
    options,
    out,
    progress: { ...SILENT, say },
    stopping: () => isReplaying,
  });
  const { runDir, verdict } = first.summary;
  expect([verdict, first.retraced]).toEqual(['invalid', undefined]);
  expect(renderText(first, { colour: false })).toContain('npx wavetank report ');

  await traceSavedRun(new RunFolder(runDir), { progress: SILENT, stopping: () => false });
  const completed = readStoredReport(runDir);
  expect(completed.retraced?.steps.map(({ sql }) => sql)).toContain('COMMIT');
  expect(renderText(completed, { colour: false })).not.toContain('npx wavetank report ');
});
