import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { type SingleFault, symptomsUnder } from '../../testing/runs/single-fault.ts';
import type { Symptom } from '../errors/symptoms.ts';
import { explainedBy, FAULT_TABLE, type FaultPlace } from './fault-table.ts';

function fault(
  kind: SingleFault['fault'],
  target: string,
  parameters = {},
  more = {},
): SingleFault {
  return { fault: kind, target, parameters, ...more };
}

const IN_COMMIT = { during: 'commit' };
const SKEW = { offsetUs: 28 * SECOND_US };
const SHUFFLE = { scheduler: 'shuffle-leader-scheduler' };
/** A leader transfer loses a lock only in a narrow race. */
const MANY_COMMITS = { tikv: 4, holdSeconds: 0, ...IN_COMMIT };

/** The clients are those of tidb-1. */
const WITNESSES: readonly (readonly [FaultPlace, SingleFault, readonly Symptom[]])[] = [
  ['own TiDB', fault('kill', 'tidb-1'), ['lost connection']],
  ['own TiDB', fault('scale_out', 'tidb', { count: 1 }), ['lost connection']],
  ['own TiDB', fault('partition', 'tidb-1', {}, IN_COMMIT), ['PD timeout', 'lost lock']],
  ['own TiDB', fault('partition', 'tidb-1', { from: 'tikv-0' }), ['storage error']],
  ['own TiDB', fault('skew', 'tidb-1', SKEW), []],
  ['any TiDB', fault('kill', 'tidb-0', {}, IN_COMMIT), ['long wait']],
  ['TiKV', fault('kill', 'tikv-0'), ['storage error', 'long wait']],
  ['TiKV', fault('point', 'tikv.lose-lock', { percent: 100 }), ['lost lock']],
  ['TiKV', fault('scheduler', 'pd', SHUFFLE, MANY_COMMITS), ['lost lock']],
  ['TiKV', fault('duplicate', 'tikv-0', { percent: 50 }, { tikv: 3 }), []],
  ['PD', fault('kill', 'pd-0'), ['PD timeout', 'long wait']],
  ['PD', fault('loss', 'pd-0', { percent: 95 }, IN_COMMIT), ['lost lock']],
  ['PD', fault('skew', 'pd-0', SKEW, { holdSeconds: 8 }), ['lost lock']],
];

describe.each(WITNESSES)('on %s, %j', (place, single, expected) => {
  test(`causes ${expected.join(', ') || 'nothing'}, and only what the table lists`, async () => {
    const seen = [...(await symptomsUnder(single))];
    const places: FaultPlace[] = place === 'own TiDB' ? [place, 'any TiDB'] : [place];
    expect(seen).toEqual(expect.arrayContaining([...expected]));
    expect(places.flatMap((each) => explainedBy(single.fault, each))).toEqual(
      expect.arrayContaining(seen),
    );
  });
});

test('each symptom of each row has a witness, unless it takes a coincidence', () => {
  const unseen = FAULT_TABLE.flatMap(({ faults, place, symptoms }) => {
    const own = WITNESSES.filter(([at, single]) => at === place && faults.includes(single.fault));
    const seen = own.flatMap(([, , caused]) => caused);
    return symptoms
      .filter((one) => !seen.includes(one))
      .map((one) => `${faults[0]} on ${place}: ${one}`);
  });
  // These need a new leader, a retried prewrite that fails, and the lock of a killed transaction.
  expect(unseen).toEqual([
    'kill on PD: storage error',
    'scale_out on TiKV: undetermined commit',
    'skew on PD: long wait',
  ]);
});
