import { expect, test } from 'vitest';
import { EXECUTION } from '../../../checker/contract/execution.ts';
import { CURSOR } from '../../../checker/contract/operators.ts';
import { signatureOf } from '../../../checker/contract/signature.ts';
import type { Op } from '../../../checker/history.ts';
import type { SignatureParts } from '../../../rules/identity.ts';
import { resolveOptions } from '../../settings/options.ts';
import { replayCommand } from '../../settings/replay-command.ts';
import { decidingCheckOf } from '../deciding-check.ts';
import { versions } from '../version.ts';
import { partsOf } from './finding.ts';
import { opToFormat2 } from './history.ts';
import { withDefaultsOfTrace } from './record.ts';
import { summaryToFormat2 } from './summary.ts';

const checks = [
  { name: 'first', verdict: 'invalid', cause: 'a row is missing' },
  { name: 'second', verdict: 'invalid', cause: 'a row is missing' },
  { name: 'third', verdict: 'invalid', cause: 'the total is wrong' },
] as const;

test('the deciding check is found even if another has the same cause', () => {
  const run = { verdict: 'invalid', cause: 'a row is missing', check: 'second', checks } as const;
  expect(decidingCheckOf(run)?.name).toBe('second');
});

test('it is also found in the summary of an older release, which does not name it', () => {
  expect(
    decidingCheckOf(
      summaryToFormat2({ verdict: 'invalid', cause: 'the total is wrong', checks } as never),
    )?.name,
  ).toBe('third');
});

test.each([
  ['ledger', 7, 'basic'],
  ['ledger', 8, undefined],
  ['memory', 6, 'basic'],
  ['memory', 7, undefined],
  ['bank', 6, undefined],
])('a %s run of trace version %i gets the search that it had', (name, trace, search) => {
  const options = withDefaultsOfTrace(
    resolveOptions(name, {}, () => '1'),
    { ...versions(), trace },
  );
  expect(options.caseOverrides.search).toBe(search);
  expect(replayCommand(options, '').includes('--search=basic')).toBe(search !== undefined);
});

test('a hang that 0.4.0 saw near a fault stays undecided', () => {
  const op = { f: EXECUTION, value: { ending: 'hung', isNearFault: true } } as Op;
  expect(opToFormat2(op).value).toMatchObject({
    ending: 'interrupted',
    excuse: { fault: 'a fault' },
  });
});

test.each<SignatureParts>([
  {
    kind: 'wrong result',
    symptom: 'missing rows',
    suspects: ['HashAgg', 'Sort'],
    triggers: ['variance', 'KILL'],
  },
  { kind: 'excess memory', symptom: 'not cancelled', suspects: [CURSOR] },
  { kind: 'wrong error', symptom: '1105 failed with: assignment to entry in nil map' },
])('a stored signature of $kind gives the parts that it was rendered from', (parts) => {
  expect(partsOf(signatureOf(parts))).toEqual(parts);
});
