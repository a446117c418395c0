import { describe, expect, it } from 'vitest';
import { RULES, type RuleId } from '../../rules/catalogue/index.ts';
import type { VerdictKind } from '../../rules/verdict.ts';
import { checksOf } from '../../testing/laws/generated-nights.ts';
import { CLOSED_BY_KILL } from '../contract/signature.ts';
import {
  countMechanisms,
  type JudgedFinding,
  type JudgedRun,
  mechanismsIn,
  verdictOfMechanism,
} from './mechanism-counts.ts';
import type { PressureAction, PressureRecord, RecordOutcome } from './pressure-record.ts';

const EVIDENCE = { version: 'v8.5.3', acts: {}, isWanted: true };

function record(action: Omit<PressureAction, 'atUs'>, outcome: RecordOutcome): PressureRecord {
  const times = { fromUs: 0, untilUs: 2, breachUs: 1 };
  const actions = [{ atUs: 1, ...action }];
  return { ...times, isVerification: false, quotaBytes: 100, hasSpilled: false, actions, outcome };
}

const SORT = record({ action: 'spill', reason: 'quota', operator: 'Sort' }, 'spilled');
const AGG = record({ action: 'spill', reason: 'soft limit', operator: 'HashAgg' }, 'spilled');
const FULL = record({ action: 'full storage', reason: 'storage limit' }, 'cancelled');
const PANIC = record({ action: 'cancel', reason: 'quota' }, 'panicked');

function leakIn(...suspects: string[]): JudgedFinding {
  const parts = { kind: 'leak', symptom: 'temporary files', suspects } as const;
  return { signature: 'leak', rule: 'quota.no-leak.files', parts, count: 1 };
}

function panics(count: number): JudgedFinding {
  const parts = { kind: 'session panic', symptom: 'session.Close' } as const;
  return { signature: 'panic', rule: 'quota.no-panic', parts, count };
}

const WORDS = { valid: 'held', invalid: 'violated', unknown: 'not decided' };

/** Of the mechanisms that have acted. */
function verdicts(run: Partial<JudgedRun>): Record<string, string> {
  const table = countMechanisms(EVIDENCE, {
    pressure: [],
    effectiveFaults: [],
    checks: [],
    ...run,
  });
  const acted = mechanismsIn(table).filter(([, counts]) => counts.acted > 0);
  return Object.fromEntries(
    acted.map(([name, counts]) => [name, WORDS[verdictOfMechanism(counts) as VerdictKind]]),
  );
}

describe('the verdict of a mechanism', () => {
  it('does not count a forced spill', () => {
    const forced = record({ action: 'spill', reason: 'forced', operator: 'Sort' }, 'spilled');
    expect(verdicts({ pressure: [forced, AGG] })).toEqual({ 'hash-agg-spill': 'held' });
  });

  it.each([
    [['Sort'], 'violated', 'held'],
    [['TopN'], 'held', 'held'],
    [['Sort', 'HashAgg'], 'not decided', 'not decided'],
    [[], 'not decided', 'not decided'],
  ])('follows a leak in %j', (suspects, sort, agg) => {
    expect(verdicts({ pressure: [SORT, AGG], findings: [leakIn(...suspects)] })).toEqual({
      'sort-spill': sort,
      'hash-agg-spill': agg,
    });
  });

  it.each([
    [1, 'held'],
    [2, 'not decided'],
  ])('with %i panics, of which one has a record, is %s for the others', (count, verdict) => {
    expect(verdicts({ pressure: [FULL, PANIC], findings: [panics(count)] })).toEqual({
      cancel: 'violated',
      'tmp-storage-limit': verdict,
    });
  });

  it('is not affected by a KILL that closes its connection', () => {
    const parts = { kind: 'wrong error', symptom: CLOSED_BY_KILL } as const;
    const findings = [{ signature: 'KILL', rule: 'quota.clean-cancel', parts, count: 1 } as const];
    const cancelled = record({ action: 'cancel', reason: 'quota' }, 'cancelled');
    expect(verdicts({ pressure: [FULL, cancelled], findings })).toEqual({
      cancel: 'held',
      'tmp-storage-limit': 'held',
    });
  });

  it('leaves out the mechanisms that a version lacks', () => {
    const run = { pressure: [SORT, PANIC], effectiveFaults: [], checks: [] };
    expect(mechanismsIn(countMechanisms({ ...EVIDENCE, version: 'v5.4.0' }, run))).toHaveLength(9);
  });

  it.each(Object.entries(RULES).filter(([, { component }]) => component === 'memory'))(
    'is not "held" in a run that has violated %s',
    (rule) => {
      const checks = checksOf([rule as RuleId]);
      const all = verdicts({ pressure: [SORT, AGG, FULL], checks });
      expect(Object.values(all)).not.toContain('held');
    },
  );
});
