import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ANY_TEXT, assertWellFormed, decodeXml, legible } from '../../testing/commands/xml.ts';
import { invalid, valid } from '../../testing/samples/check-results.ts';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { renderJunit } from './junit.ts';

describe('JUnit XML', () => {
  it('has one test case per check', () => {
    const xml = renderJunit(sampleReport({ verdict: 'valid' }));
    assertWellFormed(xml);
    expect(xml.match(/<testcase /g)).toHaveLength(7);
    expect(xml).toContain('tests="7" failures="0" errors="0"');
  });

  it('reports an invalid check as a failure, with the replay command', () => {
    const xml = renderJunit(sampleReport({ verdict: 'invalid' }));
    expect(xml).toContain('failures="1" errors="0"');
    expect(xml).toMatch(/<failure type="invalid"[^>]*>[^<]*run it again: npx wavetank replay/);
  });

  it('reports an unknown check as an error, because unknown must not look green', () => {
    const xml = renderJunit(sampleReport({ verdict: 'unknown' }));
    expect(xml).toContain('failures="0" errors="1"');
  });

  it('adds a case for a verdict that no check accounts for', () => {
    const report = sampleReport({ verdict: 'unknown' });
    const xml = renderJunit({ ...report, checks: [] });
    expect(xml).toContain('name="run"><error type="unknown"');
  });

  it('reports a check that examined nothing as skipped', () => {
    const idle = { ...valid('quota.order'), examined: 0, unit: 'quota breach' };
    const xml = renderJunit({ ...sampleReport({ verdict: 'valid' }), checks: [valid('a'), idle] });
    assertWellFormed(xml);
    expect(xml).toContain('tests="2" failures="0" errors="0" skipped="1"');
    expect(xml).toContain('<skipped message="not exercised: no quota breach to examine"/>');
  });

  it('is well-formed and preserves the text of any cause', () => {
    const report = sampleReport({ verdict: 'invalid' });
    fc.assert(
      fc.property(ANY_TEXT, (cause) => {
        const check = invalid('x', cause);
        const xml = renderJunit({ ...report, checks: [check] });
        assertWellFormed(xml);
        const message = /<failure type="invalid" message="([^"]*)"/.exec(xml)?.[1] ?? '';
        expect(decodeXml(message)).toBe(legible(cause));
      }),
      { seed: 10 },
    );
  });
});
