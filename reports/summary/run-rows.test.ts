import { expect, test } from 'vitest';
import type { RowCounters } from '../../checker/figures/row-counters.ts';
import { countDowntime } from '../../checker/recovery/merged-downtime.ts';
import { CHECKER_FAILED } from '../../rules/guard.ts';
import { violationsOfRun } from '../../runner/signatures/violations.ts';
import type { ReportedCheck } from '../model/run-report.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { rowLines } from '../text/row-lines.ts';
import { withVerdictCounts } from './result-counters.ts';
import { rowsOfRun } from './run-rows.ts';

const breaches = {
  total: 2247,
  spilled: 770,
  cancelled: 1099,
  panicked: 0,
  throttled: 378,
  interrupted: 0,
  duringFaults: 9,
};
const COUNTERS: RowCounters = {
  money: { transfers: 67_259, verifications: 863, otherOperations: 0 },
  memory: { breaches },
  faults: { effective: 1426 },
  errors: { excused: 15_000, unexplained: {} },
};

function check(name: string, verdict = 'valid', more: Partial<ReportedCheck> = {}): ReportedCheck {
  const violated = verdict === 'invalid' && { rule: name };
  return { name, verdict, cause: '', examined: 1, ops: [], ...violated, ...more } as ReportedCheck;
}

const idle = (name: string): ReportedCheck => check(name, 'valid', { examined: 0 });

function textOf(checks: ReportedCheck[], changes: RowCounters = {}, verbose = false): string {
  const summary = {
    hash: '1',
    checks,
    violations: violationsOfRun({ verdict: 'valid', cause: '', checks }),
    counters: withVerdictCounts({ ...COUNTERS, ...changes }, checks),
  } as unknown as RunSummary;
  return rowLines(rowsOfRun({ summary, checks }), { colour: false, verbose }).join('\n');
}

const flat = (...args: Parameters<typeof textOf>): string => textOf(...args).replace(/\s+/g, ' ');

test('six valid hours say in words what was shown', () => {
  const verification = { ...breaches, total: 40, spilled: 13, cancelled: 19 };
  const changes = {
    memory: {
      breaches,
      verification,
    },
    size: {
      endings: { completed: 8, spilled: 13, cancelled: 19 },
      requested: 0,
      scale: { 1024: 1 },
      quotaBytes: { [2 ** 30]: 1 },
      peakBytes: {},
      fewestRows: { 1780000: 1 },
      mostRows: { 8000000: 1 },
      thresholds: {
        spilled: { rows: { 3090000: 1 }, atStart: 0 },
        cancelled: { rows: { 5830000: 1 }, atStart: 0 },
      },
    },
    faults: {
      effective: 63,
      downtime: countDowntime([
        { fault: 'kill tikv', overlapped: 0, histogram: { 0: 2, 142: 1 } },
        { fault: 'pause pd', overlapped: 0, histogram: { 460: 1 } },
      ]),
    },
    recovery: { recovered: 3, collapsed: 0, notChecked: 0 },
  };
  const checks = [idle('progress.with-quorum'), idle('quota.server-limit')];
  expect(textOf(checks, changes).split('\n')).toEqual([
    'money     ✓ conserved in 67,259 transfers',
    'memory    ✓ no session panic; 2,247 statements exceeded their quota:',
    '          770 spilled to disk, 1,099 were cancelled, and 378 were throttled',
    'size      The query that sums all balances spills from about 3 million rows,',
    '          and is cancelled from about 6 million (quota 1 GiB;',
    '          production sizes, from a 1/1024 scale model).',
    'faults    63 injected; the longest downtime was 46 s',
    'recovery  ✓ throughput returned after the faults',
  ]);
});

test("only --verbose has the breakdowns, such as the verification's own breaches", () => {
  const verification = { ...breaches, total: 4, spilled: 3, cancelled: 1 };
  const changes = {
    memory: { breaches, verification },
    faults: { effective: 1426, withoutEffect: 1, pointsFired: 2 },
  };
  const [brief, verbose] = [textOf([], changes), textOf([], changes, true).replace(/\s+/g, ' ')];
  for (const detail of [
    '863 reads of the total balance',
    '4 of them summed all balances 9 of them ran during a fault',
    '1 other fault had no effect 2 fault points fired',
    'errors 15,000 errors caused by faults',
  ]) {
    expect(verbose).toContain(detail);
    expect(brief).not.toContain(detail);
  }
});

const accepted = { expected: [{ signature: 'ledger.acked-present', cause: '' }] };

test.each([
  [check('ledger.total-zero', 'unknown'), '? not fully checked;'],
  [check('ledger.final-total', 'valid', { isCutShort: true }), '? not fully checked;'],
  [check('ledger.balance-chain', 'invalid'), '✗ corrupt data '],
  [check('truth.replicas', 'invalid'), '✗ corrupt data '],
  [check('ledger.acked-present', 'valid', accepted), 'data was lost as expected'],
])('money is not called conserved after %j', (result, state) => {
  expect(flat([result])).toContain(`money ${state}`);
  expect(textOf([result])).not.toContain('conserved');
});

test('money is not called conserved if no verification has returned a total', () => {
  const money = { transfers: 5, verifications: 0, otherOperations: 0 };
  expect(flat([], { money })).toContain(
    'money ? not fully checked; the run left too little evidence',
  );
});

test('a panic that only the log shows is not reported as no panic', () => {
  expect(flat([check('quota.no-panic', 'invalid')])).toContain(
    'memory ✗ a panic; 2,247 statements',
  );
});

test.each([
  ['valid', 'memory 1 session panic, which the settings accept'],
  ['invalid', 'memory ✗ a panic; 1 statement exceeded its quota: 1 panicked'],
])('a run whose quota.no-panic is %s says %j', (verdict, words) => {
  const one = { ...breaches, total: 1, spilled: 0, cancelled: 0, throttled: 0, panicked: 1 };
  const memory = { breaches: one };
  expect(flat([check('quota.no-panic', verdict)], { memory })).toContain(words);
});

test.each([
  check('ledger.same-answer', 'invalid'),
  check('ledger.total-zero', 'invalid', { evidence: { component: 'memory' } as never }),
])('a row lost in a spill belongs to memory, if $name finds it', (violated) => {
  expect(textOf([violated])).toContain('✓ conserved');
  expect(flat([violated])).toContain('memory ✗ a wrong answer;');
});

test('unexplained errors are listed by code, within 80 columns', () => {
  const codes = [9001, 9002, 9003, 9004, 9005, 9007];
  const unexplained = Object.fromEntries(codes.map((code) => [code, 1000]));
  expect(textOf([], { errors: { excused: 0, unexplained } })).toContain(
    'errors    6,000 that no fault explains: error 9001 (1,000), error 9002 (1,000),\n',
  );
});

test('one collapse decides the row of recovery', () => {
  const recovery = { recovered: 3, collapsed: 1, notChecked: 0 };
  expect(textOf([check('progress.recovery', 'invalid')], { recovery })).toMatch(
    /recovery +✗ no progress; throughput did not always return/,
  );
});

test('a period that was not checked is no recovery', () => {
  const text = textOf([], { recovery: { recovered: 0, collapsed: 0, notChecked: 2 } });
  expect(text).not.toMatch(/^recovery/m);
});

test('a run warns only if its own subject was not tested', () => {
  const none = { total: 0, spilled: 0, cancelled: 0, panicked: 0, duringFaults: 0 };
  const checks = [idle('quota.order'), idle('progress.with-quorum')];
  expect(flat(checks, { memory: { breaches: none, ledgers: 1 } })).toContain(
    'memory not tested; no statement exceeded its quota',
  );
  expect(textOf(checks, { memory: { breaches: none } })).not.toMatch(/memory|not tested/);
});

test('spills below the quota are stated if the size would otherwise have more spills', () => {
  const none = { total: 0, spilled: 0, cancelled: 0, panicked: 0, duringFaults: 0 };
  const below = { belowQuota: { spilled: 3 }, verificationBelowQuota: { spilled: 3 } };
  expect(flat([], { memory: { breaches: none, ledgers: 1, ...below } })).toContain(
    'no statement exceeded its quota; 3 others spilled below the quota',
  );
  expect(flat([], { memory: { breaches, ...below } })).not.toContain('below the quota');
});

test('an undecided check is named, unless a violated invariant has cut it short', () => {
  const open = check('ledger.final-total', 'unknown');
  expect(textOf([open])).toContain('no verdict  ledger.final-total');
  const text = flat([check('cluster.invariants', 'invalid'), open]);
  expect(text).toContain('money ? not fully checked; the run ended early');
  expect(text).not.toContain('no verdict');
});

test('a run that did not complete says so in words, before its other undecided checks', () => {
  const text = textOf([check('run.complete', 'unknown'), check('ledger.final-total', 'unknown')]);
  expect(text).toMatch(/no verdict +what a complete run would have found\n +ledger\.final-total/);
  expect(text).not.toContain('run.complete');
});

test.each([
  check('state.pd', 'unknown', { cause: `${CHECKER_FAILED}: TypeError` }),
  check('state.pd', 'invalid', { undecided: `${CHECKER_FAILED}: TypeError` }),
])('an exception of a check that is $verdict is stated, also beside an invariant', (failed) => {
  expect(textOf([check('cluster.invariants', 'invalid'), failed])).toContain(
    'no verdict  state.pd: the checker itself failed: TypeError',
  );
});
