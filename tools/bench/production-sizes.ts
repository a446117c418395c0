/** The cost of a question in production numbers, and how much its answer varies with the seed. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { max, median, min } from 'simple-statistics';
import { packageRoot } from '../../package-root.ts';
import { countersOf } from '../../reports/model/result-counters.ts';
import { startArguments } from '../build/start-script.ts';
import { usageOf } from './aged-ledger.ts';
import type { Figures } from './figures.ts';

const SEEDS = 20;

const upgradeScenario = (rows: string): string => `scenarios:
  upgrade:
    run-time: 20s
    nemesis: none
    cluster: { tidb: 1 }
    memory: { quota: 1GB, known-panic: expect }
    ledger: { rows: ${rows}, quota-probe: off, concurrency: 4, transfers-per-second: 1 }
    matrix:
      cluster.tidb-version: [v6.5.0, v8.5.0]
      ledger.primary-key: [nonclustered, clustered]
      memory.executor-concurrency: [5, 1]
`;

/** Eight combinations of versions and settings, for three sizes of the table. */
export async function upgradeCost(program: string): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const config = join(folder, 'upgrade.yaml');
  const figures = {};
  for (const rows of ['5M', '50M', '500M']) {
    writeFileSync(config, upgradeScenario(rows));
    Object.assign(figures, await usageOf(`${rows} rows`, program, `soak --config=${config}`, []));
  }
  rmSync(folder, { recursive: true });
  return figures;
}

/** The two sizes that `npm start` prints, before they are rounded. */
export async function startSizes(program: string): Promise<Figures> {
  const cwd = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const config = `--config=${join(packageRoot(), 'harness.config.yaml')}`;
  const sizes = { spilled: [] as number[], cancelled: [] as number[] };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const args = [...startArguments().split(' '), config, `--seed=${seed}`, '--json', '--quiet'];
    const { stdout } = await execa(process.execPath, [program, ...args], { cwd });
    const { thresholds = {} } = countersOf(JSON.parse(stdout)).size ?? {};
    for (const ending of ['spilled', 'cancelled'] as const)
      sizes[ending].push(...Object.keys(thresholds[ending]?.rows ?? {}).map(Number));
  }
  rmSync(cwd, { recursive: true });
  const figures = Object.entries(sizes).flatMap(([ending, rows]) => [
    [`${ending}: seeds with a threshold`, rows.length],
    ...Object.entries({ min, median, max }).map(([name, of]) => [`${ending}: ${name}`, of(rows)]),
  ]);
  return Object.fromEntries(figures);
}
