import { expect, test } from 'vitest';
import { searchBlindly } from './blind.ts';

/** A worker whose runs cost one second. Seed 1 exposes `early`, 3 `late`; seed 2 always fails. */
const WORKER = `process.on('message', (message) => {
  if (message.jobs) return;
  if (message === 'leave') return process.disconnect();
  const { seed, bugs } = message.task.trial;
  const both = bugs.includes('half') && bugs.includes('other half');
  const fails = both || seed === '2' || bugs.includes({ 1: 'early', 3: 'late' }[seed]);
  const failures = fails ? [{ check: 'cluster.invariants', rule: 'txn.lock' }] : [];
  const verdict = fails ? 'invalid' : 'valid';
  const answer = { schema: 'wavetank.trial/1', verdict, failures, cpuSeconds: 1 };
  process.send({ answer, residentBytes: 1 });
});`;

test('a defect counts as found only if it alone makes a valid seed invalid', async () => {
  const result = await searchBlindly({
    defects: ['early', 'half', 'late', 'never', 'other half'],
    cpuSeconds: 4,
    jobs: 1,
    program: { file: process.execPath, before: ['--eval', WORKER] },
    say() {},
    stop: new AbortController().signal,
  });
  expect(result).toMatchObject({
    seeds: 4,
    found: [
      { defect: 'early', seed: '1', check: 'txn.lock', cpuSeconds: 1 },
      { defect: 'late', seed: '3', check: 'txn.lock', cpuSeconds: 3 },
    ],
    hidden: ['half', 'never', 'other half'],
    falseAlarms: ['2'],
  });
});
