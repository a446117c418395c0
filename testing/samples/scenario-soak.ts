/** Soaks of scenarios whose seeds take no time, because a test decides their results. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { saveSoakReport } from '../../commands/soak/report-soak.ts';
import { resolveSoak } from '../../commands/soak/resolve-soak.ts';
import type { SoakFlags } from '../../commands/soak/soak-options.ts';
import type { SeedRunner } from '../../runner/soak/execution/run-seed.ts';
import { soak } from '../../runner/soak/execution/soak.ts';
import { SILENT_SOAK } from '../../runner/soak/execution/soak-progress.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { type Entry, entryOfSeed } from '../../runner/soak/scenarios/planned.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { sampleResult } from './sample-soak.ts';

/** The wall time of each seed, on a clock that only the seeds advance. */
const SEED_MS = 1000;

export interface ScriptedSoak {
  /** A folder for the configuration and the results. */
  readonly project: string;
  /** Absent for `--resume`. */
  readonly config?: string;
  readonly flags?: SoakFlags;
  /** What differs from a valid result; `interrupt` stops the soak before that seed has one. */
  resultOf?(entry: Entry, seed: string): Partial<SeedResult> | 'interrupt';
  /** Whether it dies before it has written its summary. */
  readonly isKilled?: boolean;
}

export interface ScriptedEnd {
  readonly folder: string;
  /** Absent if it was killed. */
  readonly report: SoakReport | undefined;
  /** The seeds that were started, in their order. */
  readonly started: readonly string[];
}

export async function scriptedSoak(script: ScriptedSoak): Promise<ScriptedEnd> {
  const { project, config, resultOf = () => ({}), isKilled = false } = script;
  const file = join(project, 'scenarios.yaml');
  if (config !== undefined) writeFileSync(file, config);
  const flags = { out: join(project, 'store'), ...(config && { config: file }), ...script.flags };
  const resolved = await resolveSoak(undefined, flags);
  const stop = new AbortController();
  const started: string[] = [];
  const runner: SeedRunner = {
    async run(seed) {
      started.push(seed);
      const differs = resultOf(entryOfSeed(resolved.folder.record.plan, seed) as Entry, seed);
      if (differs !== 'interrupt') return sampleResult(seed, { wallSeconds: 1, ...differs });
      stop.abort();
      return undefined;
    },
    async close() {},
  };
  const now = (): number => started.length * SEED_MS;
  const control = { progress: SILENT_SOAK, now, stop: stop.signal, keepPassing: false };
  const end = await soak({ ...resolved, ...control, jobs: 1, runner });
  const report = isKilled ? undefined : saveSoakReport({ ...resolved, end });
  return { folder: resolved.folder.path, report, started };
}

/** The counters of a seed in which so many statements spilled. */
export function withSpills(spilled: number): Partial<SeedResult> {
  const breaches = { total: spilled, spilled, cancelled: 0, panicked: 0, duringFaults: 0 };
  return { counters: { memory: { breaches } } };
}
