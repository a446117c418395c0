import { expect, test } from 'vitest';
import { briefFinding, type ContractFinding } from '../../checker/contract/finding.ts';
import { folderNameOf } from '../../checker/contract/signature.ts';
import type { Headline } from '../../reports/model/run-summary.ts';
import type { Violation } from '../../rules/violation.ts';
import { invalid } from '../../testing/samples/check-results.ts';
import { sampleViolation } from '../../testing/samples/sample-violation.ts';
import { acceptableOf } from '../store/acceptable.ts';
import { signaturesOf } from '../store/json-fields.ts';
import { type CheckedRun, violationsOfRun, withTracedCause } from './violations.ts';

function listed(checks: CheckedRun['checks'], findings?: CheckedRun['findings']): Violation[] {
  const check = checks[0]?.name ?? '';
  return violationsOfRun({ verdict: 'invalid', cause: '', check, checks, findings });
}

test('every violation of every check is listed with its harm, the deciding one first', () => {
  const others = [{ rule: 'state.regions.metadata', cause: 'the ranges differ' }] as const;
  const checks = [
    invalid('state.regions', 'replicas differ', {
      rule: 'state.regions.data',
      alsoViolated: others,
    }),
    invalid('bank.balances', 'a read', { rule: 'case.balances', harm: 'wrong answer' }),
    invalid('lists.isolation', 'overwritten', { rule: 'case.isolation', variant: 'lost-update' }),
  ];
  expect(listed(checks).map(({ signature, harm }) => [signature, harm])).toEqual([
    ['state.regions.data', 'corrupt data'],
    ['state.regions.metadata', 'broken rule'],
    ['bank.balances', 'wrong answer'],
    ['lists.isolation: lost-update', 'lost data'],
  ]);
});

test.each(['ledger.same-answer', 'generated-sql.quota', 'quota.same-answer'] as const)(
  'a wrong result under a quota has one identity, if %s finds it',
  (rule) => {
    const variant = folderNameOf('wrong result: missing rows in Sort');
    expect(listed([invalid(rule, '', { rule, variant })])).toMatchObject([
      { signature: `quota.same-answer: ${variant}`, finding: { suspects: ['sort'] } },
    ]);
  },
);

test('each finding of a run that is not expected is a failure', () => {
  const findings = ['hang: a.Close', 'hang: b.Close', 'hang: known.Close'].map((signature) =>
    briefFinding({
      signature,
      name: folderNameOf(signature),
      rule: 'quota.ends',
      isExpected: signature.includes('known'),
    } as ContractFinding),
  );
  const checks = [invalid('quota.ends', '', { rule: 'quota.ends', variant: 'hang-a-close' })];
  expect(signaturesOf(listed(checks, findings))).toEqual({
    signature: 'quota.ends: hang-a-close',
    further: [
      { signature: 'quota.ends: hang-b-close', check: 'quota.ends', cause: 'hang: b.Close' },
    ],
  });
});

test('a rule is listed if the replay has traced the violation to it, but no suspect is', () => {
  const alsoWith = (link: Pick<Headline, 'symptom' | 'suspect'>): readonly string[] | undefined => {
    const headline = { evidence: { subRule: 'txn.response.read' }, ...link } as Headline;
    return signaturesOf(withTracedCause([sampleViolation('ledger.total-zero')], headline)).also;
  };
  expect(alsoWith({ symptom: 'the total is 7' })).toEqual(['txn.response.read']);
  expect(alsoWith({ suspect: 'tikv-0 omitted a row' })).toBeUndefined();
});

test('neither damage to data nor its cause is offered for acceptance, but a leak is', () => {
  const entries = ['raft.durable', 'ledger.acked-present', 'memory.baseline'];
  const violations = entries.map((entry) => sampleViolation(entry));
  expect(acceptableOf(entries, violations)).toEqual({ acceptable: ['memory.baseline'] });
});

test('a wrong result that is a regression is not offered for acceptance', () => {
  const [name, rate] = ['wrong-result-missing-rows-in-sort', { failed: 5, of: 5 }];
  const label = { name: 'regression', fails: true, repeatedBy: 'script', reason: '' } as const;
  const entry = 'wrong result: missing rows in Sort';
  const offered = (more: object) =>
    acceptableOf([entry], [sampleViolation(`quota.same-answer: ${name}`, more)]);
  expect(offered({})).toEqual({ acceptable: [entry] });
  expect(offered({ label: { ...label, build: rate, base: rate } })).toEqual({});
});

test.each(['inconsistency: failed assertion', 'wrong result: a failed statement changed rows'])(
  'the finding "%s" is not offered for acceptance',
  (entry) => expect(acceptableOf([entry], [])).toEqual({}),
);
