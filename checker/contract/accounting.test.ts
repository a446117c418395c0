import { expect, test } from 'vitest';
import { RunContract } from '../quota/run-contract.ts';
import { ContractChecker } from './contract-checker.ts';
import type { ExecutionRecord } from './execution.ts';
import { judge } from './judge.ts';
import type { Scenario } from './scenario.ts';
import { signatureOf } from './signature.ts';

const MIB = 2 ** 20;
const SPILLED: ExecutionRecord = {
  sql: 'SELECT 1',
  quotaBytes: MIB,
  memoryBytes: MIB,
  diskBytes: MIB,
  ending: 'spilled',
  operators: ['Sort', 'TableReader'],
  session: 'usable',
  accounting: { keptMemoryBytes: 0, keptDiskBytes: 0, smallStatement: 'completed' },
};
const CANCELLED = { ending: 'cancelled', error: '8175 Your query has been cancelled' } as const;

function onServer(server: NonNullable<Scenario['server']>): { scenario: Scenario } {
  return { scenario: { setup: [], settings: [], past: [], sql: '', quotaBytes: MIB, server } };
}

function signaturesOf(seen: Partial<ExecutionRecord>): string[] {
  return judge({ ...SPILLED, ...seen }).map(signatureOf);
}

test.each<[string, Partial<ExecutionRecord>]>([
  ['a spill that leaves nothing', {}],
  ['a spill that the write buffer has caused', { memoryBytes: 1000, hasWriteBuffer: true }],
  ['a spill that just fits the temporary storage', onServer({ tmpStorageQuotaBytes: MIB })],
  ['a single write that exceeds the temporary storage', onServer({ tmpStorageQuotaBytes: 1000 })],
  [
    'a spill that is stopped beyond the temporary storage',
    { ...CANCELLED, ...onServer({ tmpStorageQuotaBytes: 1000 }) },
  ],
])('%s breaks no rule', (_, seen) => {
  expect(signaturesOf(seen)).toEqual([]);
});

test.each<[string, Partial<ExecutionRecord>]>([
  ['leak: tracked memory', { accounting: { keptMemoryBytes: 1 } }],
  [
    'leak: tracked memory after an error',
    { ...CANCELLED, accounting: { keptMemoryBytes: 92_000, smallStatement: 'cancelled' } },
  ],
  ['leak: negative tracked memory', { accounting: { keptMemoryBytes: -64 } }],
  ['leak: less room for the next statement', { accounting: { smallStatement: 'cancelled' } }],
  ['leak: tracked disk usage', { accounting: { keptDiskBytes: 4096 } }],
  ['leak: tracked disk usage', { accounting: { keptServerDiskBytes: 4096 } }],
  ['excess memory: no tracked memory in Sort', { accounting: { untrackedOperators: ['Sort'] } }],
  ['excess memory: spilled below the quota in Sort', { memoryBytes: MIB / 4 }],
  [
    'excess memory: spilled although turned off in Sort',
    onServer({ globals: ['tidb_enable_tmp_storage_on_oom = OFF'] }),
  ],
  [
    'excess memory: beyond tmp-storage-quota in Sort',
    { diskBytes: 3 * MIB, ...onServer({ tmpStorageQuotaBytes: MIB - 1 }) },
  ],
])('the finding "%s" follows from %j', (signature, seen) => {
  expect(signaturesOf(seen)).toEqual([signature]);
});

test('the audit counts the executions whose trackers were read, only on real servers', () => {
  const { accounting: _, ...simulated } = SPILLED;
  const auditOf = (...records: readonly ExecutionRecord[]) => {
    const contract = new RunContract();
    for (const record of records) contract.observe(record, 0, 1);
    return contract.results().find(({ name }) => name === 'quota.audit');
  };
  expect(auditOf(simulated)).toBeUndefined();
  for (const accounting of [{}, { smallStatement: 'completed', untrackedOperators: [] }] as const)
    expect(auditOf({ ...SPILLED, accounting })).toMatchObject({
      examined: 0,
      note: expect.stringContaining('PROCESSLIST'),
    });
  expect(auditOf(SPILLED, simulated, SPILLED)).toMatchObject({ verdict: 'valid', examined: 2 });
  expect(auditOf({ ...SPILLED, accounting: { keptMemoryBytes: 1 } })).toMatchObject({
    verdict: 'invalid',
    rule: 'quota.audit.session',
  });
});

test('a leak after every statement is one finding with that leak after an error', () => {
  const leaking = { ...SPILLED, accounting: { keptMemoryBytes: 1 } };
  const findingsOf = (expectedFindings: string[]) => {
    const checker = new ContractChecker({ expectedFindings });
    for (const record of [{ ...leaking, ...CANCELLED }, leaking]) checker.add(record, 0);
    return checker.findings().map(({ signature, isExpected }) => [signature, isExpected]);
  };
  expect(findingsOf([])).toEqual([['leak: tracked memory', false]]);
  expect(findingsOf(['leak: tracked memory'])).toEqual([
    ['leak: tracked memory after an error', false],
    ['leak: tracked memory', true],
  ]);
});
