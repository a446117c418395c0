import { expect, test } from 'vitest';
import type { BlindReport } from './blind.ts';
import { blindMarkdown, blindSectionOf, renderBlindText, withBlindSection } from './blind-text.ts';

const finding = { seed: '3', case: 'bank', check: 'txn.lock' };
const REPORT: BlindReport = {
  schema: 'wavetank.blind/1',
  versions: { wavetank: '0', node: '20', trace: 3 },
  seeds: 40,
  cpuSeconds: 60.2,
  falseAlarms: [],
  found: [
    { ...finding, defect: 'a.first', cpuSeconds: 1 },
    { ...finding, defect: 'b.second', cpuSeconds: 4 },
    { ...finding, defect: 'c.third', cpuSeconds: 9 },
  ],
  hidden: ['d.fourth'],
  heldOut: ['a.first', 'd.fourth'],
};

test('the result says how many defects were found, overall and in the held-out half', () => {
  const text = renderBlindText(REPORT);
  expect(text).toMatch(/^✓ a\.first: txn\.lock, seed 3 \(bank\), after 1\.0 s\n/);
  expect(text).toContain('3 of 4 (75 %) found within 60 CPU seconds, 40 seeds\n1 of 2 (50 %) of');
  expect(text).toContain('median CPU time to detection: 4.0 s');
  expect(renderBlindText({ ...REPORT, falseAlarms: ['7'] })).toContain('✗ seed 7 is invalid');
});

test('the result replaces only its own section of the seeded-defects page', () => {
  const page = '# Seeded defects\n\nText.\n\n## Broken rules\n\n- one\n';
  const first = withBlindSection(page, blindMarkdown({ ...REPORT, hidden: [] }));
  const second = withBlindSection(first, blindMarkdown(REPORT));
  expect(second).toBe(withBlindSection(page, blindMarkdown(REPORT)));
  expect(second).toContain('Not found: `d.fourth`.\n\n## Broken rules\n\n- one\n');
  expect(second.replace(blindSectionOf(second), '')).toBe(page);
});
