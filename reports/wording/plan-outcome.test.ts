import { describe, expect, it } from 'vitest';
import type { FaultRecord, PlannedFault } from '../../nemesis/faults/fault.ts';
import { faultOf, faultsAround, joinPlan, rowsAround } from './plan-outcome.ts';

const MINUTE_US = 60_000_000;

function planned(atMinute: number, target: string): PlannedFault {
  return {
    atUs: atMinute * MINUTE_US,
    untilUs: (atMinute + 2) * MINUTE_US,
    nemesis: 'random_kill',
    fault: 'kill',
    target,
    parameters: {},
  };
}

function happened(atMinute: number, target: string, tookEffect = true): FaultRecord {
  const { parameters: _, ...rest } = planned(atMinute, target);
  return {
    ...rest,
    hit: target,
    tookEffect,
    crowdedOut: false,
    healed: true,
    effect: '',
    note: '',
  };
}

describe('the plan joined with the fault records', () => {
  it('pairs each planned fault with the record that began in its interval', () => {
    const plan = [planned(1, 'tikv-0'), planned(5, 'tikv-0')];
    const second = happened(5, 'tikv-0');
    expect(joinPlan(plan, [second])).toEqual([
      { planned: plan[0] },
      { planned: plan[1], happened: second },
    ]);
  });

  it('has no record for a fault that the run did not reach', () => {
    expect(joinPlan([planned(1, 'pd-0')], [])).toEqual([{ planned: planned(1, 'pd-0') }]);
  });

  it('shows a fault without a plan', () => {
    const stray = happened(0, 'tidb-0');
    const rows = joinPlan([planned(1, 'pd-0')], [stray]);
    expect(rows[0]).toEqual({ happened: stray });
  });

  it('uses each record once', () => {
    const twice = [planned(1, 'pd-0'), planned(1, 'pd-0')];
    const rows = joinPlan(twice, [happened(1, 'pd-0')]);
    expect(rows.filter((row) => row.happened !== undefined)).toHaveLength(1);
  });
});

describe('the rows around a time', () => {
  const rows = [1, 5, 9, 13, 17].map((minute) => ({ happened: happened(minute, 'tikv-0') }));
  const minutes = (atMinute: number, limit: number): number[] => {
    const chosen = rowsAround(rows, atMinute * MINUTE_US, limit);
    return chosen.map((row) => faultOf(row).atUs / MINUTE_US);
  };

  it('are all rows if there are few', () => {
    expect(minutes(6, 5)).toEqual([1, 5, 9, 13, 17]);
  });

  it('are half before it and half after', () => {
    expect(minutes(10, 2)).toEqual([9, 13]);
  });

  it('still fill the limit at either end of the run', () => {
    expect(minutes(0, 3)).toEqual([1, 5, 9]);
    expect(minutes(99, 3)).toEqual([9, 13, 17]);
  });
});

describe('the description of the faults around a time', () => {
  it('names the active faults', () => {
    const text = faultsAround([happened(1, 'tikv-0')], 2 * MINUTE_US);
    expect(text).toBe('Active faults: kill of tikv-0 (since 0:01:00).');
  });

  it('names the last fault if none is active', () => {
    const faults = [happened(1, 'tikv-0'), happened(4, 'pd-0'), happened(20, 'tidb-0')];
    const text = faultsAround(faults, 7 * MINUTE_US);
    expect(text).toContain('the last, kill of pd-0, had ended 1 min 00 s earlier');
  });

  it('names a fault that ended during the transaction, or else the next one', () => {
    const faults = [happened(1, 'tikv-0'), happened(9, 'tidb-0')];
    expect(faultsAround(faults, 4 * MINUTE_US, 2 * MINUTE_US)).toBe(
      'Active faults: kill of tikv-0 (since 0:01:00).',
    );
    expect(faultsAround(faults, 8 * MINUTE_US, 7 * MINUTE_US)).toContain(
      'and the next, kill of tidb-0, began 1 min 00 s later.',
    );
  });

  it('ignores a fault that had no effect', () => {
    const text = faultsAround([happened(1, 'tikv-0', false)], 2 * MINUTE_US);
    expect(text).toBe('No fault had been injected yet.');
  });
});
