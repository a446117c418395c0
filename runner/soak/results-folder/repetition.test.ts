/** Only a repetition clears a failure: the same seed, with the same settings, run to its end. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { type LatestResults, latestOf } from '../../../reports/store-index/latest.ts';
import { nightGrid } from '../../../reports/store-index/night-grid.ts';
import { openHarmOf } from '../../../reports/store-index/open-harm.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { sampleEnd, sampleResult } from '../../../testing/samples/sample-soak.ts';
import type { Settings } from '../../settings/settings.ts';
import { ResultsLog } from '../folder/results-log.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import { SOAK_FILES, SoakFolder } from '../folder/soak-folder.ts';
import { SUMMARY_FORMAT } from '../read/summary.ts';
import { composeSoakReport } from '../summary/soak-report.ts';
import { SHORT_RUNS } from '../swarm-run-time.ts';
import { readStore } from './read-store.ts';

type Subject = NonNullable<Parameters<typeof SoakFolder.create>[4]> & { readonly pins?: Settings };
type Soak = readonly [results: readonly SeedResult[], subject?: Subject];

const valid = (seed: string, differs = {}): SeedResult => sampleResult(seed, differs);
const lost = (seed: string): SeedResult =>
  sampleResult(seed, { outcome: 'invalid', check: 'ledger.acked-present', cause: 'lost' });
const FAILED: Soak = [[valid('2'), lost('4')], { shard: { part: 1, of: 2 } }];
const OTHERS = [valid('2'), valid('3')];
const ALL = [...OTHERS, valid('4')];

afterEach(() => {
  vi.unstubAllEnvs();
  vi.useRealTimers();
});

function save(out: string, hour: number, [results, { pins = {}, ...subject } = {}]: Soak): string {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.UTC(2027, 0, 1, hour) });
  const swarm = { pins, nemeses: [], runTime: SHORT_RUNS };
  const plan = { case: 'ledger', swarm, checkDeterminism: false };
  const folder = SoakFolder.create(out, undefined, plan, '2..4', subject);
  const log = new ResultsLog(folder.file(SOAK_FILES.results));
  for (const result of results) log.append(result);
  log.flush();
  const end = { ...sampleEnd(log), logBytes: log.bytes };
  const report = composeSoakReport({ folder, end, range: '2..4', index: '', maxUnknown: 100 });
  folder.write(SOAK_FILES.summary, JSON.stringify(SUMMARY_FORMAT.stamp(report)));
  return folder.file(SOAK_FILES.summary);
}

/** Whether the index still shows lost data, for its last night or as not tested again. */
function showsLoss(out: string): boolean {
  const store = readStore(out);
  const latest = latestOf(store) as LatestResults;
  const open = openHarmOf(store, nightGrid(store), latest);
  return [...latest.harms, open?.harm].some((one) => one?.harm === 'lost data');
}

const LATER: readonly (readonly [string, Soak, isCleared: boolean])[] = [
  ['passes the seed', [ALL], true],
  ['passes as many other seeds', [OTHERS], false],
  ['cuts the seed short', [[...OTHERS, valid('4', { endedEarly: true })]], false],
  ['leaves checks of the seed undecided', [[...OTHERS, valid('4', { isCutShort: true })]], false],
  ['generates the seed again', [[...OTHERS, valid('4', { newerGenerator: true })]], false],
  ['tolerates that the seed is unknown', [[...OTHERS, valid('4', { outcome: 'unknown' })]], false],
  ['passes the seed with other settings', [ALL, { pins: { tikv: 5 } }], false],
];

test.each(LATER)('after lost data in a shard, a soak of that night %s', (_, later, isCleared) => {
  const out = temporaryFolder();
  save(out, 1, FAILED);
  save(out, 2, later);
  expect(latestOf(readStore(out))?.verdict).toBe(isCleared ? 'valid' : 'invalid');
  expect(showsLoss(out)).toBe(!isCleared);
});

test.each(LATER)('after lost data in a shard, the next night %s', (_, later, isCleared) => {
  const out = temporaryFolder();
  save(out, 1, FAILED);
  save(out, 25, later);
  expect(showsLoss(out)).toBe(!isCleared);
});

test.each(LATER)('after lost data in an older release, a soak %s', (_, later, isCleared) => {
  const out = temporaryFolder();
  const summary = save(out, 1, FAILED);
  const text = readFileSync(summary, 'utf8');
  writeFileSync(summary, text.replace(',"passed":"2","failed":"4"', ''));
  expect(readFileSync(summary, 'utf8')).not.toBe(text);
  save(out, 2, later);
  expect(latestOf(readStore(out))?.verdict).toBe(isCleared ? 'valid' : 'invalid');
});

test('a soak that has the same failure again, as a merged one has, supersedes the shard', () => {
  const out = temporaryFolder();
  save(out, 1, FAILED);
  save(out, 2, [[...OTHERS, lost('4')]]);
  expect(latestOf(readStore(out))?.results).toHaveLength(1);
});

test('within one commit, another binary that passes is no fix', () => {
  const out = temporaryFolder();
  vi.stubEnv('GITHUB_SHA', 'a'.repeat(40));
  save(out, 1, [[lost('4')], { digests: { 'tidb-server': '1' } }]);
  save(out, 2, [ALL, { digests: { 'tidb-server': '2' } }]);
  expect(latestOf(readStore(out))?.verdict).toBe('invalid');
});
