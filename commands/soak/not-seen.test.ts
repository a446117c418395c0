import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { inFolder } from '../../runner/soak/summary/soak-report.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import {
  SAMPLE_RESULTS,
  sampleResult,
  sampleSoakReport,
} from '../../testing/samples/sample-soak.ts';
import { saveNight } from '../../testing/samples/saved-night.ts';

const RED = SAMPLE_RESULTS.filter(({ seed }) => seed === '11');
const GREEN = ['v8.5.0', 'v6.5.0'].map((version, seed) =>
  sampleResult(`${seed}`, { target: `simulated TiDB ${version}` }),
);

test('a green night names its target, and the last night of each recent failure', async () => {
  const out = temporaryFolder();
  saveNight(out, 10, RED);
  expect(saveNight(out, 11, RED).notSeen).toBeUndefined();
  saveNight(out, 12, GREEN);
  const { stderr } = await wavetankIn(out, 'report', '--out=.', '--no-open');
  expect(stderr.split('\n')).toEqual([
    '✓ valid',
    '',
    'not seen since 2026-11-11: ledger.total-zero: summed to 12, not 0, at 0:01:10',
    'ledger-12, soak of ledger on simulated TiDB v6.5.0, v8.5.0: 2 valid, 0 invalid, 0 unknown',
    'trend: no earlier night has the same set-up',
  ]);
});

test('a cause that both soaks of a night had has one line, whatever their examples', async () => {
  const out = temporaryFolder();
  const failed = (cause: string) => RED.map((seed) => ({ ...seed, signature: 'pd.ids', cause }));
  saveNight(out, 10, failed('id 7'), { case: 'all' });
  saveNight(out, 10, failed('id 9'));
  saveNight(out, 11, GREEN, { case: 'all' });
  saveNight(out, 11, GREEN);
  const { stderr } = await wavetankIn(out, 'report', '--out=.', '--no-open');
  expect(stderr.match(/not seen/g)).toHaveLength(1);
});

test('a failure that recurs as an expected one, or with a variant, was seen', () => {
  const out = temporaryFolder();
  const failed = (signature: string) => [sampleResult('1', { outcome: 'invalid', signature })];
  saveNight(out, 10, failed('quota.clean-cancel'));
  const accepted = sampleResult('1', { expected: ['quota.clean-cancel'] });
  expect(saveNight(out, 11, [accepted]).notSeen).toBeUndefined();
  expect(saveNight(out, 12, failed('quota.clean-cancel: 1105')).notSeen).toBeUndefined();
});

test('a soak of another case, without a result, or weeks later says nothing of a failure', () => {
  const out = temporaryFolder();
  saveNight(out, 10, RED);
  expect(saveNight(out, 11, GREEN, { case: 'all' }).notSeen).toBeUndefined();
  expect(saveNight(out, 12, []).notSeen).toBeUndefined();
  expect(saveNight(out, 25, GREEN).notSeen).toBeUndefined();
});

test('a night that was downloaded is resumed in its present folder', () => {
  const report = sampleSoakReport(GREEN, { ending: 'time', maxUnknown: 1 });
  expect(inFolder(report, '/a copy').resume).toBe(
    `npx wavetank soak --resume "${resolve('/a copy')}" --max-unknown=1%`,
  );
});
