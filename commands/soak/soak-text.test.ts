import { readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { sampleResult, sampleSoakReport } from '../../testing/samples/sample-soak.ts';
import { renderSoakText } from './soak-text.ts';

const PLAIN = { colour: false, columns: 80 };
const VERBOSE = { colour: false, verbose: true };

// In CI a soak prints no command to resume it.
beforeEach(() => {
  vi.stubEnv('CI', '');
  return () => vi.unstubAllEnvs();
});

describe('the summary of a soak', () => {
  it('is the worst harm, each failure once, the rows and the report', () => {
    expect(renderSoakText(sampleSoakReport(), PLAIN)).toMatchInlineSnapshot(`
      "✗ invalid: lost data in seed 10
      soak of ledger on simulated TiDB
      seeds: 8 valid, 3 invalid, 0 unknown, 1 harness error (3 distinct failures)

      1) lost data                                                             seed 10
         acc17 lost a posting.
         repeat   npx wavetank run ledger --seed=10

      2) a wrong answer                                                    seeds 9, 11
         Summed to -298, not 0, at 0:00:09.
      3) hung                                                                  seed 12
         No result within 900 s of wall time.

      report: store/index.html
      "
    `);
  });

  it('is wrapped between words', () => {
    const lines = renderSoakText(sampleSoakReport(), { ...PLAIN, columns: 55 }).split('\n');
    expect(lines.filter((line) => line.length > 55)).toEqual([]);
  });

  it('names a seeded defect that no seed has detected', () => {
    const report = { ...sampleSoakReport(), verdict: 'valid', seededDefects: ['a.b'] } as const;
    expect(renderSoakText(report, PLAIN)).toContain('seeded defect, not detected: a.b');
  });

  it('does not offer to resume in CI', () => {
    vi.stubEnv('CI', 'true');
    expect(renderSoakText({ ...sampleSoakReport(), resume: 'it' }, PLAIN)).not.toContain('resume');
  });

  it('with --verbose has the commands of each failure before the totals', () => {
    expect(renderSoakText(sampleSoakReport(), VERBOSE)).toMatchInlineSnapshot(`
      "✗ invalid: lost data in seed 10
      soak of ledger on simulated TiDB
      seeds: 8 valid, 3 invalid, 0 unknown, 1 harness error (3 distinct failures)

      1) lost data                                                             seed 10
         acc17 lost a posting.
         lost data in seed 10: ledger.acked-present
         seed 10: npx wavetank run ledger --seed=10

      2) a wrong answer                                                    seeds 9, 11
         Summed to -298, not 0, at 0:00:09.
         a wrong answer in seeds 9, 11: ledger.total-zero
         seed 9 (also 11): npx wavetank run ledger --seed=9

      3) hung                                                                  seed 12
         No result within 900 s of wall time.
         found by worker
         seed 12: npx wavetank run ledger --seed=12

      seeds          12 of 12 (1..12), ledger
      outcomes       8 valid, 1 hung, 3 invalid
      time           16 min 30 s on the cluster's clock, 12 min 34 s of wall time; median 30× wall time
      never reached  not recorded: it needs finished simulated runs of this release
      nemeses        none in 1 seed; 1 kind used, the rarest random_kill in 11 seeds
      determinism    11 seeds run twice, 0 with a different trace
      failure rate   3 of 11 seeds failed, which is 27 %

      report: store/index.html
      "
    `);
  });

  it('of three seeds claims no bound on the failure rate', () => {
    const report = sampleSoakReport(['1', '2', '3'].map((seed) => sampleResult(seed)));
    expect(renderSoakText(report, VERBOSE)).toContain(
      '0 of 3 seeds failed: too few seeds to bound',
    );
  });

  it('of a clean soak gives a confidence bound on the failure rate', () => {
    const results = Array.from({ length: 300 }, (_, i) => sampleResult(String(i + 1)));
    const text = renderSoakText(sampleSoakReport(results), VERBOSE);
    expect(text).toMatch(
      /0 of 300 seeds failed: with 95 % confidence fewer than 1 % of the seeds fail/,
    );
    expect(text).toMatch(
      /^✓ valid: soak of ledger on .*\nseeds: 300 valid, 0 invalid, 0 unknown\n/,
    );
  });

  it('of an interrupted soak ends with the command that resumes it', () => {
    const results = [sampleResult('1')];
    const report = sampleSoakReport(results, { ending: 'stopped', seeds: ['1', '2', '3'] });
    expect(renderSoakText(report, PLAIN)).toMatch(
      /\? unknown: .*\n.*the soak was interrupted\n\n.*\n\n.*\nresume:\s+npx wavetank soak --resume \S*store\/soak\/\w+\n$/,
    );
  });

  it('tells five failed seeds of one defect in 30 lines, and each transfer once', () => {
    // The results of `soak --seeds 120301..120308 --bug client.unknownAsFail`.
    const log = readFileSync(
      new URL('testdata/misreported-commits.ndjson', import.meta.url),
      'utf8',
    );
    const results = log
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as SeedResult);
    const seeds = results.map((result) => sampleResult(result.seed, result));
    const report = sampleSoakReport(seeds, { bugs: ['client.unknownAsFail'] });
    const text = renderSoakText({ ...report, earlierSoaks: 2 }, PLAIN);
    expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(30);
    expect(text.match(/transfer #41/gi)).toHaveLength(1);
    expect(text).not.toContain('…');
  });

  it('stays short, however much failed and however long a cause', () => {
    const results = Array.from({ length: 200 }, (_, i) => {
      const cause = `${'abcdefghij'[i % 10]}${'klmnopqrst'[Math.floor(i / 10) % 10]}\n`.repeat(500);
      return sampleResult(String(i + 1), { outcome: 'invalid', check: 'x', cause });
    });
    const lines = renderSoakText(sampleSoakReport(results), PLAIN).split('\n');
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(lines.some((line) => /^and 96 more failures in /.test(line))).toBe(true);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
  });
});
