import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { OUTCOMES } from '../../reports/model/soak-outcome.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';
import { ANY_TEXT, assertWellFormed, decodeXml, legible } from '../../testing/commands/xml.ts';
import {
  SAMPLE_RESULTS,
  sampleResult,
  sampleSoakReport,
} from '../../testing/samples/sample-soak.ts';
import { renderSoakJunit } from './soak-junit.ts';

describe('JUnit XML of a soak', () => {
  it('has one test case per seed', () => {
    const xml = junitOf(sampleSoakReport(), SAMPLE_RESULTS);
    assertWellFormed(xml);
    expect(xml.match(/<testcase /g)).toHaveLength(12);
    expect(xml).toContain('tests="12" failures="3" errors="1" skipped="0"');
  });

  it('shows every outcome but valid as red, with the command that reproduces it', () => {
    for (const outcome of OUTCOMES) {
      const results = [sampleResult('7', { outcome, check: 'x', cause: 'y' })];
      const xml = junitOf(sampleSoakReport(results), results);
      assertWellFormed(xml);
      const red = /<(failure|error) type="([a-z-]+)"[^>]*>[^<]*run it again: npx wavetank run/.exec(
        xml,
      );
      expect(red?.[2]).toBe(outcome === 'valid' ? undefined : outcome);
      const attribute = red === null ? 'failures="0" errors="0"' : `${red[1]}s="1"`;
      expect(xml).toContain(attribute);
    }
  });

  it('shows a tolerated inconclusive seed as skipped', () => {
    const results = [sampleResult('1'), sampleResult('2', { outcome: 'unknown' })];
    const xml = (maxUnknown: number) => junitOf(sampleSoakReport(results, { maxUnknown }), results);
    expect(xml(50)).toContain('errors="0" skipped="1"');
    expect(xml(49)).toContain('errors="1" skipped="0"');
  });

  it('states the numbers of its test cases, although it reads the results once', () => {
    const seed = fc.record({
      outcome: fc.constantFrom(...OUTCOMES),
      hasExpected: fc.boolean(),
    });
    const property = fc.property(fc.array(seed), fc.nat(100), (seeds, maxUnknown) => {
      const results = seeds.map(({ outcome, hasExpected }, at) =>
        sampleResult(`${at}`, { outcome, ...(hasExpected && { expected: ['quota.ends'] }) }),
      );
      const xml = junitOf(sampleSoakReport(results, { maxUnknown }), results);
      const [tests, failures, errors, skipped] = ['testcase', 'failure', 'error', 'skipped'].map(
        (element) => xml.split(`<${element} `).length - 1,
      );
      expect(xml).toContain(
        `tests="${tests}" failures="${failures}" errors="${errors}" skipped="${skipped}"`,
      );
    });
    fc.assert(property, { seed: 11, numRuns: 50 });
  });

  it('is well-formed and preserves the text, for any cause', () => {
    fc.assert(
      fc.property(ANY_TEXT, (cause) => {
        const results = [sampleResult('7', { outcome: 'invalid', check: 'x', cause })];
        const xml = junitOf(sampleSoakReport(results), results);
        assertWellFormed(xml);
        const message = /<failure type="invalid" message="([^"]*)"/.exec(xml)?.[1] ?? '';
        expect(decodeXml(message)).toBe(`x: ${legible(cause)}`);
      }),
      { seed: 11 },
    );
  });
});

function junitOf(report: SoakReport, results: readonly SeedResult[]): string {
  return [...renderSoakJunit(report, results.values(), new SoakSummary(results))].join('');
}
