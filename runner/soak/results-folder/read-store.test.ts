import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { sampleSoakReport } from '../../../testing/samples/sample-soak.ts';
import { resolveOptions } from '../../settings/options.ts';
import type { RunRecord } from '../../store/read/record.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { versions } from '../../store/version.ts';
import { INDEX, SOAK_FILES, SoakFolder } from '../folder/soak-folder.ts';
import { SHORT_RUNS } from '../swarm-run-time.ts';
import { readStore } from './read-store.ts';
import { addToIndex } from './write-index.ts';

const SWARM = { pins: {}, nemeses: [], runTime: SHORT_RUNS };
const PLAN = { case: 'ledger', swarm: SWARM, checkDeterminism: false };

let out = '';
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'wavetank-store-'));
});
afterEach(() => {
  rmSync(out, { recursive: true });
  vi.unstubAllEnvs();
});

/** A run that started and never finished. */
function leaveRun(store: string, seed: string, startedAt: string): RunFolder {
  const options = resolveOptions('ledger', { seed, preset: 'hot', nemeses: [] }, () => '1');
  const folder = RunFolder.create(store, options, startedAt);
  const schema = 'wavetank.record/1';
  const record: RunRecord = {
    historyFormat: 2,
    schema,
    startedAt,
    versions: versions(),
    platform: '',
    options,
  };
  folder.writeJson('run.json', record);
  return folder;
}

test('an empty store, or a missing one, has an empty index', () => {
  expect(readStore(out)).toEqual({ runs: [], soaks: [] });
  expect(readStore(join(out, 'nothing'))).toEqual({ runs: [], soaks: [] });
});

test('runs come newest first, including those saved by soaks', () => {
  vi.stubEnv('CI_COMMIT_SHA', '0123456789abcdef');
  const soak = SoakFolder.create(out, undefined, PLAN, '1..9');
  leaveRun(out, '7', '2026-11-21T09:00:00.000Z');
  leaveRun(soak.runsOf('8'), '8', '2026-11-21T10:00:00.000Z');
  leaveRun(out, '9', '2026-11-21T11:00:00.000Z').write('report.html', '');
  const { runs, soaks } = readStore(out);
  const [{ name = '' } = {}] = soaks;
  expect(runs.map(({ seed, soak, report, folder }) => [seed, soak, report, folder])).toEqual([
    ['9', '', 'ledger/20261121T110000Z-9/report.html', 'ledger/20261121T110000Z-9'],
    ['8', name, '', `soak/${name}/runs/8/ledger/20261121T100000Z-8`],
    ['7', '', '', 'ledger/20261121T090000Z-7'],
  ]);
  expect(runs[0]).toMatchObject({ verdict: 'unknown', cause: expect.stringContaining('killed') });
  expect(runs[0]).toMatchObject({ configuration: 'hot, no nemesis', commit: '01234567' });
});

test('a soak has the content of its summary, and links to the runs that it still has', () => {
  const soak = SoakFolder.create(out, undefined, PLAN, '1..12');
  expect(readStore(out).soaks[0]).toMatchObject({ verdict: 'unknown', failures: [], summary: '' });
  soak.write(SOAK_FILES.summary, JSON.stringify(sampleSoakReport()));
  const run = 'runs/9/ledger/20261121T094631Z-9';
  mkdirSync(soak.file(run), { recursive: true });
  soak.write(`${run}/report.html`, '');
  const [indexed] = readStore(out).soaks;
  expect(indexed).toMatchObject({
    verdict: 'invalid',
    seeds: '1..12',
    unsavedSeeds: 12,
    outcomes: [
      ['valid', 8],
      ['hung', 1],
      ['invalid', 3],
    ],
  });
  expect(indexed?.failures.slice(0, 2)).toMatchObject([
    { seeds: ['10'], runDir: '' },
    { cause: 'summed to -298, not 0, at 0:00:09', runDir: run },
  ]);
  expect(indexed?.links).toEqual({ 9: `soak/${indexed?.name}/${run}/report.html` });
});

test('a soak outside the store is listed once, with special characters in its link escaped', () => {
  const elsewhere = join(out, 'my soaks #1');
  mkdirSync(elsewhere);
  SoakFolder.create(out, join(elsewhere, 'a'), PLAN, '1');
  const inside = SoakFolder.create(out, undefined, PLAN, '1');
  const { soaks } = readStore(out, [join(elsewhere, 'a'), inside.path]);
  expect(soaks.map(({ folder }) => folder).sort()).toEqual([
    'my%20soaks%20%231/a',
    expect.stringMatching(/^soak\/\w+$/),
  ]);
});

test('a damaged run is listed as unknown, and a folder that shows no soak is skipped', () => {
  leaveRun(out, '7', '2026-11-21T09:00:00.000Z');
  leaveRun(out, '8', '2026-11-21T09:00:01.000Z').write('run.json', '{"schema": "wavet');
  const soak = SoakFolder.create(out, undefined, PLAN, '1');
  soak.write(SOAK_FILES.record, 'not JSON');
  mkdirSync(join(out, 'ledger', 'empty'));
  writeFileSync(join(out, 'a file'), '');
  const { runs, soaks } = readStore(out);
  expect(runs).toMatchObject([
    { seed: '8', verdict: 'unknown', cause: 'run.json is damaged: it is not valid JSON' },
    { seed: '7' },
  ]);
  expect(soaks).toEqual([]);
});

test('a run is appended to the index, unless that is missing or from 0.1.0', () => {
  const add = (seed: string): string => {
    const { path } = leaveRun(out, seed, '2026-11-21T09:00:00.000Z');
    addToIndex(out, path, expect.unreachable);
    return readFileSync(join(out, INDEX), 'utf8');
  };
  const page = add('7');
  const longer = add('8');
  expect(longer.startsWith(page)).toBe(true);
  expect(longer.slice(page.length)).toContain('"seed":"8"');
  writeFileSync(join(out, INDEX), `${page}a page of 0.1.0</html>\n`);
  expect(add('9')).not.toContain('a page of 0.1.0');
});
