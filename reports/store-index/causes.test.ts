import { expect, test } from 'vitest';
import type { Violation } from '../../rules/violation.ts';
import { withoutVerdict } from '../../runner/signatures/violations.ts';
import { sampleViolation } from '../../testing/samples/sample-violation.ts';
import type { IndexedRun } from '../model/store-index.ts';
import { causesOf } from './causes.ts';

function violationsOf(verdict: IndexedRun['verdict'], signature: string): Violation[] {
  if (verdict === 'valid') return [];
  const violation = sampleViolation(signature, { cause: signature });
  return [verdict === 'invalid' ? violation : withoutVerdict('worker', signature)];
}

function run(verdict: IndexedRun['verdict'], signature: string, startedAt: string): IndexedRun {
  return {
    verdict,
    signature,
    violations: violationsOf(verdict, signature),
    startedAt,
    name: startedAt,
    case: 'ledger',
    cause: signature,
    soak: '',
    simulatedSeconds: 1,
    wallSeconds: 1,
    seed: '1',
    commit: '',
    configuration: '',
    report: '',
    folder: '',
  };
}

test('failures are listed once per cause: invalid first, then by frequency', () => {
  const runs = [
    run('unknown', 'timeout', '9'),
    run('unknown', 'timeout', '8'),
    run('valid', '', '7'),
    run('invalid', 'lost', '6'),
    run('invalid', 'twice', '5'),
    run('invalid', 'twice', '4'),
  ];
  expect(
    causesOf(runs).map(({ sentence, latest, count, first }) => [
      sentence,
      latest.startedAt,
      count,
      first.startedAt,
    ]),
  ).toEqual([
    ['twice', '5', 2, '4'],
    ['lost', '6', 1, '6'],
    ['timeout', '9', 2, '8'],
  ]);
});

test('failures are counted for each of the last 14 days', () => {
  const days = ['12-20T23', '12-20T02', '12-18T02', '12-01T02'];
  const runs = days.map((day) => run('invalid', 'lost', `2026-${day}:00:00.000Z`));
  expect(causesOf(runs)[0]?.daily).toEqual([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 2]);
});

test('the history ends with the latest soak, even if that saved no run', () => {
  const failure = run('invalid', 'lost', '2026-12-18T02:00:00.000Z');
  const totals = { seeds: '1..9', outcomes: [], unsavedSeeds: 9, rows: [], summary: '' };
  const soak = {
    ...run('valid', '', '2026-12-20T02:00:00.000Z'),
    ...totals,
    harms: [],
    failures: [],
    earlierSoaks: 0,
    links: {},
  };
  expect(causesOf([failure], [soak])[0]?.daily.slice(-3)).toEqual([1, 0, 0]);
});

test('the index groups runs as a soak does, and puts the worst harm first', () => {
  const rules = ['pd.lease', 'pd.serving', 'ledger.acked-present'];
  const runs = rules.map((rule) => run('invalid', rule, '2026-12-20'));
  expect(causesOf(runs).map(({ harms, count }) => [harms[0]?.harm, count])).toEqual([
    ['lost data', 1],
    ['broken rule', 2],
  ]);
});
