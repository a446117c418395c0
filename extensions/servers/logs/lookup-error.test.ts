/** Error 8133, from TiDB's log and a client's response to the verdict after the final audit. */

import { expect, test } from 'vitest';
import { type ExecutionRecord, UNATTRIBUTED } from '../../../checker/contract/execution.ts';
import { harmOfFinding, KNOWN_DEFECTS } from '../../../checker/contract/finding.ts';
import { RunContract } from '../../../checker/quota/run-contract.ts';
import { consistentTables, type ServerAudit } from '../../../checker/truth/server-audit.ts';
import { formerNames } from '../../../runner/signatures/former-names.ts';
import { entryLine, logOf } from '../testing/sample-logs.ts';

const MESSAGE = 'data inconsistency in table: t, index: PRIMARY, index-count:1 != record-count:0';
const POINT_GET = 'executor.(*PointGetExecutor).Next';
const LOCKING = 'executor.(*ExecStmt).handlePessimisticDML';

const audit = (checksums: readonly string[], error?: string): ServerAudit => ({
  atUs: 9,
  scans: [],
  indexChecks: [{ table: 't', error }],
  stores: checksums.map((sum) => ({ store: '', regions: 1, checksums: new Map([['t', sum]]) })),
});

const TRACED = {
  frames: [POINT_GET, LOCKING],
  client: { error: `8133 ${MESSAGE}`, mayHaveLostLock: true } as Partial<ExecutionRecord>,
  audit: audit(['a', 'a']),
  entry: KNOWN_DEFECTS as string,
};

function findingsOf(changes: Partial<typeof TRACED>): string[] {
  const { frames, client, audit, entry } = { ...TRACED, ...changes };
  const stack = frames.map((frame) => String.raw`github.com/pingcap/tidb/pkg/${frame}\n\tf.go:1`);
  const log = logOf([
    entryLine(
      'indexLookup found data inconsistency',
      `[table_name=t] [stack="${stack.join('\\n')}"]`,
    ),
    entryLine('command dispatched failed', `[err="[executor:8133]${MESSAGE}"]`),
  ]);
  const contract = new RunContract({
    expectedFindings: [entry],
    aliasesOf: formerNames,
    version: 'TiDB v8.5.3',
  });
  contract.observe({ ...UNATTRIBUTED, sql: 'DELETE FROM t WHERE id = 2', ...client }, 1, 1);
  for (const alarm of log.take('alarm')) contract.observe({ ...UNATTRIBUTED, alarm }, 2, 2);
  // A run concludes again after its servers have stopped.
  for (const _ of [1, 2]) {
    contract.conclude();
    contract.reviewAlarms(consistentTables(audit));
  }
  return contract
    .findings()
    .map(({ signature, parts, isExpected }) =>
      [signature, harmOfFinding(parts), isExpected ? 'accepted' : 'fails'].join('; '),
    );
}

test('a locking point get that may have lost its lock is the known defect', () => {
  expect(findingsOf({})).toEqual(['wrong error: 8133 on consistent data; broken rule; accepted']);
});

test.each<[string, Partial<typeof TRACED>]>([
  ['a point get without a lock', { frames: [POINT_GET] }],
  ['an index lookup', { frames: ['executor.(*tableWorker).executeTask'] }],
  ['a lock that nothing can have cost', { client: { error: `8133 ${MESSAGE}` } }],
])('on consistent data, %s is a wrong error that fails the run', (_, changes) => {
  expect(findingsOf(changes)).toEqual(['wrong error: 8133 on consistent data; broken rule; fails']);
});

test.each<[string, Partial<typeof TRACED>]>([
  ['the index differs', { audit: audit(['a', 'a'], '8223 data inconsistency') }],
  ['the replicas differ', { audit: audit(['a', 'b']) }],
  ['the replicas were not read', { audit: { ...TRACED.audit, stores: 'no leader' } }],
  ['the table was not audited', { audit: { ...TRACED.audit, indexChecks: [] } }],
  ['ADMIN CHECK TABLE has failed too', { client: { error: `8223 ${MESSAGE}` } }],
])('it stays corrupt data if %s', (_, changes) => {
  expect(findingsOf(changes)).toEqual([
    'inconsistency: index and table differ; corrupt data; fails',
  ]);
});

test('the entry of the inconsistency still accepts it', () => {
  const entry = 'inconsistency: index and table differ';
  expect(findingsOf({ entry })).toEqual([expect.stringMatching(/accepted$/)]);
});
