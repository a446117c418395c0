import { describe, expect, test } from 'vitest';
import { formerNames } from '../../runner/signatures/former-names.ts';
import { RunContract } from '../quota/run-contract.ts';
import type { ExecutionRecord, LoggedPanic } from './execution.ts';

type Seen = Partial<ExecutionRecord>;

const SPILLED: ExecutionRecord = {
  sql: 'SELECT COUNT(*) FROM t GROUP BY a',
  quotaBytes: 2 ** 20,
  ending: 'spilled',
  operators: ['HashAgg'],
  session: 'usable',
};
const NO_ROWS = { result: 'different', rows: 0, referenceRows: 9 } as const;
const OTHER_VALUE = { result: 'different', rows: 1, referenceRows: 1 } as const;
const VARIANCE = { ...NO_ROWS, sql: 'SELECT VAR_POP(b) FROM t GROUP BY a' };
const NESTED = { operators: ['HashAgg', 'Sort'] };
const LEAK = { leakedFiles: 1 };

function summaryOf(all: readonly Seen[], expectedFindings: readonly string[] = []) {
  const contract = new RunContract({ expectedFindings, aliasesOf: formerNames });
  for (const [at, seen] of all.entries()) contract.observe({ ...SPILLED, ...seen }, at, at);
  return contract.summary(undefined);
}

function newOnes(all: readonly Seen[], expected: readonly string[] = []): string[] {
  const { findings } = summaryOf(all, expected);
  return findings.filter(({ isExpected }) => !isExpected).map(({ signature }) => signature);
}

function panicIn(frame: string, value: string): LoggedPanic {
  const stack = frame && `github.com/pingcap/tidb/pkg/${frame}\n\tfile.go:1`;
  return { message: 'recovered', value, stack };
}

describe('a wrong result', () => {
  const KNOWN = 'wrong result: missing rows in HashAgg with variance';

  test('is identified by its operator and its trigger', () => {
    const concat = { ...NO_ROWS, sql: 'SELECT GROUP_CONCAT(b) FROM t GROUP BY a' };
    expect(newOnes([VARIANCE])).toEqual([KNOWN]);
    expect(newOnes([VARIANCE, concat, NO_ROWS], [KNOWN])).toEqual([
      'wrong result: missing rows in HashAgg',
    ]);
    expect(newOnes([VARIANCE, concat], [KNOWN])).toEqual([
      'wrong result: missing rows in HashAgg with GROUP_CONCAT',
    ]);
  });

  test('counts for a finding whose trigger suffices for it', () => {
    const killed: Seen = { ...VARIANCE, event: 'time limit' };
    expect(newOnes([killed])).toEqual([`${KNOWN} and KILL`]);
    expect(newOnes([killed, VARIANCE])).toEqual([KNOWN]);
    expect(newOnes([killed], [KNOWN])).toEqual([]);
  });

  test('is the same with other values as with missing rows, if it has a trigger', () => {
    const values = { ...VARIANCE, ...OTHER_VALUE };
    expect(newOnes([values, VARIANCE])).toEqual([KNOWN]);
    expect(newOnes([values], [KNOWN])).toEqual([]);
    expect(newOnes([VARIANCE], [KNOWN.replace('missing', 'different')])).toEqual([]);
    expect(newOnes([OTHER_VALUE], ['wrong result: missing rows in HashAgg'])).toEqual([
      'wrong result: different rows in HashAgg',
    ]);
  });

  test('loses the triggers that an experiment has ruled out', () => {
    expect(newOnes([{ ...VARIANCE, event: 'KILL', attribution: { ruledOut: ['KILL'] } }])).toEqual([
      KNOWN,
    ]);
  });

  test('is that of the operator that lost the rows, even under an outer count', () => {
    const attribution = { operators: ['HashAgg'], losesRows: true };
    expect(newOnes([{ ...VARIANCE, ...OTHER_VALUE, ...NESTED, attribution }])).toEqual([KNOWN]);
  });

  test('is not excused because one of its suspects is expected', () => {
    const clean = Array<Seen>(50).fill({ operators: ['Sort'], result: 'same' });
    expect(newOnes([...clean, VARIANCE, { ...VARIANCE, ...NESTED }], [KNOWN])).toEqual([
      'wrong result: missing rows in HashAgg or Sort with variance',
    ]);
  });
});

test('the list for the next run has the other signatures of a known defect', () => {
  expect(summaryOf([VARIANCE]).expectedNext).toEqual([
    'wrong result: missing rows in HashAgg with variance',
    'wrong result: missing rows in HashAgg with APPROX',
    'worker panic: aggregate.parallelHashAggSpillHelper.processRow',
  ]);
  expect(summaryOf([NO_ROWS]).expectedNext).toEqual(['wrong result: missing rows in HashAgg']);
});

test('a breach that passes is one finding for all row containers, and one for all cursors', () => {
  const passed = (...operators: string[]): Seen => ({
    operators,
    spilledBy: ['RowContainer'],
    enforcement: 'cancels',
    memoryBytes: 2 ** 26,
  });
  expect(newOnes([passed('CTE'), passed('HashJoin', 'MergeJoin')])).toEqual([
    'excess memory: not cancelled in RowContainer',
  ]);
  expect(newOnes([passed('CTE')], ['excess memory: not cancelled in CTE'])).toEqual([]);
  const withoutSpill = { ...passed('HashAgg', 'Cursor'), spilledBy: [] };
  expect(newOnes([passed('MergeJoin', 'Cursor'), withoutSpill])).toEqual([
    'excess memory: not cancelled in Cursor',
  ]);
});

describe('a signature of 0.4.0', () => {
  test.each<[string, Seen]>([
    ['wrong result: missing rows in HashAgg', VARIANCE],
    [
      'wrong result: different rows in HashAgg',
      { ...OTHER_VALUE, attribution: { operators: ['HashAgg'], losesRows: true } },
    ],
    [
      'wrong result: missing rows in HashJoin or CTE',
      { ...NO_ROWS, operators: ['HashJoin', 'CTE'], attribution: { operators: ['CTE'] } },
    ],
    [
      'wrong error: 1105 context deadline exceeded',
      { ending: 'failed', error: '1105 context deadline exceeded' },
    ],
  ])('keeps matching: %s', (signature, seen) => {
    expect(summaryOf([seen], [signature]).findings).toMatchObject([
      { signature, isExpected: true },
    ]);
  });

  test('does not match once an experiment has blamed another operator', () => {
    const seen = { ...NO_ROWS, attribution: { operators: ['IndexHashJoin'] } };
    expect(newOnes([seen], ['wrong result: missing rows in HashAgg'])).toEqual([
      'wrong result: missing rows in IndexHashJoin',
    ]);
  });
});

describe('a leak with several suspects', () => {
  const KNOWN = 'leak: temporary files in HashAgg';

  test('is new while one of them is in doubt', () => {
    expect(newOnes([{ ...LEAK, ...NESTED }], [KNOWN])).toEqual([`${KNOWN} or Sort`]);
  });

  test('counts for the expected one once the others have often spilled alone without it', () => {
    const clean = Array<Seen>(10).fill({ operators: ['Sort'], result: 'same' });
    expect(newOnes([{ ...LEAK, ...NESTED }, ...clean], [KNOWN])).toEqual([]);
    const ofSort = { ...LEAK, operators: ['Sort'] };
    expect(newOnes([{ ...LEAK, ...NESTED }, ...clean, ofSort], [KNOWN])).toEqual([
      'leak: temporary files in Sort',
    ]);
  });
});

describe('one panic is one finding', () => {
  const FIRST = panicIn('util/serialization.SerializeInterface', 'Agg spill encounters nil');
  const ONE = ['worker panic: serialization.SerializeInterface'];

  test('with the panics and the leak that follow it', () => {
    const later = panicIn('util/chunk.(*Column).GetBytes', 'runtime error: index out of range');
    expect(newOnes([{ panics: [FIRST, later], ...LEAK }])).toEqual(ONE);
  });

  test('although an outer recover site logs it without a stack', () => {
    expect(newOnes([{ panics: [panicIn('', FIRST.value), FIRST] }])).toEqual(ONE);
  });

  test('but it hides neither a wrong result nor a lost session', () => {
    const fatal = {
      ...panicIn('session.Rollback', 'nil'),
      message: 'connection running loop panic',
    };
    expect(newOnes([{ panics: [FIRST, fatal], ...NO_ROWS }], ONE)).toEqual([
      'wrong result: missing rows in HashAgg',
      'session panic: session.Rollback',
    ]);
  });
});

test('a run that expects the list of an earlier one finds nothing new in its executions', () => {
  const all = [VARIANCE, { ...VARIANCE, ...NESTED }, LEAK, { ...LEAK, ...NESTED }];
  const { findings, expectedNext = [] } = summaryOf(all, ['hang: rare.Close']);
  expect(findings).toHaveLength(2);
  expect(expectedNext).toContain('hang: rare.Close');
  expect(newOnes(all, expectedNext)).toEqual([]);
});

describe('the entry for the known defects of TiDB', () => {
  const ALL = ['known-tidb-defects'];
  const CANCELED = { ending: 'failed', error: '1105 context canceled' } as const;
  const KILLED: Seen = {
    ...CANCELED,
    scenario: { setup: [], settings: [], past: [], sql: '', quotaBytes: 0, event: 'KILL' },
  };

  test('accepts them, keeps them visible, and does not add their bare signatures', () => {
    const { findings, expectedNext } = summaryOf([VARIANCE, KILLED], ALL);
    expect(findings.map(({ isExpected }) => isExpected)).toEqual([true, true]);
    expect(expectedNext).toEqual(ALL);
    expect(newOnes([VARIANCE, KILLED])).toHaveLength(2);
  });

  test('fails for one execution without the conditions, and shows it', () => {
    const { findings } = summaryOf([KILLED, CANCELED, KILLED, KILLED], ALL);
    expect(findings).toMatchObject([{ isExpected: false, count: 4 }]);
    expect(findings[0]?.scenario).toBeUndefined();
  });

  test('is not needed to show that execution', () => {
    const { findings } = summaryOf([KILLED, CANCELED, KILLED, KILLED]);
    expect(findings.map(({ scenario }) => scenario)).toEqual([undefined]);
  });

  test('accepts two defects with one signature, but no third', () => {
    const joined = { ...CANCELED, plan: 'IndexHashJoin_9', memoryBytes: 2 ** 21 };
    expect(newOnes([KILLED, joined], ALL)).toEqual([]);
    expect(newOnes([KILLED, CANCELED, joined], ALL)).toHaveLength(1);
  });

  test('accepts no wrong result that another operator may have caused', () => {
    expect(newOnes([VARIANCE, { ...VARIANCE, ...NESTED }], ALL)).toEqual([
      'wrong result: missing rows in HashAgg or Sort with variance',
    ]);
  });

  test.each([
    ['TiDB v5.5.0-nightly', true],
    ['TiDB v8.5.3', false],
  ])('takes the panic of issue 32624 on %s for known: %s', (version, isExpected) => {
    const contract = new RunContract({ expectedFindings: ALL, version });
    contract.observe({ ...SPILLED, ending: 'panicked', error: '1105 Out Of Memory Quota!' }, 0, 0);
    expect(contract.groups.findings()).toMatchObject([{ isExpected }]);
  });
});

test('the example of a worker panic is a statement that has failed with it', () => {
  const panics = [panicIn('executor/sortexec.(*TopNExec).Next', 'runtime error: invalid memory')];
  const bystander = { sql: 'SELECT 1', panics };
  const error = '1105 runtime error: invalid memory';
  const culprit = { sql: 'SELECT a FROM t ORDER BY a LIMIT 1', ending: 'panicked', error } as const;
  const { findings } = summaryOf([bystander, { ...culprit, panics }, bystander]);
  expect(findings).toMatchObject([{ sql: culprit.sql, count: 3 }]);
});
