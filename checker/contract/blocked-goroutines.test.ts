import { describe, expect, test } from 'vitest';
import { formerNames } from '../../runner/signatures/former-names.ts';
import { ContractChecker } from './contract-checker.ts';
import type { ExecutionRecord } from './execution.ts';
import { KNOWN_DEFECTS } from './finding.ts';
import { judge } from './judge.ts';
import { markKnownDefects } from './known-defects.ts';
import { hasSymptomOf } from './signature.ts';

type Seen = Partial<ExecutionRecord>;

/** @param frames innermost first; the last has started the goroutine */
function goroutine(state: string, ...frames: string[]): string {
  const lines = frames.map((frame, at) => {
    const origin = at === frames.length - 1 ? 'created by ' : '';
    return `${origin}github.com/pingcap/tidb/pkg/${frame}\n\tfile.go:1`;
  });
  return [`goroutine ×1 [${state}]:`, ...lines].join('\n');
}

const recordOf = (seen: Seen): ExecutionRecord => ({
  sql: 'SELECT 1',
  quotaBytes: 1,
  ending: 'cancelled',
  ...seen,
});

function findingsOf(all: readonly Seen[], ...expectedFindings: string[]): string[] {
  const checker = new ContractChecker({
    expectedFindings,
    aliasesOf: formerNames,
    version: 'TiDB v8.5.3',
  });
  for (const [at, seen] of all.entries()) checker.add(recordOf(seen), at);
  return markKnownDefects(checker.findings()).map(({ count, signature, isExpected, regression }) =>
    [count, signature, isExpected && '(expected)', regression].filter(Boolean).join(' '),
  );
}

describe('a leak of goroutines', () => {
  const READER = goroutine(
    'select',
    'store/copr.(*copIteratorWorker).sendToRespCh',
    'store/copr.(*copIterator).open',
  );
  const PROJECTION = goroutine(
    'select',
    'executor.(*projectionWorker).run',
    'executor.(*ProjectionExec).prepare',
  );
  const puller = (state: string): string =>
    goroutine(state, 'executor/unionexec.(*UnionExec).resultPuller', 'executor/unionexec.start');
  const leakIn = (operators: string[], ...above: string[]): Seen => ({
    operators: [...operators, 'TableReader'],
    leakedGoroutines: [...above, READER],
  });
  const OF_READER = 'leak: goroutines of copr.copIterator';

  test('is one finding and no regression, whatever is above the reader that stays open', () => {
    const leaks = [
      leakIn([]),
      leakIn(['HashAgg'], PROJECTION),
      leakIn(['HashJoin', 'Insert']),
      leakIn(['Union'], puller('select')),
    ];
    expect(findingsOf(leaks)).toEqual([`4 ${OF_READER}`]);
  });

  test('whose reader has ended counts for the leak that had its workers too', () => {
    const ofProjection = { leakedGoroutines: [PROJECTION] };
    expect(findingsOf([ofProjection, leakIn([], PROJECTION)])).toEqual([`2 ${OF_READER}`]);
    expect(findingsOf([ofProjection, leakIn([])])).toHaveLength(2);
  });

  test('is named after a worker that closing its operator cannot wake', () => {
    expect(findingsOf([leakIn(['Union'], puller('chan send'))])).toEqual([
      '1 leak: goroutines at unionexec.UnionExec.resultPuller',
    ]);
  });

  test.each([KNOWN_DEFECTS, 'leak: goroutines in TopN'])(
    'is accepted below a TopN by "%s", which hides no other with the same stacks',
    (entry) => {
      const leaks = [leakIn(['TopN']), leakIn(['Sort']), leakIn(['Sort', 'TopN'], PROJECTION)];
      expect(findingsOf(leaks, entry)).toEqual([
        `1 ${OF_READER}`,
        '2 leak: goroutines in TopN (expected)',
      ]);
    },
  );

  test.each(['goroutines', 'goroutines at unionexec.UnionExec.resultPuller'])(
    'repeats a stored finding with the symptom "%s"',
    (symptom) => {
      const record = recordOf(leakIn(['Union'], puller('select')));
      const names = judge(record).flatMap((violation) => formerNames(violation, record));
      expect(names.some((name) => hasSymptomOf(name, { kind: 'leak', symptom }))).toBe(true);
    },
  );
});

describe('an Apply that cannot close', () => {
  const APPLY = 'executor.(*ParallelNestedLoopApplyExec)';
  const [NEXT, CLOSE] = ['executor/internal/exec.Next', 'executor/internal/exec.Close'];
  const CONNECTION = goroutine('semacquire', `${APPLY}.Close`, CLOSE, 'server.(*Server).Run');
  const worker = (frame: string, call: string): string =>
    goroutine('chan receive', frame, call, `${APPLY}.innerWorker`, `${APPLY}.Next`);
  const hang = (...workers: string[]): Seen => ({
    ending: 'hung',
    blocked: [CONNECTION, ...workers],
  });
  const AGGREGATION = worker('executor/aggregate.(*HashAggExec).Close', CLOSE);
  const SHUFFLE = worker('executor.(*ShuffleExec).Next', NEXT);
  const OF_APPLY = 'hang: executor.ParallelNestedLoopApplyExec.Close';

  test('is named after the blocked operator below it', () => {
    expect(findingsOf([hang(AGGREGATION), hang(SHUFFLE)])).toEqual([
      '1 hang: aggregate.HashAggExec.Close',
      '1 hang: executor.ShuffleExec.Next',
    ]);
  });

  test('is the cause if its input only waits for a reader or for a memory action', () => {
    const reader = worker('store/copr.(*copIterator).recvFromRespCh', NEXT);
    const action = goroutine('sync.Cond.Wait', 'util/memory.(*Tracker).Consume', 'executor.start');
    expect(findingsOf([hang(reader), hang(SHUFFLE, action)])).toEqual([`2 ${OF_APPLY}`]);
  });

  test('is still accepted by its own name, which hides no hang of that operator elsewhere', () => {
    const alone: Seen = { ending: 'hung', blocked: [AGGREGATION] };
    expect(findingsOf([hang(AGGREGATION), alone], OF_APPLY)).toEqual([
      '1 hang: aggregate.HashAggExec.Close',
      `1 ${OF_APPLY} (expected)`,
    ]);
  });
});

test('a stall below two projections is named after the join that delivers nothing', () => {
  const NEXT = 'executor/internal/exec.Next';
  const WAITING = 'executor.(*ProjectionExec).parallelExecute';
  const STARTING = 'executor.(*ProjectionExec).prepare';
  const blocked = [
    goroutine('chan receive', WAITING, NEXT, 'server.(*Server).Run'),
    goroutine('chan receive', WAITING, NEXT, STARTING),
    goroutine('select', 'executor/join.(*IndexLookUpJoin).getFinishedTask', NEXT, STARTING),
  ];
  const stall: Seen = { ending: 'timed out', operators: ['IndexJoin'], blocked };
  const name = 'hang: no progress until KILL at join.IndexLookUpJoin.getFinishedTask';
  expect(findingsOf([stall])).toEqual([`1 ${name}`]);
  const accepted = findingsOf([stall], 'hang: no progress until KILL in IndexJoin');
  expect(accepted).toEqual([expect.stringContaining('(expected)')]);
});
