import { expect, test } from 'vitest';
import type { Truth } from '../../cluster/inspect/truth.ts';
import { runCheck } from '../check.ts';
import { AcknowledgedOutcomes, OUTCOME_CHECK } from './acknowledged-outcomes.ts';

test('a commit applied after its response is compared before its fate is forgotten', () => {
  let index = 0;
  const isKnown = (startTs: number) => index > 0 && index - startTs < 100_000;
  const truth: Partial<Truth> = {
    fateOf: (startTs) => (isKnown(startTs) ? 'committed' : undefined),
    undecided: () => new Set(),
  };
  const acknowledged = new AcknowledgedOutcomes(truth as Truth);
  const op = { process: 0, f: 'transfer', value: null, invokedAtUs: 0, completedAtUs: 0 };
  for (; index < 110_000; index++)
    acknowledged.add({ ...op, outcome: 'ok', index, startTs: index });
  expect(runCheck(OUTCOME_CHECK, { outcomes: acknowledged, atRest: true }).verdict).toBe('valid');
});
