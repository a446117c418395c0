import { expect, test } from 'vitest';
import { VERIFY } from '../../../cases/ledger/ledger-sql.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { RealWorld } from '../../servers/observe/real-world.ts';
import { outcomeWords, verifyUnderFallingQuotas } from './falling-quotas.ts';

const MIB = 2 ** 20;
const SPILL = '[INFO] ["memory exceeds quota, spill to disk now."]';
const CANCELLED = new SqlError(
  8175,
  'Your query has been cancelled due to exceeding the allowed memory limit for a single SQL query.',
);

/** The outcomes on a server that spills below 14 MiB, and fails below 12 MiB. */
async function outcomesWith(failure: Error): Promise<string[]> {
  const log: string[] = [];
  let quota = 0;
  const execute = async (sql: string): Promise<{ rows: never[] }> => {
    if (sql.startsWith('SET')) quota = Number(sql.split('=')[1]);
    if (sql === VERIFY && quota < 14 * MIB) log.push(SPILL);
    if (sql === VERIFY && quota < 12 * MIB) throw failure;
    return { rows: [] };
  };
  const world: unknown = {
    servers: {},
    source: { connect: async () => ({ execute, close() {} }) },
    drainLogs(take: (node: string, line: string) => void) {
      for (const line of log.splice(0)) take('tidb-0', line);
    },
    async sleep() {},
  };
  const request = { stop: new AbortController().signal, say() {} };
  return (await verifyUnderFallingQuotas(world as RealWorld, request)).map(outcomeWords);
}

test('the quota falls until the statement has spilled and been cancelled', async () => {
  expect(await outcomesWith(CANCELLED)).toEqual([
    'completed',
    'completed',
    'spilled and completed',
    'spilled and cancelled',
  ]);
});

test('an error that no quota causes is not taken for the issue', async () => {
  await expect(outcomesWith(new SqlError(9005, 'Region is unavailable'))).rejects.toThrow(
    'not at its quota',
  );
});
