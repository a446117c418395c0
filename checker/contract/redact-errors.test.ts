import { expect, test } from 'vitest';
import type { ExecutionRecord } from './execution.ts';
import { judge } from './judge.ts';
import { redactErrors } from './redact-errors.ts';
import { signatureOf } from './signature.ts';

test.each([
  "1062 Duplicate entry 'Tulip' for key 't.PRIMARY'",
  "1105 cannot read 'Tulip' in row 4111. It was Tulip",
  '1105 epoch_not_match: start_key:Tulip',
  '1105 [PD:client:ErrClientGetTSO] Tulip',
  '9005 Region is unavailable: Tulip',
])('the error "%s" loses its values, and has the same violations', (error) => {
  const record: ExecutionRecord = { sql: 'SELECT a', quotaBytes: 1, ending: 'failed', error };
  const redacted = redactErrors(record);
  expect(JSON.stringify([redacted, judge(redacted)])).not.toMatch(/Tulip|4111/);
  expect(judge(redacted).map(signatureOf)).toEqual(judge(record).map(signatureOf));
});
