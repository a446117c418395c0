import { describe, expect, test } from 'vitest';
import { briefFinding, type ContractFinding } from '../../checker/contract/finding.ts';
import { folderNameOf } from '../../checker/contract/signature.ts';
import type { Headline, SummaryCheck } from '../../reports/model/run-summary.ts';
import { sampleResult } from '../../testing/samples/sample-soak.ts';
import { groupFailures } from './group-failures.ts';
import { signaturesOf } from './soak-signature.ts';

type Violated = Pick<SummaryCheck, 'name' | 'variant' | 'alsoViolated'>;

const wrongResult = (where: string): string =>
  folderNameOf(`wrong result: missing rows in ${where}`);

/** The failures of seeds, each of which has violated some checks; the first one decides. */
function failuresOf(...seeds: readonly (readonly Violated[])[]): string[] {
  const results = seeds.map((violated, at) => {
    const checks = violated.map(
      (one) => ({ ...one, verdict: 'invalid', cause: '', rule: one.name }) as SummaryCheck,
    );
    const check = violated[0]?.name ?? '';
    const signatures = signaturesOf({ verdict: 'invalid', cause: '', check, checks });
    return sampleResult(String(at), { outcome: 'invalid', check, ...signatures });
  });
  return groupFailures(results).map((group) => `${group.length} ${group[0].signature}`);
}

const ofSearch = (where: string): Violated => ({
  name: 'quota.same-answer',
  variant: wrongResult(where),
});

describe('the wrong results of one operator are one failure', () => {
  const ONE = `quota.same-answer: ${wrongResult('Sort')}`;

  test('in every case', () => {
    const variant = wrongResult('Sort');
    const [ledger, generated] = [
      { name: 'ledger.same-answer', variant },
      { name: 'generated-sql.quota', variant },
    ];
    expect(failuresOf([ledger], [generated], [ofSearch('Sort')])).toEqual([`3 ${ONE}`]);
  });

  test('with further suspects or triggers', () => {
    const vague = [ofSearch('HashAgg or Sort with variance'), ofSearch('Sort with full storage')];
    expect(failuresOf(...vague.map((one) => [one]), [ofSearch('Sort')])).toEqual([`3 ${ONE}`]);
  });

  test('but not with those of another operator in the same runs', () => {
    const both = [
      ofSearch('Sort'),
      { name: 'ledger.same-answer', variant: wrongResult('HashAgg') },
    ];
    expect(failuresOf(both, both)).toHaveLength(2);
  });
});

describe('rules that one defect violates are one failure', () => {
  const [AUDIT, INVARIANT] = [{ name: 'state.raft.progress' }, { name: 'raft.durable' }];

  test('if the runs of the audit go on to break the invariant, which ends the other runs', () => {
    const both = [AUDIT, INVARIANT];
    expect(failuresOf(both, both, [INVARIANT])).toEqual(['3 state.raft.progress']);
  });

  test('but not if they only meet in a few runs', () => {
    expect(failuresOf([AUDIT, INVARIANT], [AUDIT], [AUDIT], [INVARIANT])).toEqual([
      '3 state.raft.progress',
      '1 raft.durable',
    ]);
  });

  test('if they guard one mechanism, although no run can violate both', () => {
    const seeds = [[{ name: 'pd.lease' }], [{ name: 'pd.etcd', variant: 'revoke' }], [INVARIANT]];
    expect(failuresOf(...seeds)).toEqual(['2 pd.lease', '1 raft.durable']);
  });

  test('but a new rule of a mechanism gets its own example beside a known one', () => {
    const results = ['pd.lease', 'pd.serving'].map((signature, seed) =>
      sampleResult(String(seed), { outcome: 'invalid', signature }),
    );
    expect(groupFailures(results, new Set(['pd.lease']))).toHaveLength(2);
  });

  test('if one check reports both', () => {
    const locks = { name: 'state.regions.locks' };
    const data = { name: 'state.regions.metadata', alsoViolated: [locks.name] };
    expect(failuresOf([locks], [locks], [data])).toEqual(['3 state.regions.locks']);
  });

  test('if the replay has traced one to the other, and not only suspects it', () => {
    const check = 'ledger.total-zero';
    const checks = [{ name: check, rule: check, verdict: 'invalid', cause: '' } as const];
    const alsoWith = (link: Pick<Headline, 'symptom' | 'suspect'>) => {
      const headline = { evidence: { subRule: 'txn.response.read' }, ...link } as Headline;
      return signaturesOf({ verdict: 'invalid', cause: '', check, checks, headline }).also;
    };
    expect(alsoWith({ symptom: 'the total is 7' })).toEqual(['txn.response.read']);
    expect(alsoWith({ suspect: 'tikv-0 omitted a row' })).toBeUndefined();
  });
});

test('a finding that decides every run does not hide lost money', () => {
  const run = [ofSearch('Sort'), { name: 'ledger.total-zero' }, { name: 'ledger.posting-pairs' }];
  expect(failuresOf(run, run)).toEqual([
    `2 quota.same-answer: ${wrongResult('Sort')}`,
    '2 ledger.total-zero',
  ]);
});

test('each finding of a run that is not expected is a failure', () => {
  const findings = ['hang: a.Close', 'hang: b.Close', 'hang: known.Close'].map((signature) =>
    briefFinding({
      signature,
      name: folderNameOf(signature),
      rule: 'quota.ends',
      isExpected: signature.includes('known'),
    } as ContractFinding),
  );
  const deciding = { name: 'quota.ends', rule: 'quota.ends', variant: 'hang-a-close' };
  const checks = [{ ...deciding, verdict: 'invalid', cause: '' } as SummaryCheck];
  expect(
    signaturesOf({ verdict: 'invalid', cause: '', check: 'quota.ends', checks, findings }),
  ).toEqual({
    signature: 'quota.ends: hang-a-close',
    further: [
      { signature: 'quota.ends: hang-b-close', check: 'quota.ends', cause: 'hang: b.Close' },
    ],
  });
});
