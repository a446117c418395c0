import { expect, test } from 'vitest';
import { failsOnlyForKnownDefects, findingsLines } from '../../reports/bug-report/findings-text.ts';
import { formerNames } from '../../runner/signatures/former-names.ts';
import { ContractChecker } from './contract-checker.ts';
import type { ExecutionRecord } from './execution.ts';
import { briefFinding, KNOWN_DEFECTS } from './finding.ts';
import { markKnownDefects } from './known-defects.ts';
import { TIDB_DEFECTS } from './tidb-defects.ts';

type Seen = Partial<ExecutionRecord>;

const MIB = 2 ** 20;
const STEPS = { setup: [], settings: [], past: [], sql: '', quotaBytes: MIB };
const FULL_STORAGE = { ...STEPS, server: { tmpStorageQuotaBytes: 1 } };

function stackOf(...frames: string[]): string {
  return frames.map((frame) => `github.com/pingcap/tidb/pkg/${frame}\n\tfile.go:1`).join('\n');
}

function nilIn(...frames: string[]): Seen {
  const value = 'runtime error: invalid memory address or nil pointer dereference';
  return { panics: [{ message: 'recovered', value, stack: stackOf(...frames) }] };
}

function closedTwiceBy(caller: string): Seen {
  const stack = stackOf('executor.(*ProjectionExec).Close', caller);
  return { panics: [{ message: 'recovered', value: 'close of closed channel', stack }] };
}

function leakIn(operator: string): Seen {
  const worker = stackOf('store/copr.(*copIteratorWorker).sendToRespCh');
  const leakedGoroutines = [`${worker}\ncreated by ${stackOf('store/copr.(*copIterator).open')}`];
  return { ending: 'cancelled', operators: [operator], leakedGoroutines };
}

function resultOn(version: string, seen: Seen, expected: string = KNOWN_DEFECTS) {
  const checker = new ContractChecker({
    expectedFindings: [expected],
    aliasesOf: formerNames,
    version: `TiDB ${version}`,
  });
  checker.add({ sql: 'SELECT a FROM t', quotaBytes: MIB, ending: 'failed', ...seen }, 1);
  const findings = markKnownDefects(checker.groups.findings()).map(briefFinding);
  expect(findings).toHaveLength(1);
  const all = [...checker.results(), checker.alarmResult(1)];
  const failed = all.filter(({ verdict }) => verdict === 'invalid');
  return { findings, checks: failed.map(({ alsoViolated: _, ...check }) => check) };
}

function isAccepted(...execution: Parameters<typeof resultOn>): boolean {
  return resultOn(...execution).checks.length === 0;
}

const SORT_CLOSE = stackOf('executor/sortexec.(*SortExec).Close');
const SORT_HANG: Seen = { ending: 'hung', blocked: [SORT_CLOSE] };
const SORT_FILES: Seen = { leakedFiles: 1, operators: ['Sort'], scenario: FULL_STORAGE };
const CONCAT = {
  sql: 'SELECT GROUP_CONCAT(a) FROM t',
  ...nilIn('util/serialization.SerializeBytesBuffer'),
};
const HOOK = stackOf('session.(*session).SetMemoryFootprintChangeHook.func1');

test.each<[number, string, string, Seen]>([
  [32624, 'v6.5.3', 'v6.5.4', { ending: 'panicked', error: '1105 Out Of Memory Quota!' }],
  [32624, 'v7.0.0', 'v7.1.0', { ending: 'panicked', error: '1105 Out Of Memory Quota!' }],
  [59655, 'v8.5.1', 'v8.5.2', SORT_HANG],
  [61749, 'v8.5.2', 'v8.5.3', CONCAT],
  [63216, 'v8.5.3', 'v8.5.4', SORT_FILES],
  [63956, 'v8.5.4', 'v8.5.5', { crash: { message: '', value: '[executor:1317]', stack: HOOK } }],
  [57840, 'v8.5.5', 'v8.5.6', { ending: 'disconnected', event: 'KILL' }],
])('issue %i is accepted on %s, and fails as a regression on %s', (issue, before, fixed, seen) => {
  expect(isAccepted(before, seen)).toBe(true);
  const { findings, checks } = resultOn(fixed, seen);
  const regression = `regression of issue ${issue}, fixed in ${fixed}`;
  expect(JSON.stringify(checks)).toContain(regression);
  expect(findingsLines(findings).join()).toContain(regression);
  expect(failsOnlyForKnownDefects({ findings, checks })).toBe(false);
});

test.each([
  ['v7.5.6', 'v7.5.7'],
  ['v8.1.2', 'v8.5.1'],
])('issue 58004 is accepted on %s, but its stacks prove no regression on %s', (before, fixed) => {
  expect(isAccepted(before, leakIn('HashAgg'))).toBe(true);
  const [finding] = resultOn(fixed, leakIn('HashAgg')).findings;
  expect(finding).toMatchObject({ isExpected: false });
  expect(finding?.regression).toBeUndefined();
});

test.each([
  ['v7.5.7', 'new'],
  ['v8.5.1-12-gabcdef0', 'expected'],
  ['v8.5.10', 'regression'],
  ['v9.0.0-beta.2.pre-g9a5c8821c6', 'regression'],
  ['v8.4.0-this-is-a-placeholder', 'new'],
  ['of unknown version', 'new'],
])('on TiDB %s, the hang of a sort counts as %s', (version, standing) => {
  const [finding] = resultOn(version, SORT_HANG).findings;
  expect(finding?.isExpected).toBe(standing === 'expected');
  expect(finding?.regression !== undefined).toBe(standing === 'regression');
});

test('a defect with a fix names its issue and its patch releases', () => {
  for (const { fixedIn = [], issue } of TIDB_DEFECTS)
    for (const release of fixedIn) expect(`${issue} ${release}`).toMatch(/^\d+ v\d+\.\d+\.\d+$/);
});

test('a regression can be expected by its own signature', () => {
  expect(isAccepted('v8.5.3', SORT_HANG, 'hang: sortexec.SortExec.Close')).toBe(true);
});

const PRODUCER = stackOf('executor/sortexec.(*parallelSortSpillHelper).spillImpl.func1');
const REORG = 'ddl.(*worker).runReorgJob';
const BREACH = { memoryBytes: 2 * MIB };
const NO_BREACH = { memoryBytes: 1024 };
const OUTER_JOIN: Seen = {
  operators: ['HashJoin'],
  spilledBy: ['HashJoin'],
  plan: 'HashJoin left outer join',
  result: 'different',
  referenceRows: 1,
};
const CURSOR_PANIC = {
  message: 'connection running loop panic',
  value: 'Out Of Quota For Local Temporary Space!',
  stack: stackOf('util/chunk.(*DataInDiskByRows).Add'),
};
const PREPARE_PANIC = {
  message: 'connection running loop panic',
  value: '[executor:8175]Your query has been cancelled due to exceeding the allowed memory limit',
  stack: stackOf('planner/core.(*PlanBuilder).buildUpdate', 'executor.(*PrepareExec).Next'),
};

test.each<[string, Seen, Seen]>([
  ['the leak of TopN needs a cancellation', leakIn('TopN'), { ending: 'completed' }],
  [
    'the leak of TopN needs room in a limited storage',
    { ...leakIn('TopN'), scenario: FULL_STORAGE },
    { error: `1105 ${CURSOR_PANIC.value}` },
  ],
  [
    'error 1317 needs a memory limit',
    { error: '1317 Query execution was interrupted', ...BREACH },
    NO_BREACH,
  ],
  [
    'error 1105 of a join needs a memory limit',
    { error: '1105 context canceled', plan: 'IndexHashJoin', ...BREACH },
    NO_BREACH,
  ],
  [
    "the error of an index hash join's worker needs a cancellation",
    {
      error: '1105 indexHashJoinInnerWorker.doJoinUnordered failed',
      plan: 'IndexHashJoin',
      ...BREACH,
    },
    NO_BREACH,
  ],
  [
    'the breach that a sort lets pass needs another operator that holds rows',
    {
      ending: 'spilled',
      enforcement: 'cancels',
      memoryBytes: 20 * MIB,
      operators: ['Sort'],
      plan: 'MergeJoin_7  9.00  root\n└─Sort_9(Build)  9.00  root',
    },
    { plan: 'Sort_9  9.00  root\n└─HashAgg_3  9.00  cop[tikv]' },
  ],
  [
    'the lost rows of a variance need a spill',
    {
      sql: 'SELECT VAR_POP(a) FROM t',
      operators: ['HashAgg'],
      result: 'different',
      referenceRows: 1,
      ...BREACH,
    },
    NO_BREACH,
  ],
  ['the lost rows of a join need an outer join', OUTER_JOIN, { plan: 'HashJoin inner join' }],
  ['the lost rows of a join need the new hash join', OUTER_JOIN, { spilledBy: ['RowContainer'] }],
  [
    'the lost rows of a join need the outer side to probe',
    OUTER_JOIN,
    { sql: 'SELECT /*+ HASH_JOIN_BUILD(t) */ a FROM t LEFT JOIN u ON a = b' },
  ],
  [
    'the repeated rows of NOT IN need a filter of the outer side',
    {
      ...OUTER_JOIN,
      scenario: { ...STEPS, referenceSql: 'SELECT 1' },
      plan: 'Null-aware anti semi join, left cond:[a]',
    },
    { plan: 'Null-aware anti semi join' },
  ],
  [
    'the panic of a projection, with the leak of its input, needs a second opening',
    {
      ...leakIn('HashJoin'),
      ...closedTwiceBy('executor/join.(*NestedLoopApplyExec).fetchAllInners'),
    },
    closedTwiceBy('executor.(*recordSet).Finish'),
  ],
  [
    'the panic of PREPARE, in any step of the planner, needs the binary protocol',
    { panics: [PREPARE_PANIC], scenario: { ...STEPS, protocol: 'prepared' } },
    { scenario: STEPS },
  ],
  [
    'the hang of a pipelined window needs a limit in its subquery',
    {
      ending: 'hung',
      blocked: [stackOf('executor.(*PipelinedWindowExec).Next')],
      plan: 'Apply\nLimit\nWindow',
    },
    { plan: 'Apply\nWindow' },
  ],
  [
    'the panic of a backfill needs partitions',
    nilIn(REORG, 'ddl.doPartitionReorgWork'),
    nilIn(REORG),
  ],
  [
    'the panic of a full storage needs a cursor',
    { panics: [CURSOR_PANIC], scenario: { ...FULL_STORAGE, protocol: 'cursor' } },
    { scenario: FULL_STORAGE },
  ],
  [
    'the hang of a sort needs a blocked spill',
    { ...SORT_HANG, blocked: [SORT_CLOSE, `goroutine ×1 [chan send]:\n${PRODUCER}`] },
    SORT_HANG,
  ],
])('on v8.5.3, %s', (_, seen, without) => {
  expect(isAccepted('v8.5.3', seen)).toBe(true);
  expect(isAccepted('v8.5.3', { ...seen, ...without })).toBe(false);
});

test('leaked files that only a sort or TopN can have written are their known defect', () => {
  const nested = { ...SORT_FILES, operators: ['Sort', 'TopN', 'MergeJoin'] };
  const ofChunks: Seen = { ...nested, leaksOnlyChunks: true };
  expect([nested, ofChunks].map((seen) => isAccepted('v8.5.3', seen))).toEqual([false, true]);
  const former = 'leak: temporary files in Sort or TopN or MergeJoin';
  expect(isAccepted('v8.5.3', ofChunks, former)).toBe(true);
});

test('a defect that corrupts data is marked as known, but is never accepted', () => {
  const result = resultOn('v8.5.3', {
    ...nilIn('types.(*MyDecimal).Round'),
    sql: 'INSERT INTO t SELECT * FROM t b ON DUPLICATE KEY UPDATE t.a = b.a',
    schemaChanges: ['widen-column'],
  });
  expect(result.findings).toMatchObject([
    { isExpected: false, knownDefect: { corruptsData: true } },
  ]);
  expect(failsOnlyForKnownDefects(result)).toBe(false);
});
