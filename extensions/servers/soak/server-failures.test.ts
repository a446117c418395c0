/** From the observation of a server's failure to the next night's soak. */

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { compose } from '../../../checker/checker.ts';
import type { Expectations } from '../../../checker/contract/contract-checker.ts';
import {
  type Crash,
  type ExecutionRecord,
  UNATTRIBUTED,
} from '../../../checker/contract/execution.ts';
import { type ContractSummary, RunContract } from '../../../checker/quota/run-contract.ts';
import { KnownFailures } from '../../../reports/failures/novelty.ts';
import type { FailureGroup } from '../../../reports/model/failure-group.ts';
import { violationsOfRun } from '../../../runner/signatures/violations.ts';
import { failuresOfSoak } from '../../../runner/soak/summary/soak-failures.ts';
import { SoakSummary } from '../../../runner/soak/summary/soak-summary.ts';
import { sampleResult } from '../../../testing/samples/sample-soak.ts';
import { describeCrash } from '../logs/crashes.ts';
import { logOf } from '../testing/sample-logs.ts';

type Seen = Partial<ExecutionRecord>;

const entry = (level: string, rest: string): string =>
  `[2026/01/01 00:00:00.000 +00:00] [${level}] [file.go:1] ${rest}`;

const crashOf = (node: string, lines: readonly string[], exit: string): Crash =>
  describeCrash(node, logOf(lines).crashes[0], exit);

/** As the panic hook in TiKV's `tikv_util/src/lib.rs` logs it. */
function tikvPanic(message: string, location: string, node = 'tikv-1'): Seen {
  const fields = `["${message}"] [backtrace="   0: tikv_util::set_panic_hook"] [location=${location}] [thread_name=apply-0]`;
  return { crash: crashOf(node, [entry('FATAL', fields)], 'exit code 1') };
}

/** As `LogPanic` in PD's `logutil/log.go` logs it. */
function pdPanic(frame: string): Seen {
  const stack = [
    'github.com/tikv/pd/pkg/utils/logutil.LogPanic',
    'runtime.gopanic',
    `github.com/tikv/pd/${frame}`,
  ].join(String.raw`\n\tfile.go:1\n`);
  return {
    crash: crashOf(
      'pd-2',
      [entry('FATAL', `[panic] [recover="${NIL}"] [stack="${stack}"]`)],
      'exit code 1',
    ),
  };
}

function recovered(message: string, value: string, frame: string): Seen {
  return {
    panics: [{ message, value, stack: `github.com/pingcap/tidb/pkg/${frame}\n\tfile.go:1` }],
  };
}

const NIL = 'runtime error: invalid memory address or nil pointer dereference';
const UNWRAP = 'called `Option::unwrap()` on a `None` value';
const QUOTA_PANIC: Seen = {
  ...recovered('execute sql panic', 'Out Of Memory Quota!', 'executor.Next'),
  ending: 'panicked',
  error: '1105 Out Of Memory Quota!',
};
const LOOP_PANIC = recovered('connection running loop panic', NIL, 'server.writeChunks');

const FAILURES: Readonly<Record<string, Seen>> = {
  [`dead server: fsm/apply.rs:10 ${UNWRAP}`]: tikvPanic(UNWRAP, 'src/fsm/apply.rs:10'),
  [`dead server: fsm/apply.rs:99 ${UNWRAP}`]: tikvPanic(UNWRAP, 'src/fsm/apply.rs:99'),
  'dead server: fsm/apply.rs:10 key N is not in region N': tikvPanic(
    'key 7480000000FF5F is not in region 7',
    'src/fsm/apply.rs:10',
    'tikv-2',
  ),
  'dead server: tikv SIGKILL': { crash: crashOf('tikv-0', [], 'SIGKILL') },
  'dead server: cluster.Start panic: runtime error: invalid memory address or nil pointer dereferenc':
    pdPanic('server/cluster.Start'),
  'dead server: ddl.run': {
    crash: crashOf(
      'tidb-0',
      [`panic: ${NIL}`, '', 'goroutine 7 [running]:', 'github.com/pingcap/tidb/pkg/ddl.run()'],
      'exit code 2',
    ),
  },
  'inconsistency: failed assertion': { sql: 'COMMIT', error: '8141 assertion failed: key: 74' },
  'inconsistency: missing value': {
    alarm:
      logOf([entry('ERROR', '["default value not found"] [key=74]')]).take('alarm')[0] ??
      expect.unreachable(),
  },
  'session panic: untyped cancellation': QUOTA_PANIC,
  'session panic: server.writeChunks': LOOP_PANIC,
  'worker panic: executor.probe': recovered('worker panicked', NIL, 'executor.probe'),
  'leak: temporary files': { leakedFiles: 3 },
};

function summaryOf(all: readonly Seen[], expectations: Expectations = {}) {
  const contract = new RunContract(expectations);
  for (const [at, seen] of all.entries()) contract.observe({ ...UNATTRIBUTED, ...seen }, at, at);
  const results = [
    contract.uptimeResult({ servers: 8 }),
    contract.alarmResult(8),
    ...contract.results(),
  ];
  return { ...compose(results), ...contract.summary(undefined), checks: results };
}

function unexpectedIn({ findings }: Pick<ContractSummary, 'findings'>): string[] {
  return findings
    .filter(({ isExpected }) => !isExpected)
    .map(({ signature }) => signature)
    .sort();
}

function soakOf(summary: ReturnType<typeof summaryOf>, known?: KnownFailures): FailureGroup[] {
  const seed = sampleResult('1', {
    outcome: summary.verdict,
    violations: violationsOfRun(summary),
  });
  return failuresOfSoak(new SoakSummary([seed]).examples, {
    path: 'soak',
    seededDefects: [],
    known,
    toleratesUnknown: false,
  }).failures;
}

test('each unexpected failure fails the run, is in its result, and is new the next night', () => {
  const drawn = fc.record({
    signature: fc.constantFrom(...Object.keys(FAILURES)),
    isExpected: fc.boolean(),
    hasFault: fc.boolean(),
  });
  const runs = fc.uniqueArray(drawn, {
    minLength: 1,
    maxLength: 3,
    selector: ({ signature }) => signature,
  });
  const property = fc.property(runs, (failures) => {
    const named = (wanted: boolean): string[] =>
      failures
        .filter(({ isExpected }) => isExpected === wanted)
        .map(({ signature }) => signature)
        .sort();
    const excuse = { symptom: 'storage error', fault: 'kill tikv-3' } as const;
    const seen = failures.map(({ signature, hasFault }) => ({
      ...FAILURES[signature],
      ...(hasFault && { excuse }),
    }));
    const summary = summaryOf(seen, { expectedFindings: named(true) });
    expect(summary.verdict).toBe(named(false).length > 0 ? 'invalid' : 'valid');
    expect(summary.findings).toHaveLength(failures.length);
    expect(unexpectedIn(summary)).toEqual(named(false));

    // The night before had all the others.
    const others = Object.entries(FAILURES).flatMap(([name, one]) =>
      named(false).includes(name) ? [] : one,
    );
    const since = { soak: 'earlier', startedAt: '2026-01-01' };
    const earlier = summaryOf(others);
    const known = new KnownFailures();
    for (const { violations } of soakOf(earlier)) known.add(violations, since);
    const newIn = (night: typeof summary): number =>
      soakOf(night, known).filter(({ knownSince }) => !knownSince).length;
    expect([newIn(summary), newIn(earlier)]).toEqual([named(false).length, 0]);
  });
  fc.assert(property, { seed: 94, numRuns: 300 });
});

test.each<[string, Seen]>([
  ['session panic: connection lost', { session: 'closed' }],
  [
    'session panic: server.writeChunks',
    { panics: [QUOTA_PANIC, LOOP_PANIC].flatMap(({ panics = [] }) => panics), session: 'closed' },
  ],
  [`worker panic: ${NIL}`, { error: `1105 ${NIL}` }],
  ['leak: temporary files', { leakedFiles: 3 }],
])('an expected panic in the same statement does not hide "%s"', (signature, more) => {
  const seen = [{ ...QUOTA_PANIC, ...more }];
  const ways = [
    { expectsKnownPanic: true },
    { expectedFindings: ['session panic: untyped cancellation'] },
    { expectedFindings: ['known-tidb-defects'], version: 'v6.5.0' },
  ];
  for (const expectations of ways)
    expect(unexpectedIn(summaryOf(seen, expectations))).toEqual([signature]);
  // The list that a run writes accepts the same run.
  expect(summaryOf(seen, { expectedFindings: summaryOf(seen).expectedNext }).verdict).toBe('valid');
});
