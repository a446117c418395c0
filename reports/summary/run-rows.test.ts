import { expect, test } from 'vitest';
import { countDowntime } from '../../checker/recovery/merged-downtime.ts';
import { CHECKER_FAILED } from '../../rules/guard.ts';
import { violationsOfRun } from '../../runner/signatures/violations.ts';
import type { RowCounters } from '../model/result-counters.ts';
import type { ReportedCheck } from '../model/run-report.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { rowLines } from '../text/row-lines.ts';
import { withVerdictCounts } from './result-counters.ts';
import { rowsOfRun } from './run-rows.ts';

const breaches = { total: 2247, spilled: 770, cancelled: 1099, panicked: 0, duringFaults: 9 };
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

test('six valid hours say in words what was shown, and what was not checked', () => {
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
    'money        ✓ conserved in 67,259 transfers',
    'memory       ✓ no session panic in 2,247 quota breaches',
    'size         The query that sums all balances spills from about 3 million rows,',
    '             and is cancelled from about 6 million (quota 1 GiB, scale 1/1024).',
    'faults       63 injected; the longest downtime was 46 s, when PD was paused',
    'recovery     ✓ throughput returned after the faults',
    'not checked  server-limit (needs --server-limit-probe=on);',
    '             long-outage (needs --nemesis=kill_tikv_1node_5min --run-time=6m)',
  ]);
});

test("only --verbose has the breakdowns, such as the verification's own breaches", () => {
  const verification = { ...breaches, total: 4, spilled: 3, cancelled: 1 };
  const changes = {
    memory: { breaches: { ...breaches, total: 1869 }, verification },
    faults: { effective: 1426, withoutEffect: 1, pointsFired: 2 },
  };
  const [brief, verbose] = [textOf([], changes), textOf([], changes, true).replace(/\s+/g, ' ')];
  for (const detail of [
    'all balances were summed 863 times',
    '4 breaches by the verification: 3 spilled, 1 cancelled',
    '1,865 breaches by other statements: 767 spilled, 1,098 cancelled',
    '1 planned fault had no effect 2 fault points fired',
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
  [check('ledger.balance-chain', 'invalid'), '✗ corrupt data;'],
  [check('truth.replicas', 'invalid'), '✗ corrupt data;'],
  [check('ledger.acked-present', 'valid', accepted), 'data was lost as expected'],
])('money is not called conserved after %j', (result, state) => {
  expect(textOf([result])).toContain(`money        ${state}`);
  expect(textOf([result])).not.toContain('conserved');
});

test('money is not called conserved if no verification has returned a total', () => {
  const money = { transfers: 5, verifications: 0, otherOperations: 0 };
  expect(textOf([], { money })).toContain('money        ? not fully checked; 5 transfers');
});

test('a panic that only the log shows is not reported as no panic', () => {
  expect(textOf([check('quota.no-panic', 'invalid')])).toContain(
    'memory       ✗ a crash or panic; 2,247 quota breaches',
  );
});

test.each([
  ['valid', '1 panicked, as you allowed'],
  ['invalid', '1 panicked\n'],
])('a run whose quota.no-panic is %s says %j', (verdict, words) => {
  const one = { ...breaches, total: 1, spilled: 0, cancelled: 0, panicked: 1 };
  const memory = { breaches: one };
  expect(textOf([check('quota.no-panic', verdict)], { memory }, true)).toContain(words);
});

test.each([
  check('ledger.same-answer', 'invalid'),
  check('ledger.total-zero', 'invalid', { evidence: { component: 'memory' } as never }),
])('a row lost in a spill belongs to memory, if $name finds it', (violated) => {
  expect(textOf([violated])).toContain('✓ conserved');
  expect(textOf([violated])).toContain(`memory       ✗ a wrong answer;`);
});

test('unexplained errors are listed by code, within 80 columns', () => {
  const codes = [9001, 9002, 9003, 9004, 9005, 9007];
  const unexplained = Object.fromEntries(codes.map((code) => [code, 1000]));
  expect(textOf([], { errors: { excused: 0, unexplained } })).toContain(
    'errors       6,000 that no fault explains: error 9001 (1,000),\n' +
      '             error 9002 (1,000), error 9003 (1,000), error 9004 (1,000),\n',
  );
});

test('one collapse decides the row of recovery', () => {
  const recovery = { recovered: 3, collapsed: 1, notChecked: 0 };
  expect(textOf([check('progress.recovery', 'invalid')], { recovery })).toMatch(
    /recovery +✗ no progress;\s+the load recovered in 3 of 4 comparisons/,
  );
});

test('a period that was not checked is no recovery', () => {
  const text = textOf([], { recovery: { recovered: 0, collapsed: 0, notChecked: 2 } });
  expect(text).not.toMatch(/^recovery/m);
  expect(text).toContain('not checked  recovery (needs');
});

test('of many gaps, the terminal counts the last ones and --verbose names them', () => {
  const names = 'order overshoot clean-cancel no-leak audit tmp-storage ends same-answer';
  const checks = names.split(' ').map((name) => idle(`quota.${name}`));
  expect(textOf(checks)).toMatch(/and\s+2\s+more\s+in\s+the\s+report/);
  expect(textOf(checks, {}, true)).toContain('results-under-quota (query results');
});

test('an undecided check is named, unless a violated invariant has cut it short', () => {
  const open = check('ledger.final-total', 'unknown');
  expect(textOf([open])).toContain('no verdict   ledger.final-total');
  expect(textOf([check('cluster.invariants', 'invalid'), open])).toContain(
    'no verdict   1 check, because the violation ended the run',
  );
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
    'no verdict   state.pd: the checker itself failed: TypeError',
  );
});
