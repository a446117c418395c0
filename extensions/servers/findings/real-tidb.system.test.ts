/** Runs if a `tidb-server` is on the PATH. The defects are those of v8.5.0. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { generateTables } from '../../../cases/memory/generate/tables.ts';
import { Choices } from '../../../cases/shared/choices.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { PROTOCOLS, type Scenario } from '../../../checker/contract/scenario.ts';
import { Rng } from '../../../cluster/sim/rng.ts';
import { countersOf } from '../../../reports/model/result-counters.ts';
import type { RunReport } from '../../../reports/model/run-report.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { MissingProgram, optionalProgram } from '../../../testing/programs/system-package.ts';
import { withParts } from '../../../testing/samples/with-parts.ts';
import { FindingRepeater } from './repeater.ts';
import type { Baseline } from './script-runner.ts';

const { setup } = generateTables(new Choices(new Rng('1', 'tables')), 12_000);
const SORT = 'SELECT id, note FROM t1 ORDER BY note, id';
const SMALL_PAGES = 'SET tidb_max_paging_size = 128, tidb_max_chunk_size = 128';

function target(): string {
  optionalProgram('tidb-server', 'put a tidb-server v8.5.0 on the PATH');
  return `processes:${join(import.meta.dirname, '../../../examples/tidb-server.yaml')}`;
}

function withServer(work: (repeater: FindingRepeater) => Promise<void>): Promise<void> {
  return FindingRepeater.using({ target: target() }, { say() {}, stopping: () => false }, work);
}

async function baselineOf(repeater: FindingRepeater, steps: Partial<Scenario>): Promise<Baseline> {
  const baseline = await repeater.baselineOf({
    scenario: { setup, settings: [SMALL_PAGES], past: [], sql: SORT, quotaBytes: 0, ...steps },
  });
  return typeof baseline === 'string' ? expect.unreachable(baseline) : baseline;
}

test('text, a prepared statement and a cursor deliver all rows', () =>
  withServer(async (repeater) => {
    for (const protocol of PROTOCOLS) {
      expect((await baselineOf(repeater, { protocol })).output?.rows).toBe(12_000);
    }
  }));

/** Each with its quota as a share of the need. */
const DEFECTS: readonly (readonly [string, number, Partial<Scenario>])[] = [
  [
    'wrong result: missing rows in HashAgg',
    0.7,
    { sql: 'SELECT ROUND(STDDEV_POP(n)) FROM t1 GROUP BY note' },
  ],
  [
    'worker panic: serialization.SerializeInterface',
    0.6,
    { sql: 'SELECT JSON_LENGTH(JSON_ARRAYAGG(label)) FROM t1 GROUP BY note' },
  ],
  [
    'hang: sortexec.SortExec.Close',
    0.15,
    { settings: ['SET tidb_executor_concurrency = 16, tidb_max_chunk_size = 32'] },
  ],
  ['leak: temporary files in Sort', 0.6, { server: { tmpStorageQuotaBytes: 50_000 } }],
];

test('the defects of v8.5.0 are seen without any flag', () =>
  withServer(async (repeater) => {
    if (repeater.world.version.name !== 'TiDB v8.5.0')
      throw new MissingProgram(
        'tidb-server (optional): another version is on the PATH, put v8.5.0 there',
      );
    for (const [signature, share, steps] of DEFECTS) {
      const baseline = await baselineOf(repeater, steps);
      const scenario = {
        ...baseline.scenario,
        quotaBytes: Math.ceil(share * baseline.needBytes),
      };
      const { rate, others } = await repeater.execute(
        withParts({ signature } as ContractFinding),
        { ...baseline, scenario },
        ({ failed }) => failed > 0,
      );
      expect.soft(rate.failed, `${signature}, but ${others}`).toBe(1);
    }
  }));

test('run memory exceeds quotas, fills its matrix, and sees all the evidence', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-tidb-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { stdout } = await wavetankIn(
    folder,
    'run',
    'memory',
    `--target=${target()}`,
    '--for=5s',
    '--seed=1',
    '--json',
  );
  const { summary, contract }: RunReport = JSON.parse(
    readFileSync(join(folder, JSON.parse(stdout).runDir, 'report.json'), 'utf8'),
  );
  expect(countersOf(summary).memory?.breaches.total).toBeGreaterThan(0);
  expect(contract?.matrix.length).toBeGreaterThan(0);
  expect(contract?.notExamined).toEqual([]);
});
