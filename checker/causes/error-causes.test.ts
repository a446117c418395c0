import { expect, test } from 'vitest';
import { ErrorCauses } from './error-causes.ts';
import { FaultPeriods } from './fault-periods.ts';

test('an error that a finding reports is not also listed as one without a known cause', () => {
  const errors = new ErrorCauses(new FaultPeriods({ nowUs: () => 99, nodes: () => [] }, {}), false);
  const fail = (error: string, atUs: number): void => {
    const times = { fromUs: atUs, untilUs: atUs, exposedSinceUs: atUs };
    errors.add({
      node: 'tidb-0',
      connection: 1,
      sql: 'SELECT 1',
      error,
      mayCommit: false,
      ...times,
    });
  };
  fail('1105 context canceled', 5);
  fail('1105 something else', 6);
  fail('2013 Lost connection', 15);
  fail('2013 Lost connection', 25);
  const execution = { sql: 'SELECT 1', quotaBytes: 1 };
  errors.explainedBy({ ...execution, ending: 'failed', error: '1105 context canceled' }, 0, 19);
  errors.explainedBy({ ...execution, ending: 'cancelled', session: 'closed' }, 20, 29);
  expect(errors.summary()).toMatchObject({
    ofFindings: 2,
    unexplained: [
      { count: 1, example: '1105 something else' },
      { count: 1, firstAtUs: 15 },
    ],
  });
});
