import { expect, test } from 'vitest';
import type { QueryResult, Session } from '../../../cluster/shared/session.ts';
import type { ClientReports } from '../../../runner/phases/client-reports.ts';
import { UNWATCHED } from '../../../runner/phases/input-and-result.ts';
import { runPhases } from '../../../runner/phases/run-phases.ts';
import { drain } from '../../../runner/run/drain.ts';
import { resolveOptions } from '../../../runner/settings/options.ts';
import type { Settings } from '../../../runner/settings/settings.ts';
import { assemble } from '../../../runner/simulation/assemble.ts';
import { observedSource } from '../../../runner/simulation/simulated-connection.ts';
import { runInMemory } from '../../../testing/runs/run-in-memory.ts';
import type { CaseName } from '../../index.ts';
import type { AvoidedDefect } from '../target-context.ts';
import { WrappedSession } from '../wrapped-session.ts';

const SHORT: Settings = {
  tidb: 1,
  tikv: 1,
  pd: 1,
  concurrency: 4,
  accounts: 8,
  transfersPerSecond: 100,
  runTimeUs: 3e6,
  nemeses: [],
  quotaProbe: 'off',
  txnStyles: ['further-reads'],
  tableFeatures: ['index', 'unique-index'],
};

type Rows = QueryResult['rows'];
type Defect = (sql: string, query: (sql: string) => Promise<Rows>) => Promise<Rows>;

/** The defect acts only on the queries that the workloads themselves never send. */
async function causeOf(name: CaseName, settings: Settings, defect?: Defect): Promise<string> {
  const { verdict } = await runInMemory(
    { ...SHORT, ...settings },
    drain,
    undefined,
    (source) => ({
      nodeCount: 1,
      async connect() {
        const session = await source.connect();
        const execute: Session['execute'] = async (sql, params) => {
          const result = await session.execute(sql, params);
          if (!defect || !/^SELECT (?:id|chain|account_id).* WHERE .*= \d/.test(sql)) return result;
          return {
            ...result,
            rows: await defect(sql, async (text) => (await session.execute(text)).rows),
          };
        };
        return Object.assign(new WrappedSession(session), { execute });
      },
    }),
    name,
  );
  return verdict.cause;
}

const rewriting =
  (from: RegExp, to: string): Defect =>
  (sql, query) =>
    query(sql.replace(from, to));
const losesRow: Defect = async (sql, query) =>
  (await query(sql)).slice(sql.includes('DESC') ? 1 : 0);

test.each<[string, CaseName, Defect, RegExp]>([
  ['ignores DESC', 'bank', rewriting(/ DESC$/, ''), /rows in the wrong order/],
  ['passes its bound', 'bank', rewriting(/id <= /, 'id <= 1 + '), /a row that it had not selected/],
  ['omits its bound', 'bank', rewriting(/balance <=/, 'balance <'), /by range of an index/],
  [
    'repeats its rows',
    'register',
    async (sql, query) =>
      (await query(sql)).flatMap((row) => (sql.includes('LIMIT') ? [row] : [row, row])),
    /a row twice/,
  ],
  ['loses a row', 'ledger', losesRow, /missed .* DESC/],
  ['loses a row', 'list-append', losesRow, /missed .* DESC/],
  ['loses a row', 'sequential', losesRow, /missed .* DESC/],
])('further reads notice a scan that %s, in %s', async (_, name, defect, cause) => {
  expect(await causeOf(name, {}, defect)).toMatch(cause);
});

test('only further reads show a bank that a point get misses its own writes', async () => {
  const seeded: Settings = { bugs: ['sql.ownWritesUnseen'], txnMode: 'optimistic', concurrency: 1 };
  expect(await causeOf('bank', { ...seeded, txnStyles: [] })).toBe('');
  expect(await causeOf('bank', seeded)).toContain('missed its own write');
});

/** Counts the descending scans of several ranges that follow a write of their transaction. */
async function reversedScans(absentDefects: readonly AvoidedDefect[]): Promise<number> {
  const options = resolveOptions('bank', { ...SHORT, txnMode: 'optimistic' }, () => '1');
  const input = assemble(options, UNWATCHED, drain);
  let scans = 0;
  const connect = async (): Promise<Session> => {
    const session = await input.cluster.source.connect();
    let hasWritten = false;
    const execute: Session['execute'] = (sql, params) => {
      hasWritten = /^UPDATE/.test(sql) || (hasWritten && !/^(?:COMMIT|ROLLBACK)$/.test(sql));
      if (hasWritten && / IN \(.* DESC/.test(sql)) scans++;
      return session.execute(sql, params);
    };
    return Object.assign(new WrappedSession(session), { execute });
  };
  const reports = input.reports as ClientReports;
  const source = observedSource(input.cluster, reports, { nodeCount: 1, connect });
  await runPhases({ ...input, source, context: { ...input.context, absentDefects } });
  return scans;
}

test('further reads reverse several ranges after a write only where that is safe', async () => {
  expect(await reversedScans([])).toBe(0);
  expect(await reversedScans(['reversed ranges'])).toBeGreaterThan(0);
});
