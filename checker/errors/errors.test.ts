import { expect, test } from 'vitest';
import { logsQuotaPanic, quotaEnding } from './errors.ts';

const CANCELLED = 'Your query has been cancelled due to exceeding the allowed memory limit';
const QUERY = `${CANCELLED} for a single SQL query. Please try narrowing your query scope[conn=7]`;
const SERVER = `${CANCELLED} for the tidb-server instance and this query is currently using[conn=7]`;

test.each([
  ['v5.4 to v6.5.3 and v6.6', '1105 Out Of Memory Quota![conn_id=7]', 'panicked'],
  ['v7.0', '1105 Out Of Memory Quota![conn=7]', 'panicked'],
  ['server-memory-quota', '1105 Out Of Global Memory Limit!', 'panicked'],
  ['v6.5.4 and later patches, and v7.1 to v7.5', `1105 ${QUERY}`, 'cancelled'],
  ['the server limit of those', `1105 ${SERVER}`, 'cancelled'],
  ['tidb_mem_quota_analyze', '1105 analyze panic due to memory quota exceeds, please', 'cancelled'],
  ['v7.6 and later', `8175 ${QUERY}`, 'cancelled'],
  [
    'the memory arbitrator of v9',
    '8180 Query execution was stopped by the global memory arbitrator',
    'cancelled',
  ],
  ['the server limit of those', `8176 ${SERVER}`, 'cancelled'],
  ['a spill worker of those', `1105 [executor:8175]${QUERY}`, 'cancelled'],
  ['a full disk', '1105 Out Of Quota For Local Temporary Space!', 'cancelled'],
  ['KILL', '1317 Query execution was interrupted', undefined],
  ['a value that quotes the message', `1062 Duplicate entry '${CANCELLED}'`, undefined],
])('the error of %s, "%s", is %s', (_, error, ending) => {
  expect(quotaEnding(error, false)).toBe(ending);
});

test.each([
  [`["copIteratorWork meet panic"] [r="\\"${QUERY}\\""]`, false],
  [`["copIteratorWork meet panic"] [r="Out Of Memory Quota![conn=8175]"]`, true],
  [`panic: ${QUERY}`, true],
  [`panic: [executor:8175]${QUERY}`, true],
  [`["executor panicked"] [error="[executor:8175]${QUERY}"]`, false],
  [`[r="{\\"code\\":8175,\\"message\\":\\"${QUERY}\\",\\"rfccode\\":\\"executor:8175\\"}"]`, false],
])('whether the log line %s shows a panic is %s', (line, isPanic) => {
  expect(logsQuotaPanic(line)).toBe(isPanic);
});
