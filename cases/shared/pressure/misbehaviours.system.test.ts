/** `extensions/quota/` and `extensions/servers/` apply the same table over the MySQL protocol. */

import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import type { CheckResult } from '../../../checker/checker.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { AllocationProbe } from '../../../cluster/tidb/index.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import { UNWATCHED } from '../../../runner/phases/input-and-result.ts';
import { runPhases } from '../../../runner/phases/run-phases.ts';
import { drain } from '../../../runner/run/drain.ts';
import { resolveOptions } from '../../../runner/settings/options.ts';
import type { Settings } from '../../../runner/settings/settings.ts';
import { assemble } from '../../../runner/simulation/assemble.ts';
import { simulatedPhases } from '../../../runner/simulation/simulated-phases.ts';
import { MISBEHAVIOURS, type Misbehaviour, spoil } from '../../../testing/runs/misbehaviours.ts';
import type { CaseName } from '../../index.ts';
import { MemoryCase } from '../../memory/index.ts';

interface Caller {
  readonly name: string;
  readonly workload: CaseName;
  readonly settings: Settings;
  readonly statements: RegExp;
  readonly comparison: string;
}

const RUN_US = 3 * SECOND_US;
const LEDGER: Settings = {
  preset: 'hot',
  accounts: 50,
  concurrency: 1,
  transfersPerSecond: 1,
  intervalUs: SECOND_US,
  quotaProbe: 'off',
};

const PROBE: Caller = {
  name: 'the probe',
  workload: 'ledger',
  settings: { ...LEDGER, accounts: 1000, intervalUs: RUN_US, quotaProbe: 'on' },
  statements: /LIMIT 8192/,
  comparison: 'ledger.same-answer',
};
const SEARCH: Caller = {
  name: 'the case memory',
  workload: 'memory',
  settings: { transfersPerSecond: 2 },
  statements: /./,
  comparison: 'quota.same-answer',
};

const CALLERS: readonly Caller[] = [
  {
    name: 'the verification',
    workload: 'ledger',
    settings: { ...LEDGER, memQuotaBytes: 2 ** 24 },
    statements: /max_causality_id/,
    comparison: 'ledger.total-zero',
  },
  PROBE,
  {
    name: '--memory-mix',
    workload: 'ledger',
    settings: { ...LEDGER, memoryMix: { sort: 1, join: 0, aggregate: 0, distinct: 0 } },
    statements: /ORDER BY balance/,
    comparison: 'ledger.same-answer',
  },
  SEARCH,
  {
    name: 'generated SQL',
    workload: 'generated-sql',
    settings: { concurrency: 1, transfersPerSecond: 10, scaleDenominator: 1 },
    statements: /./,
    comparison: 'generated-sql.quota',
  },
];

function throughout(fault: PlannedFault['fault'], target: string, parameters = {}): PlannedFault {
  return { nemesis: 'test', fault, target, parameters, atUs: 0, untilUs: RUN_US };
}

const UNRELATED = [throughout('skew', 'pd-0', { offsetUs: 144_000 }), throughout('kill', 'tidb-1')];
const ON_ITS_LINKS = [
  throughout('delay', 'tidb-0', { latencyUs: 10 }),
  throughout('delay', 'tidb-1', { latencyUs: 10 }),
];

function inputOf(
  { workload, settings }: Caller,
  faults: PlannedFault[],
): ReturnType<typeof assemble> {
  const small = { tidb: 2, tikv: 1, pd: 1, nemeses: [], runTimeUs: RUN_US, ...settings };
  return assemble(
    { ...resolveOptions(workload, small, () => '1'), plan: { faults } },
    UNWATCHED,
    drain,
  );
}

/** Spoils the statements that the caller passes to the executor while the faults are active. */
async function checksOf(
  caller: Caller,
  misbehaviour: Pick<Misbehaviour, 'act'>,
  faults: PlannedFault[],
): Promise<readonly CheckResult[]> {
  const input = inputOf(caller, faults);
  const { cluster } = input;
  const probes = new Map<number, AllocationProbe>();
  const measured = new Set<number>();
  const place = cluster.memoryControl.probe.bind(cluster.memoryControl);
  let endUs = 0;
  cluster.memoryControl.probe = (connection, forced) => {
    const probe = place(connection, forced);
    probes.set(connection, probe);
    if (cluster.nowUs() < endUs) measured.add(connection);
    return probe;
  };
  const spoiled = spoil(cluster.source, misbehaviour, {
    selects: (sql, connection) => measured.delete(connection) && caller.statements.test(sql),
    reportPeak: (connection, memoryBytes) =>
      Object.assign(probes.get(connection) ?? {}, { memoryBytes }),
    quotaBytes: caller.settings.memQuotaBytes,
  });
  const safetyBegins = (atUs: number): void => {
    endUs = atUs + RUN_US;
  };
  const { checks } = await runPhases({
    ...input,
    target: simulatedPhases(cluster, false),
    observer: { ...input.observer, safetyBegins },
  });
  expect(spoiled.times).toBeGreaterThan(0);
  return checks;
}

function violated(checks: readonly CheckResult[]): string[] {
  return checks.filter(({ verdict }) => verdict === 'invalid').map(({ name }) => name);
}

describe.each(CALLERS)('under $name', (caller) => {
  test('a correct server is valid', async () => {
    const checks = await checksOf(caller, { act: ({ sql, send }) => send(sql) }, []);
    expect(checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
  });

  describe.each(MISBEHAVIOURS)('a server that $name', (misbehaviour) => {
    const { check = caller.comparison } = misbehaviour;

    test.each([
      ['no fault', []],
      ['unrelated faults', UNRELATED],
      ['a fault on its links that has not caused it', ON_ITS_LINKS],
    ])(`violates ${check} with %s`, async (_, faults) => {
      expect(violated(await checksOf(caller, misbehaviour, faults))).toContain(check);
    });
  });
});

test('a failed statement that has changed rows violates quota.same-answer', async () => {
  const failsAfterWrite: Misbehaviour['act'] = ({ sql, send }, quotaBytes) =>
    /^(?:INSERT|UPDATE|DELETE|REPLACE)/.test(sql) && quotaBytes < 2 ** 30
      ? send(`SET tidb_mem_quota_query = -1; ${sql}`).then(() =>
          Promise.reject(new SqlError(8175, 'cancelled')),
        )
      : undefined;
  const longer = { ...SEARCH, settings: { transfersPerSecond: 20 } };
  const checks = await checksOf(longer, { act: failsAfterWrite }, []);
  expect(checks.find(({ name }) => name === 'quota.same-answer')?.cause).toContain(
    'although the statement failed',
  );
});

test.each<[string, Misbehaviour['act']]>([
  [
    'loses a write that it has reported',
    ({ sql, send }) =>
      /^(?:INSERT|UPDATE|DELETE|REPLACE)/.test(sql)
        ? send(sql).then((result) => send('ROLLBACK; BEGIN').then(() => result))
        : undefined,
  ],
  [
    'reverses sorted rows',
    ({ sql, send }) => send(sql).then((result) => ({ ...result, rows: result.rows.toReversed() })),
  ],
])('a server that %s under a quota violates quota.same-answer', async (_, spoiled) => {
  const act: Misbehaviour['act'] = (statement, quotaBytes) =>
    quotaBytes < 2 ** 30 ? spoiled(statement, quotaBytes) : undefined;
  const longer = { ...SEARCH, settings: { transfersPerSecond: 20 } };
  expect(violated(await checksOf(longer, { act }, []))).toContain('quota.same-answer');
});

test.each([PROBE, SEARCH])(
  'under $name, a server that ignores every quota is unknown',
  async (caller) => {
    const input = inputOf(
      { ...caller, settings: { ...caller.settings, transfersPerSecond: 20 } },
      [],
    );
    if (input.server) Object.assign(input.server, { events: ['KILL'] });
    const selects = (sql: string): boolean => sql.startsWith('SET tidb_mem_quota_query');
    spoil(
      input.cluster.source,
      { act: ({ send }) => send('SET @ignored = 1') },
      { selects, reportPeak() {} },
    );
    // Only a basic search sets every quota by that statement.
    const search = new MemoryCase({ transfersPerSecond: 20, search: 'basic' });
    const { checks } = await runPhases({ ...input, ...(caller === SEARCH && { case: search }) });
    expect(checks.find(({ name }) => name === 'quota.enforced')).toMatchObject({
      verdict: 'unknown',
    });
  },
);
