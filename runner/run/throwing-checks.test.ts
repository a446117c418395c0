/** A check that throws is unknown, whichever check it is, and whenever it throws. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { CASES, type CaseName } from '../../cases/index.ts';
import { ApplicationChecker } from '../../checker/application/checks.ts';
import { ErrorCauses } from '../../checker/causes/error-causes.ts';
import { QuorumProgress } from '../../checker/causes/quorum-progress.ts';
import { CheckCollector, failureIn } from '../../checker/check.ts';
import type { CheckResult, HistoryChecker } from '../../checker/checker.ts';
import { CONTRACT_CHECKS, ContractChecker } from '../../checker/contract/contract-checker.ts';
import { UNATTRIBUTED } from '../../checker/contract/execution.ts';
import { FindingGroups } from '../../checker/contract/finding-groups.ts';
import { checkLeaks } from '../../checker/growth/leak-checks.ts';
import { GuardedChecker } from '../../checker/guarded-checker.ts';
import { HealingJudge } from '../../checker/healing/judge.ts';
import { LedgerLog } from '../../checker/ledger/ledger-log.ts';
import { QUOTA_CHECKS } from '../../checker/quota/quota.ts';
import { QuotaChecker } from '../../checker/quota/quota-checker.ts';
import { checkSweep } from '../../checker/quota/sweep-checks.ts';
import { RecoveryPeriods } from '../../checker/recovery/periods.ts';
import { SchemaLog } from '../../checker/schema-changes.ts';
import { TimestampReplay } from '../../checker/timestamps/replay.ts';
import { AUDIT_CHECKS } from '../../checker/truth/audit-checks.ts';
import { SERVER_AUDIT_CHECKS } from '../../checker/truth/server-audit.ts';
import { RuleChecker } from '../../checker/user-defined/rule-checker.ts';
import { RowRules } from '../../cluster/checks/events/row-rules.ts';
import { FinalAudit } from '../../cluster/checks/final/final-audit.ts';
import { MemoryAuditLog } from '../../cluster/checks/memory/memory-audit-log.ts';
import { RaftState } from '../../cluster/checks/state/raft-state.ts';
import { ClusterTruth } from '../../cluster/inspect/truth.ts';
import { rowsOfRun } from '../../reports/summary/run-rows.ts';
import { checksIn, isRuleId, RULES } from '../../rules/catalogue/index.ts';
import { REQUEST_RULES } from '../../rules/catalogue/requests.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { caseFor } from '../phases/case-for.ts';
import { checkRequired } from '../report/check-required.ts';
import { resolveOptions } from '../settings/options.ts';
import type { Settings } from '../settings/settings.ts';
import { drain } from './drain.ts';
import { SILENT } from './progress.ts';
import { run } from './run.ts';

const CAUSE = /^the checker itself failed: .*a slip/;
const SMALL: Settings = {
  runTimeUs: 20 * SECOND_US,
  accounts: 50,
  concurrency: 2,
  transfersPerSecond: 1,
  quotaProbe: 'off',
};
const KILL = { nemesis: 'hand', fault: 'kill', target: 'tikv-1', parameters: {} } as const;
const PLAN = { faults: [{ ...KILL, atUs: 12 * SECOND_US, untilUs: 15 * SECOND_US }] };
const AUDITS = AUDIT_CHECKS.map(({ name }) => name);
/** The extension for real servers tests these. */
const OF_SERVERS = [...SERVER_AUDIT_CHECKS, ...checkLeaks([], 0, 'a slip')].map(({ name }) => name);

afterEach(() => void vi.restoreAllMocks());

function slip(): never {
  throw new TypeError('a slip');
}

function breakMethod({ prototype }: { readonly prototype: object }, name: string): void {
  vi.spyOn(prototype as Record<string, () => unknown>, name).mockImplementation(slip);
}

async function smallRun(more: Settings = {}): Promise<readonly CheckResult[]> {
  return (await runInMemory({ ...SMALL, ...more }, drain, PLAN)).result.checks;
}

function failedIn(checks: readonly Pick<CheckResult, 'name' | 'verdict' | 'cause'>[]): string[] {
  return checks
    .filter(({ verdict, cause }) => verdict === 'unknown' && CAUSE.test(cause))
    .map(({ name }) => name);
}

function expectOnlyFailed(checks: readonly CheckResult[], names: readonly string[]): void {
  expect(failedIn(checks).sort()).toEqual([...names].sort());
  expect(checks.filter(({ verdict }) => verdict !== 'valid')).toHaveLength(names.length);
}

/** The checks of every case, and those that only real servers, a sweep or an application have. */
function resultsOutsideRuns(): CheckResult[] {
  const ofCases = (Object.keys(CASES) as CaseName[]).map((name) =>
    caseFor(resolveOptions(name, {}, () => '1')).checker(),
  );
  const others: HistoryChecker[] = [
    new ApplicationChecker(),
    new RuleChecker('my', { rule: slip }),
  ];
  const contract = new ContractChecker();
  const schema = new SchemaLog();
  schema.comparisons.add('columns').add('rows');
  const examined = { state: 'examined' } as const;
  const sweep = checkSweep({
    executions: [],
    nondeterminism: { constructs: [], affectsRowCount: false },
    onlyLogs: false,
    throttles: false,
    sources: { log: examined, tmpStorage: examined, statusPort: examined },
  });
  return [
    ...[...ofCases, ...others].flatMap((checker) => checker.conclude()),
    ...schema.results(),
    ...sweep.checks,
    contract.uptimeResult({ servers: 1 }),
    contract.alarmResult(1),
    ...checkRequired(
      resolveOptions('bank', { required: ['spill'] }, () => '1'),
      { checks: [], faults: [] },
      {},
    ),
  ];
}

test('every check of the catalogue is unknown if it throws', async () => {
  const results: CheckResult[] = [];
  // Every check takes this last step.
  breakMethod(CheckCollector, 'outcome');
  results.push(
    ...(await smallRun({ onCancel: 'fail' })),
    ...resultsOutsideRuns(),
    new HealingJudge().result(),
  );
  results.push(
    ...(await runInMemory({ runTimeUs: SECOND_US }, drain, PLAN, undefined, 'bank')).result.checks,
  );
  const ruleOf = (name: string): string =>
    [name, name.replace(/^[^.]*/, 'case')].find(isRuleId) ?? 'case.own-rule';
  const failed = new Set(failedIn(results).map(ruleOf));
  // The rules of requests only explain a failure in its replay, and have no verdict.
  const checks = checksIn(RULES).filter((id) => !(id in REQUEST_RULES || OF_SERVERS.includes(id)));
  expect(checks.filter((id) => !failed.has(id))).toEqual([]);
  expect(results.filter(({ verdict }) => verdict !== 'unknown')).toEqual([]);
});

test.each(Object.keys(CASES) as CaseName[])(
  'the checks of %s are unknown after an unreadable operation',
  (name) => {
    const checker = caseFor(resolveOptions(name, {}, () => '1')).checker();
    vi.spyOn(checker, 'observe').mockImplementation(slip);
    const guarded = new GuardedChecker(checker, name);
    const times = { invokedAtUs: 0, completedAtUs: 1 };
    guarded.observe({ index: 0, process: 0, f: 'read', outcome: 'ok', value: null, ...times });
    const results = guarded.conclude();
    expect(results).not.toEqual([]);
    expect(failedIn(results)).toHaveLength(results.length);
  },
);

test.each<[string, { readonly prototype: object }, string, readonly string[]]>([
  ['the replay of timestamps', TimestampReplay, 'add', ['history.timestamps']],
  ['the fate of a transaction', ClusterTruth, 'fateOf', ['truth.outcomes']],
  ['the measurement of the load', RecoveryPeriods, 'update', ['progress.recovery']],
  ['the wait for a write', QuorumProgress, 'advance', ['progress.with-quorum']],
  ['a periodic audit', RaftState, 'audit', AUDITS],
  ['the final audit', FinalAudit, 'complete', [...AUDITS, 'cluster.healing']],
  ["the judge of PD's view", HealingJudge, 'stillOpen', ['cluster.healing']],
])('an exception in %s makes only its own checks unknown', async (_, owner, method, names) => {
  breakMethod(owner, method);
  expectOnlyFailed(await smallRun(), names);
});

test.each<[string, { readonly prototype: object }, string, readonly string[]]>([
  ['the cause of an error', ErrorCauses, 'trueCause', ['errors.explained']],
  ['the events of quotas', QuotaChecker, 'episodes', QUOTA_CHECKS.map(({ name }) => name)],
  ['the quota contract', FindingGroups, 'addClean', CONTRACT_CHECKS],
  ['the memory audit', MemoryAuditLog, 'compared', ['quota.audit', 'quota.overshoot']],
])('under memory pressure, so does an exception in %s', async (_, owner, method, names) => {
  breakMethod(owner, method);
  expectOnlyFailed(
    await smallRun({ quotaProbe: 'on', accounts: 1000, runTimeUs: 2 * SECOND_US }),
    names,
  );
});

test('an exception in an invariant ends the run, whose other checks have results', async () => {
  breakMethod(RowRules, 'applied');
  const checks = await smallRun();
  expect(failedIn(checks)).toEqual(['run.complete', 'cluster.invariants']);
  expect(checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
  expect(checks.map(({ name }) => name)).toContain('ledger.total-zero');
});

test('a finding stays when the judge of the contract fails at a later execution', () => {
  const contract = new ContractChecker();
  contract.add({ ...UNATTRIBUTED, alarm: { name: 'missing value', description: 'no value' } }, 1);
  breakMethod(FindingGroups, 'addClean');
  contract.add({ quotaBytes: 0, sql: 'SELECT 1', ending: 'completed' }, 2);
  const result = contract.alarmResult(1);
  expect(result.verdict).toBe('invalid');
  expect(failureIn(result)).toMatch(CAUSE);
});

test.each<[string, { readonly prototype: object }, string]>([
  ['ledger.total-zero', LedgerLog, 'observe'],
  ['progress.recovery', RecoveryPeriods, 'update'],
  ['cluster.healing', HealingJudge, 'stillOpen'],
])('a run in which %s throws exits with 3, and a row names it', async (name, owner, method) => {
  const out = mkdtempSync(join(tmpdir(), 'wavetank-throwing-'));
  onTestFinished(() => rmSync(out, { recursive: true }));
  breakMethod(owner, method);
  const options = { ...resolveOptions('ledger', SMALL, () => '1'), plan: PLAN };
  const report = await run({ options, out, progress: SILENT, stopping: () => false });
  expect(report.summary).toMatchObject({ verdict: 'unknown', exitCode: 3 });
  expect(failedIn(report.checks)).toContain(name);
  expect(JSON.stringify(rowsOfRun(report))).toContain(name);
});
