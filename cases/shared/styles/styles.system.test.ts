import { expect, test } from 'vitest';
import type { QueryResult, Session, SessionSource } from '../../../cluster/shared/session.ts';
import { drain } from '../../../runner/run/drain.ts';
import { hasDimensions } from '../../../runner/settings/dimensions.ts';
import type { Settings } from '../../../runner/settings/settings.ts';
import { runInMemory } from '../../../testing/runs/run-in-memory.ts';
import { CASES, type CaseName } from '../../index.ts';
import { withMarkers } from '../statements/prepared.ts';
import { beginStaleRead } from '../statements/stale-read.ts';
import { TABLE_FEATURES } from '../workload-table.ts';
import { WrappedSession } from '../wrapped-session.ts';
import { TXN_STYLES, UNDONE_WORKS } from './index.ts';

const SIMULATED = TXN_STYLES.filter((style) => style !== 'stale-read');
const SHORT: Settings = {
  concurrency: 4,
  transfersPerSecond: 40,
  runTimeUs: 3e6,
  nemeses: [],
  quotaProbe: 'off',
};

type Execute = Session['execute'];

/** Runs a case on sessions whose statements pass through `change`. */
function runWith(
  name: CaseName,
  settings: Settings,
  change: (execute: Execute) => Execute = (same) => same,
) {
  const over = (source: SessionSource): SessionSource => ({
    nodeCount: source.nodeCount,
    async connect(node) {
      const session = await source.connect(node);
      return Object.assign(new WrappedSession(session), {
        execute: change(session.execute.bind(session)),
      });
    },
  });
  return runInMemory({ ...SHORT, ...settings }, drain, undefined, over, name);
}

test.each((Object.keys(CASES) as CaseName[]).filter(hasDimensions))(
  '%s keeps its rules with all styles, on a table with all features',
  async (name) => {
    const { verdict, result } = await runWith(name, {
      txnStyles: SIMULATED,
      txnMode: 'mixed',
      tableFeatures: TABLE_FEATURES,
      primaryKey: 'nonclustered',
      accounts: 20,
    });
    expect([verdict.verdict, verdict.cause]).toEqual(['valid', '']);
    expect(Object.keys(result.tally.styles).length).toBeGreaterThan(4);
  },
);

test.each(UNDONE_WORKS)('a bank notices if the work of %s leaves a trace', async (style) => {
  const settings = { txnStyles: [style], accounts: 20, runTimeUs: 10e6 };
  const healthy = await runWith('bank', settings);
  expect(healthy.verdict.verdict).toBe('valid');
  expect(healthy.result.tally.styles[style]).toBeGreaterThan(0);
  const broken = await runWith('bank', settings, (execute) => {
    let kept: string | undefined;
    return async (sql) => {
      // The first row of the undone statement survives.
      kept = /INTO bank .*?VALUES \(\d+, -1\)/.exec(sql)?.[0] ?? kept;
      if (sql === 'COMMIT' && kept !== undefined) await execute(`REPLACE ${kept}`);
      return execute(sql);
    };
  });
  expect(broken.verdict.verdict).toBe('invalid');
});

test('an autocommit read must return the writes that were acknowledged before it', async () => {
  const { result } = await runWith('bank', { txnStyles: ['autocommit'] }, (execute) => {
    let isOpen = false;
    let first: QueryResult | undefined;
    return async (sql) => {
      if (/^(?:BEGIN|COMMIT|ROLLBACK)/.test(sql)) isOpen = sql.startsWith('BEGIN');
      const fresh = await execute(sql);
      if (isOpen || !sql.startsWith('SELECT id')) return fresh;
      first ??= fresh;
      return first;
    };
  });
  const failed = result.checks.filter(({ verdict }) => verdict === 'invalid');
  expect(failed.map(({ cause }) => cause)).toEqual([
    expect.stringMatching(/reading under autocommit at \d+, missed/),
  ]);
});

test('a prepared statement has markers for literals, not for names, comments and limits', () => {
  expect(
    withMarkers(`SELECT 9007199254740993, "a1" FROM bank2 -- A's 1\nWHERE v = ',2' LIMIT 1`),
  ).toEqual([
    "SELECT ?, ? FROM bank2 -- A's 1\nWHERE v = ? LIMIT 1",
    [9007199254740993n, 'a1', ',2'],
  ]);
});

test.each([
  [1002, `TIDB_PARSE_TSO(${1001 * 2 ** 18})`],
  [1001, 'ROLLBACK'],
])(
  'a stale read is after its invocation, and before the oracle at %i ms',
  async (laterMs, last) => {
    const sent: string[] = [];
    let nowMs = 1000;
    const execute: Execute = async (sql) => {
      sent.push(sql);
      return {
        columns: [],
        rows: [[nowMs * 2 ** 18 + 5]],
        affectedRows: 0,
        lastInsertId: 0,
        warnings: 0,
      };
    };
    await beginStaleRead({ id: 1, execute, close() {} }, async () => {
      nowMs = laterMs;
    });
    expect(sent.at(-1)).toContain(last);
  },
);

test.each<[Settings, string]>([
  [{ txnStyles: ['stale-read'] }, 'stale-read needs real servers'],
  [{ txnStyles: ['savepoint'], profile: 'v5.5.0-nightly' }, 'savepoint needs TiDB v6.2'],
  [{ tidbSwitches: ['tidb_enable_dist_task=on'] }, 'works only with --target=local'],
])('what the simulation lacks is refused: %j', async (settings, message) => {
  await expect(runWith('bank', settings)).rejects.toThrow(message);
});
