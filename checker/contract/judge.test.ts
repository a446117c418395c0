import { describe, expect, test } from 'vitest';
import { compose } from '../checker.ts';
import { RunContract } from '../quota/run-contract.ts';
import type { ExecutionRecord } from './execution.ts';
import { judge } from './judge.ts';
import { signatureOf } from './signature.ts';

type Seen = Partial<ExecutionRecord>;

const MIB = 2 ** 20;
const SPILLED: ExecutionRecord = {
  sql: 'SELECT 1',
  quotaBytes: MIB,
  ending: 'spilled',
  operators: ['HashAgg', 'TableReader'],
  session: 'usable',
};
const CANCELLED = { ending: 'cancelled', error: '8175 Your query has been cancelled' } as const;
const NO_ROWS = { result: 'different', rows: 0, referenceRows: 9 } as const;
const WINDOW = 'github.com/pingcap/tidb/pkg/executor.(*WindowExec).fetchChild\n\twindow.go:1';
const failed = (error: string): Seen => ({ ending: 'failed', error });

test.each<[string, Seen]>([
  ['a spill with the same result', { result: 'same' }],
  ['a cancellation that changes nothing', { ...CANCELLED, contents: 'unchanged' }],
  [
    'a full temporary storage',
    { ...CANCELLED, error: '1105 Out Of Quota For Local Temporary Space!' },
  ],
  ['a join that gives up spilling', { ...CANCELLED, error: '1105 Exceed max spill round' }],
  [
    'the error of KILL after KILL',
    { ...failed('1317 Query execution was interrupted'), event: 'KILL' },
  ],
  ['a slow statement that KILL ends', { ending: 'timed out' }],
  ['a connection that the client has closed', { ending: 'disconnected', event: 'disconnect' }],
  [
    'a connection that is lost during a fault',
    { ending: 'disconnected', excuse: { symptom: 'lost connection', fault: 'kill tidb-0' } },
  ],
  ['SQL that the server lacks', { ...failed('1235 not supported'), result: 'reference' }],
  [
    'memory that is roughly tracked',
    { memoryBytes: 50 * MIB, liveMemory: { bytes: 99 * MIB, stack: WINDOW } },
  ],
])('%s keeps the contract', (_, seen) => {
  expect(judge({ ...SPILLED, ...seen })).toEqual([]);
});

test.each<[string, Seen]>([
  [
    'wrong result: missing rows in HashAgg',
    { ...NO_ROWS, excuse: { symptom: 'lost connection', fault: 'kill tidb-0' } },
  ],
  ['wrong result: a failed statement changed rows', { ...CANCELLED, contents: 'changed' }],
  [
    'dead server: SIGKILL',
    { ending: 'disconnected', crash: { message: 'SIGKILL', value: '', stack: '' } },
  ],
  ['session panic: connection lost', { ending: 'disconnected' }],
  [
    'session panic: connection lost',
    { ...CANCELLED, error: '1105 [executor:8175]Your query', session: 'closed' },
  ],
  ['session panic: transaction ended', { ...CANCELLED, session: 'transaction ended' }],
  ['session panic: next statement failed', { ...CANCELLED, session: 'unusable' }],
  [
    'session panic: untyped cancellation',
    { ending: 'panicked', error: '1105 Out Of Memory Quota![conn_id=7]' },
  ],
  ['hang: KILL has no effect in HashAgg', { ending: 'hung', leakedFiles: 3 }],
  [
    'worker panic: interface conversion: interface {} is nil not int',
    {
      ending: 'panicked',
      quotaBytes: 0,
      error: '1105 interface conversion: interface {} is nil, not int',
    },
  ],
  [
    'leak: temporary files in Sort',
    { leakedFiles: 1, operators: ['HashAgg', 'Sort'], spilledBy: ['Sort'] },
  ],
  [
    'excess memory: untracked in Window',
    {
      operators: ['Sort', 'Window'],
      memoryBytes: MIB,
      liveMemory: { bytes: 99 * MIB, stack: WINDOW },
    },
  ],
  [
    'excess memory: untracked long parameter',
    {
      operators: ['Projection'],
      memoryBytes: 0,
      liveMemory: { bytes: 99 * MIB, stack: 'server.(*clientConn).handleStmtSendLongData' },
    },
  ],
  ['wrong error: 1105 context canceled', { ...failed('1105 context canceled'), event: 'KILL' }],
  [
    'wrong error: 1317 Query execution was interrupted',
    failed('1317 Query execution was interrupted'),
  ],
  [
    'wrong error: 1105 read … file already closed',
    failed('1105 read /tmp/chunk-77: file already closed'),
  ],
])('an execution has the one finding "%s"', (signature, seen) => {
  expect(judge({ ...SPILLED, ...seen }).map(signatureOf)).toEqual([signature]);
});

describe('the findings of a run', () => {
  function run(all: readonly Seen[], expectedFindings: readonly string[] = []) {
    const contract = new RunContract({ expectedFindings });
    for (const [at, seen] of all.entries()) contract.observe({ ...SPILLED, ...seen }, at, at);
    const { findings, matrix } = contract.summary(undefined);
    const counts = findings.map(({ signature, count }) => `${count} ${signature}`);
    return { ...compose(contract.results()), counts, matrix };
  }
  const LEAK = { leakedFiles: 1 };

  test('are grouped and counted, and the worst decides although it came last', () => {
    expect(run([LEAK, LEAK, NO_ROWS])).toMatchObject({
      check: 'quota.same-answer',
      counts: ['1 wrong result: missing rows in HashAgg', '2 leak: temporary files in HashAgg'],
    });
  });

  test('fail it only if they are not expected, and are shown all the same', () => {
    const expected = ['wrong result: missing rows in HashAgg'];
    expect(run([NO_ROWS], expected)).toMatchObject({ verdict: 'valid', counts: [`1 ${expected}`] });
    expect(run([NO_ROWS, LEAK], expected)).toMatchObject({
      verdict: 'invalid',
      check: 'quota.no-leak',
    });
  });

  test('do not multiply when a known symptom recurs in a nested statement', () => {
    const nested = { ...LEAK, operators: ['HashAgg', 'Sort'] };
    expect(run([nested]).counts).toEqual(['1 leak: temporary files in HashAgg or Sort']);
    expect(run([nested, LEAK]).counts).toEqual(['2 leak: temporary files in HashAgg']);
  });

  test('appear in the matrix at the suspected operator, under the ending that was observed', () => {
    const killed = { ...failed('1317 interrupted'), ...LEAK, event: 'KILL', diskBytes: 1 } as const;
    const cell = {
      event: 'KILL',
      ending: 'killed after a spill',
      count: 1,
      firstAtUs: expect.any(Number),
    };
    expect(run([{ result: 'reference' }, killed]).matrix).toEqual([
      { ...cell, operator: 'HashAgg', signatures: ['leak: temporary files in HashAgg'] },
      { ...cell, operator: 'TableReader', signatures: [] },
    ]);
  });
});

test.each([MIB / 2, MIB, 4 * MIB])(
  'one chunk of wide rows may exceed a quota of %i',
  (quotaBytes) => {
    const rulesAt = (memoryBytes: number): string[] =>
      judge({ ...SPILLED, enforcement: 'cancels', quotaBytes, memoryBytes }).map(
        ({ rule }) => rule,
      );
    expect(rulesAt(quotaBytes + 8 * MIB)).toEqual([]);
    expect(rulesAt(quotaBytes + 9 * MIB)).toEqual(['quota.enforced']);
  },
);

test('a long wait for the effect of KILL does not count as time without progress', () => {
  const slow = { ...SPILLED, ending: 'timed out', seconds: 58 } as const;
  expect(judge(slow)).toMatchObject([{ rule: 'quota.ends', caveat: 'it may only be slow' }]);
  expect(judge({ ...slow, secondsAfterKill: 48 })).toEqual([]);
});
