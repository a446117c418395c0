import { expect, test } from 'vitest';
import { describeSmallLimit } from './progress.ts';

const CANCELLED = 'Your query has been cancelled due to exceeding the allowed memory limit for';

test.each([
  [`8175 ${CANCELLED} a single SQL query.`, '--mem-quota'],
  ['1105 Out Of Memory Quota![conn_id=7]', '--mem-quota'],
  [`8176 ${CANCELLED} the tidb-server instance`, '--server-memory-limit'],
  [`1105 ${CANCELLED} the tidb-server instance`, '--server-memory-limit'],
  ['1105 Out Of Quota For Local Temporary Space!', '--tmp-storage-quota'],
])('the advice for error %s names %s', (error, flag) => {
  expect(describeSmallLimit(error)).toContain(`raise ${flag}`);
});
