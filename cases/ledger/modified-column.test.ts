import { expect, test } from 'vitest';
import type { QueryResult, SessionSource } from '../../cluster/shared/session.ts';
import { drain } from '../../runner/run/drain.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { WrappedSession } from '../shared/wrapped-session.ts';
import { ADMIN_CHECK, LEDGER_TABLE } from './ledger-sql.ts';

const [, WIDE = ''] = LEDGER_TABLE.widened ?? [];
const [COLUMN] = WIDE.split(' ');
const MODIFY = `ALTER TABLE ledger_accounts MODIFY COLUMN ${WIDE}`;

/** The verdict of a ledger whose table gets these statements just before its final read. */
async function verdictAfter(...statements: readonly string[]): Promise<string> {
  class AlteringSession extends WrappedSession {
    override async execute(sql: string): Promise<QueryResult> {
      if (sql === ADMIN_CHECK) for (const each of statements) await super.execute(each);
      return super.execute(sql);
    }
  }
  const over = (source: SessionSource): SessionSource => ({
    nodeCount: source.nodeCount,
    connect: async (node) => new AlteringSession(await source.connect(node)),
  });
  const { verdict } = await runInMemory(
    { nemeses: [], accounts: 8, concurrency: 2, transfersPerSecond: 10, runTimeUs: 1e6 },
    drain,
    undefined,
    over,
  );
  return verdict.verdict;
}

test('a ledger stays valid when MODIFY COLUMN keeps the values', async () => {
  expect(await verdictAfter(MODIFY)).toBe('valid');
});

test.each(['NULL', '0'])('a ledger is invalid when MODIFY COLUMN leaves %s', async (value) => {
  expect(await verdictAfter(MODIFY, `UPDATE ledger_accounts SET ${COLUMN} = ${value}`)).toBe(
    'invalid',
  );
});
