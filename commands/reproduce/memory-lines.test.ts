import { describe, expect, test } from 'vitest';
import { kindOf } from '../../runner/report/memory-line-kinds.ts';
import { BREACH_LOG as LOG } from '../../testing/samples/sample-breach.ts';
import { missingKinds } from './issue-log.ts';
import { fieldOf, runsOf } from './memory-lines.ts';

describe('the lines of a breach', () => {
  test('are classified by TiDB’s messages', () => {
    expect(LOG.map(kindOf)).toEqual([
      'cop-process',
      undefined,
      'destroy-token',
      'destroy-token',
      'cop-process',
      'destroy-token',
      'delegate',
      'spill-rows',
      'cop-process',
      'expensive',
      'panic',
      'failed',
      'destroy-token',
    ]);
  });

  test('are grouped by kind, with their key figures', () => {
    const runs = runsOf(LOG.slice(2, 12));
    expect(runs.map(({ kind, count, detail }) => `${kind} ${count} ${detail}`.trim())).toEqual([
      'destroy-token 3 14 … 2 of 15 left',
      'cop-process 1',
      'delegate 1',
      'spill-rows 1 at 1.03 × quota',
      'cop-process 1',
      'expensive 1 mem_max 1.29 GB',
      'panic 1 Out Of Memory Quota![conn_id=921]',
      'failed 1',
    ]);
  });

  test('have fields whose values are quoted or bare', () => {
    expect(fieldOf(LOG[2] as string, 'remaining token count')).toBe('14');
    expect(fieldOf(LOG[9] as string, 'sql')).toBe('select sum(balance)');
    expect(fieldOf(LOG[9] as string, 'user')).toBeUndefined();
  });
});

test('a log has the lines of the issue if they appear in order, whatever lies between', () => {
  expect(missingKinds(runsOf(LOG))).toEqual([]);
  const fast = runsOf(LOG).filter(({ kind }) => kind !== 'cop-process');
  expect(missingKinds(fast)).toEqual([]);
  const swapped = [...runsOf(LOG)].reverse();
  expect(missingKinds(swapped)).toEqual([
    'spill-rows',
    'cop-process',
    'expensive',
    'panic',
    'failed',
  ]);
});
