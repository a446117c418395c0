import { describe, expect, test } from 'vitest';
import { folderNameOf } from '../../checker/contract/signature.ts';
import type { Violation, ViolationGroup } from '../../rules/violation.ts';
import { withoutVerdict } from '../../runner/signatures/violations.ts';
import { sampleViolation } from '../../testing/samples/sample-violation.ts';
import { groupFailures } from './group.ts';
import { KnownFailures } from './novelty.ts';

type Run = readonly (string | Violation)[];

const violationsOf = (run: Run): Violation[] =>
  run.map((one) => (typeof one === 'string' ? sampleViolation(one) : one));

/** Each failure as its number of runs and its cause. `earlier` are the runs of the night before. */
function failuresOf(runs: readonly Run[], earlier?: readonly Run[]): string[] {
  const known = new KnownFailures();
  for (const run of earlier ?? []) known.add(violationsOf(run), { soak: '', startedAt: '' });
  const isKnown = (failure: ViolationGroup): boolean => known.since(failure) !== undefined;
  const seeds = runs.map((run, at) => violationsOf(run).map((one) => ({ ...one, seed: `${at}` })));
  return groupFailures(seeds, isKnown)
    .map((failure) => {
      const [cause] = failure;
      const novelty = earlier === undefined ? '' : isKnown(failure) ? ' known' : ' new';
      return `${new Set(failure.map(({ seed }) => seed)).size} ${cause.signature}${novelty}`;
    })
    .sort();
}

const wrongResult = (where: string): string =>
  `quota.same-answer: ${folderNameOf(`wrong result: missing rows in ${where}`)}`;

describe('the wrong results of one operator are one failure', () => {
  const SORT = wrongResult('Sort');

  test('with further suspects or triggers', () => {
    const vague = ['HashAgg or Sort with variance', 'Sort with full storage'].map(wrongResult);
    expect(failuresOf([...vague.map((one) => [one]), [SORT]])).toEqual([`3 ${SORT}`]);
  });

  test('but not with those of another operator in the same runs', () => {
    const both = [SORT, wrongResult('HashAgg')];
    expect(failuresOf([both, both])).toHaveLength(2);
  });

  test('and they do not hide lost money', () => {
    const run = [SORT, 'ledger.total-zero', 'ledger.posting-pairs'];
    expect(failuresOf([run, run])).toEqual(['2 ledger.posting-pairs', `2 ${SORT}`]);
  });
});

describe('rules that one defect violates are one failure', () => {
  const [AUDIT, INVARIANT] = ['state.raft.progress', 'raft.durable'];

  test('if one of them is never violated without the other', () => {
    const both = [AUDIT, INVARIANT];
    expect(failuresOf([both, both, [INVARIANT]])).toEqual([`3 ${INVARIANT}`]);
  });

  test('but not if each also occurs alone', () => {
    expect(failuresOf([[AUDIT, INVARIANT], [AUDIT], [AUDIT], [INVARIANT]])).toEqual([
      `2 ${INVARIANT}`,
      `3 ${AUDIT}`,
    ]);
  });

  test('nor if they are in different components, however often they meet', () => {
    const both = ['state.regions.data', 'quota.overshoot'];
    expect(failuresOf([both, both])).toHaveLength(2);
  });

  test('if they guard one mechanism, although no run can violate both', () => {
    const runs = [['pd.lease'], ['pd.etcd: revoke'], [INVARIANT]];
    expect(failuresOf(runs)).toEqual([`1 ${INVARIANT}`, '2 pd.lease']);
  });
});

describe('a symptom', () => {
  const [REPLICAS, TOTAL] = ['state.regions.data', 'ledger.total-zero'];

  test('follows a cause in its run, even one that did not decide the verdict', () => {
    expect(failuresOf([[TOTAL, REPLICAS], [REPLICAS]])).toEqual([`2 ${REPLICAS}`]);
  });

  test('follows the cause that the replay has traced it to', () => {
    const traced = sampleViolation('requests.fresh-snapshot', { isTraced: true });
    const runs = [['ledger.total-zero', traced] as const, ['bank.balances', traced] as const];
    expect(failuresOf(runs)).toEqual(['2 requests.fresh-snapshot']);
  });

  test('that a replay has traced stays with the invariant that its run violates too', () => {
    const traced = sampleViolation('requests.for-update-current', { isTraced: true });
    const replayed = [TOTAL, 'state.locks.selected', traced];
    expect(failuresOf([replayed, ['state.locks.selected']])).toEqual(['2 state.locks.selected']);
  });

  test('does not follow a leak or a broken memory rule, which cannot change a total', () => {
    expect(failuresOf([['memory.baseline', 'quota.overshoot', TOTAL]])).toContain(`1 ${TOTAL}`);
  });

  test('alone joins the cause that it usually follows, but no other', () => {
    const both = [REPLICAS, TOTAL];
    expect(failuresOf([both, [REPLICAS], [TOTAL]])).toEqual([`3 ${REPLICAS}`]);
    expect(failuresOf([both, [REPLICAS], [REPLICAS], [TOTAL]])).toEqual([
      `2 ${TOTAL}`,
      `3 ${REPLICAS}`,
    ]);
  });
});

describe('damaged data', () => {
  const [LOCKS, LOST] = ['state.locks.selected', 'ledger.acked-present'];
  const traced = sampleViolation('requests.for-update-locks', { isTraced: true });

  test('is a failure of its own beside a possible cause, and explains wrong reads', () => {
    const run = ['state.pd', 'ledger.total-zero', LOST];
    expect(failuresOf([run, run])).toEqual([`2 ${LOST}`, '2 state.pd']);
  });

  test('follows a cause whose evidence has the same transaction', () => {
    const linked = sampleViolation(LOST, { linkedTo: LOCKS });
    expect(failuresOf([['state.pd', LOCKS, linked]])).toEqual([`1 ${LOCKS}`, '1 state.pd']);
  });

  test('follows the cause that the replay has traced it to, also in runs without a replay', () => {
    expect(failuresOf([[LOST, traced], [LOST]])).toEqual(['2 requests.for-update-locks']);
  });

  test('does not follow the traced cause of another violation', () => {
    expect(failuresOf([['errors.explained: 8022', LOST, traced]])).toContain(`1 ${LOST}`);
  });

  test('of a ledger is known whichever of its checks sees it', () => {
    const [chain, pairs] = ['ledger.balance-chain', 'ledger.posting-pairs'];
    expect(failuresOf([[pairs]], [[chain]])).toEqual([`1 ${pairs} known`]);
    expect(failuresOf([[pairs, LOST]], [[chain]])).toEqual([`1 ${LOST} new`]);
  });
});

test('two leaks are two failures, even in the same runs and under the same rule', () => {
  const leak = (site: string): Violation => sampleViolation('memory.baseline', { site });
  const files = 'quota.no-leak.resources';
  expect(
    failuresOf([
      [files, leak('reader')],
      [files, leak('HashAgg')],
    ]),
  ).toHaveLength(3);
});

test('a check that could not decide is no violation of its rule', () => {
  const undecided = withoutVerdict('truth.outcomes', 'a commit was still in flight');
  expect(failuresOf([['truth.outcomes']], [[undecided]])).toEqual(['1 truth.outcomes new']);
});

describe('the next night', () => {
  test.each([
    ['another rule of its mechanism', 'tso.increasing', 'tso.saved'],
    ['another kind of request', 'cluster.livelock: prewrite', 'cluster.livelock: cop'],
    ['another anomaly', 'list-append.isolation: G1c', 'rw-register.isolation: G-single'],
    ['another check', 'quota.no-panic: dead-server-x', 'servers.stayed-up: dead-server-x'],
  ])('a defect is known under %s', (_, first, second) => {
    expect(failuresOf([[second]], [[first]])).toEqual([`1 ${second} known`]);
  });

  test('a defect is known by a symptom that followed its cause', () => {
    const before = [['state.locks.selected', 'bank.balances: wrong-total']];
    const symptom = 'bank.balances: wrong-total';
    expect(failuresOf([[symptom]], before)).toEqual([`1 ${symptom} known`]);
  });

  test('a new cause is a failure of its own, although a known one is in all its runs', () => {
    const both = ['state.raft.progress', 'raft.durable'];
    expect(failuresOf([both, both], [['state.raft.progress']])).toEqual([
      '2 raft.durable new',
      '2 state.raft.progress known',
    ]);
  });

  test('a new symptom that also occurs alone does not count for a known cause', () => {
    const runs = [['state.regions.data', 'errors.explained: 8022'], ['errors.explained: 8022']];
    expect(failuresOf(runs, [['state.regions.data']])).toEqual([
      '1 state.regions.data known',
      '2 errors.explained: 8022 new',
    ]);
  });

  test('a harm that a known cause has never done is a new failure', () => {
    expect(failuresOf([['state.pd', 'progress.recovery']], [['state.pd']])).toEqual([
      '1 progress.recovery new',
      '1 state.pd known',
    ]);
  });

  test('a leak is new if its site is, unless an earlier release recorded none', () => {
    const leak = (site: string): Run => [sampleViolation('memory.baseline', { site })];
    expect(failuresOf([leak('reader')], [leak('HashAgg')])).toEqual(['1 memory.baseline new']);
    expect(failuresOf([leak('reader')], [['memory.baseline']])).toEqual([
      '1 memory.baseline known',
    ]);
  });
});
