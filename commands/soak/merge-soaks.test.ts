import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import { SHARD, seedsOf } from '../../runner/soak/folder/soak-seeds.ts';
import type { SoakEnding } from '../../runner/soak/summary/soak-end.ts';
import { SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { replaceFile } from '../../runner/store/claim/own-files.ts';
import { versions } from '../../runner/store/version.ts';
import { sampleResult, sampleSoakReport } from '../../testing/samples/sample-soak.ts';
import { mergeSoaks } from './merge-soaks.ts';

const SWARM = { pins: {}, nemeses: ['random_kill'], runTime: SHORT_RUNS };
const PLAN: SoakPlan = { case: 'ledger', swarm: SWARM, checkDeterminism: false };

let out = '';
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'wavetank-merge-'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(out, { recursive: true });
});

/** The folder of one shard of seeds 1 to 4. */
function shardFolder(
  shard: string,
  ending: SoakEnding | '',
  results: readonly SeedResult[],
  plan = PLAN,
): string {
  const path = join(out, shard.replace('/', '-of-'));
  const folder = SoakFolder.create(out, path, plan, '1..4', { shard: SHARD.parse(shard) });
  folder.write(SOAK_FILES.results, results.map((result) => `${JSON.stringify(result)}\n`).join(''));
  if (ending !== '')
    folder.write(SOAK_FILES.summary, JSON.stringify(sampleSoakReport(results, { ending })));
  return path;
}

test('shards contain every seed exactly once, for any number of shards', () => {
  const seeds = fc.uniqueArray(fc.nat().map(String), { maxLength: 50 });
  fc.assert(
    fc.property(seeds, fc.integer({ min: 1, max: 20 }), (all, of) => {
      const shards = Array.from({ length: of }, (_, i) => seedsOf({ part: i + 1, of }, all));
      expect(shards.flat().sort()).toEqual([...all].sort());
      const sizes = shards.map(({ length }) => length);
      expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
    }),
    { seed: 9, numRuns: 50 },
  );
  expect(['0/8', '9/8', '1/0', '1', 'a/b', '2/8 '].map((text) => SHARD.parse(text))).toEqual(
    Array.from({ length: 6 }, () => undefined),
  );
});

describe('merged shards form one soak', () => {
  test('with one result for each seed, the worst, and the runs that were saved', () => {
    const runDir = join('runs', '3', 'ledger', 'x-3');
    const failed = sampleResult('3', { outcome: 'invalid', runDir });
    const shards = [
      shardFolder('1/2', 'complete', [sampleResult('1', { soakSeconds: 70 }), failed]),
      shardFolder('2/2', 'time', [sampleResult('2'), sampleResult('3')]),
    ];
    mkdirSync(join(shards[0] ?? '', runDir), { recursive: true });
    writeFileSync(join(shards[0] ?? '', runDir, 'run.json'), '{}');
    const { folder, end } = mergeSoaks(shards, out, undefined);
    expect(end.missing).toEqual([]);
    expect([...end.log].map(({ seed, outcome }) => `${seed} ${outcome}`)).toEqual([
      '1 valid',
      '2 valid',
      '3 invalid',
    ]);
    expect([end.ending, end.wallSeconds]).toEqual(['time', 70]);
    expect(existsSync(join(folder.path, runDir, 'run.json'))).toBe(true);
    expect(folder.record).toMatchObject({ plan: PLAN, seeds: '1..4' });
  });

  test('even if the project folder differs between machines', () => {
    const own = { ...PLAN, case: 'chaos/jobs.ts' };
    const there = resolve('/machine/chaos/jobs.ts');
    const command = `wavetank run ${there} --seed=1`;
    const runDir = join('runs', '1', 'jobs', '20260102T030405Z-1');
    const failed = sampleResult('1', { outcome: 'invalid', runDir, command });
    const shards = [
      shardFolder('1/2', 'complete', [failed], own),
      shardFolder('2/2', 'complete', [], own),
    ];
    const [first = ''] = shards;
    const record = join(first, 'soak.json');
    const started = JSON.parse(readFileSync(record, 'utf8'));
    writeFileSync(record, JSON.stringify({ ...started, project: resolve('/machine') }));
    mkdirSync(join(first, runDir), { recursive: true });
    replaceFile(
      join(first, runDir, 'run.json'),
      JSON.stringify({ schema: 'wavetank.record/1', case: there }),
    );
    const { folder, end } = mergeSoaks(shards, out, undefined);
    const here = join(process.cwd(), 'chaos', 'jobs.ts');
    expect(end.log.get('1')?.command).toBe(`wavetank run ${here} --seed=1`);
    const moved = readFileSync(join(folder.path, runDir, 'run.json'), 'utf8');
    expect(JSON.parse(moved)).toMatchObject({ case: here });
  });

  test('that is incomplete if complete shards have not run every planned seed', () => {
    const shard = shardFolder('1/1', 'complete', [sampleResult('1'), sampleResult('2')]);
    const { end } = mergeSoaks([shard], out, undefined);
    expect(end).toMatchObject({ ending: 'stopped', seedsWithoutResult: 2 });
  });

  test('that is incomplete if a shard is missing or was killed', () => {
    const first = shardFolder('1/3', 'complete', [sampleResult('1')]);
    const merged = mergeSoaks([first], out, undefined);
    expect([merged.end.ending, merged.end.missing]).toEqual(['stopped', ['2/3', '3/3']]);
    const cut = shardFolder('1/1', '', [sampleResult('1')]);
    expect(mergeSoaks([cut], out, undefined).end.ending).toBe('stopped');
  });

  /** Each shard and the merge have their commit, or none. */
  function mergeOn(...commits: readonly (string | undefined)[]): string | undefined {
    const shards = ['1/2', '2/2'].map((shard, at) => {
      vi.stubEnv('GITHUB_SHA', commits[at]);
      return shardFolder(shard, 'complete', []);
    });
    vi.stubEnv('GITHUB_SHA', commits[2]);
    return mergeSoaks(shards, out, undefined).folder.record.versions.commit;
  }

  test.each([
    ['a', 'a'],
    ['a', undefined],
    [undefined, 'b'],
  ])('that has the commit of its shards, %s, if the merge has %s', (ofShards, ofMerge) => {
    expect(mergeOn(ofShards, ofShards, ofMerge)).toBe(ofShards);
  });

  test.each([
    [['a', 'b', 'a'], 'the commit is b, not a'],
    [['a', undefined, 'a'], 'the commit is unknown, not a'],
    [['a', 'a', 'b'], 'tests commit a, not b'],
  ])('unless the commits are %j', (commits, problem) => {
    expect(() => mergeOn(...commits)).toThrow(problem);
    expect(existsSync(join(out, 'soak'))).toBe(false);
  });

  test.each([
    [{ digests: { 'tidb-server': '2' } }, 'file tidb-server differs'],
    [{ tested: { ...versions(), wavetank: '0.1.0' } }, 'release of Wavetank is 0.1.0'],
  ])('unless a shard has tested another build: %j', (other, problem) => {
    const shards = [{}, other].map((own, at) => {
      const subject = { digests: { 'tidb-server': '1' }, shard: { part: at + 1, of: 2 }, ...own };
      return SoakFolder.create(out, join(out, `${at}`), PLAN, '1..4', subject).path;
    });
    expect(() => mergeSoaks(shards, out, undefined)).toThrow(problem);
  });

  test('unless they belong to different soaks', () => {
    const shards = [
      shardFolder('1/2', '', []),
      shardFolder('2/2', '', [], { ...PLAN, checkDeterminism: true }),
    ];
    expect(() => mergeSoaks(shards, out, undefined)).toThrow(
      /are shards of different soaks: in .* the checkDeterminism is true, not false$/,
    );
  });
});
