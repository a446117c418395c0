import { expect, test } from 'vitest';
import type { BlindReport } from './blind.ts';
import { blindMarkdown, renderBlindText } from './blind-text.ts';
import { keepingSections, withSection } from './page-sections.ts';

const detected = { seed: '3', case: 'bank', check: 'txn.lock' };
const REPORT: BlindReport = {
  schema: 'wavetank.blind/1',
  versions: { wavetank: '0', node: '20', trace: 3 },
  seeds: 40,
  cpuSeconds: 60.2,
  falseAlarms: [],
  found: [
    { ...detected, defect: 'a.first', cpuSeconds: 1 },
    { ...detected, defect: 'b.second', cpuSeconds: 4 },
    { ...detected, defect: 'c.third', cpuSeconds: 9 },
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

const PAGE = '# Seeded defects\n\nText.\n\n## Broken rules\n\n- one\n';

test('the result replaces only its own section of the seeded-defects page', () => {
  const first = withSection(PAGE, 'blind', blindMarkdown({ ...REPORT, hidden: [] }));
  const second = withSection(first, 'blind', blindMarkdown(REPORT));
  expect(second).toBe(withSection(PAGE, 'blind', blindMarkdown(REPORT)));
  expect(second).toContain('Not found: `d.fourth`.\n\n## Broken rules\n\n- one\n');
});

test('a new page keeps the sections that other measurements wrote', () => {
  const old = withSection(withSection(PAGE, 'mechanical', 'Many.\n'), 'blind', 'Most.\n');
  expect(keepingSections(PAGE.replace('one', 'two'), old)).toBe(old.replace('one', 'two'));
  expect(keepingSections(PAGE, '')).toBe(PAGE);
});
