import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SECOND_US } from '../../base/time-units.ts';
import type { LedgerOptions } from '../../cases/ledger/ledger-options.ts';
import { countersOf } from '../../reports/model/result-counters.ts';
import { type Progress, progressOn } from '../../runner/run/progress.ts';
import { run } from '../../runner/run/run.ts';
import { type CaseOverrides, resolveOptions } from '../../runner/settings/options.ts';
import type { Figures } from './figures.ts';

const MIB = 2 ** 20;
const HOUR_US = 3600 * SECOND_US;
const SEED = '770004';
const CPU = 'CPU seconds';
const MEMORY = 'peak memory, MiB';

/** Transfers and verifications under the same faults and checks, without Wavetank's own reads. */
export const TIPOCKET_ONLY = {
  quotaProbe: 'off',
  omitsRecentReads: true,
  // No scan is due before the heal.
  verificationBoundUs: 1000 * HOUR_US,
} satisfies Partial<LedgerOptions>;

/** The default ledger as `wavetank run` runs it: with its files, live report and final checks. */
export async function longRun(hours: number, overrides: CaseOverrides = {}): Promise<Figures> {
  const out = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const usual = resolveOptions('ledger', { runTimeUs: hours * HOUR_US }, () => SEED);
  const options = { ...usual, caseOverrides: { ...usual.caseOverrides, ...overrides } };
  const { progress, cpuAtHours } = withHourlyCpu(progressOn(process.stderr));
  let hasVerdict = false;
  const { summary } = await run({
    options,
    out,
    progress,
    isLive: true,
    // The replay of a failure would take as long as the run.
    stopping: () => hasVerdict,
    onVerdict: () => {
      hasVerdict = true;
    },
  });
  progress.done();
  const [before = 0, after = 0] = cpuAtHours.slice(hours - 1);
  const transfers = countersOf(summary).money?.transfers ?? 0;
  const figures = {
    transfers,
    'events per transfer': summary.events / transfers,
    [CPU]: cpuSeconds(),
    'of those in the last hour': after - before,
    [MEMORY]: process.resourceUsage().maxRSS / 1024,
    'disk, MiB': bytesIn(summary.runDir) / MIB,
  };
  const { verdict, cause, runDir } = summary;
  if (verdict !== 'valid')
    throw new Error(`the run in ${runDir} is ${verdict}: ${cause}\n${JSON.stringify(figures)}`);
  rmSync(out, { recursive: true, force: true });
  return figures;
}

/** Also notes the CPU time at the start of each virtual hour. */
function withHourlyCpu(shown: Progress): { progress: Progress; cpuAtHours: readonly number[] } {
  const cpuAtHours: number[] = [];
  const update: Progress['update'] = (state) => {
    if (state.nowUs >= cpuAtHours.length * HOUR_US) cpuAtHours.push(cpuSeconds());
    shown.update(state);
  };
  return { progress: { ...shown, update }, cpuAtHours };
}

export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / SECOND_US;
}

/** How the cost of a long run compares with that of a short one. */
export function describeGrowth(short: Figures, long: Figures): string {
  const more = (figure: string): number => (long[figure] ?? 0) - (short[figure] ?? 0);
  const cpu = (long[CPU] ?? 0) / (short[CPU] ?? 0);
  const bytes = Math.round((more(MEMORY) * MIB) / more('transfers'));
  return `${cpu.toFixed(1)} times the CPU time, and ${bytes} bytes for each additional transfer`;
}

function bytesIn(folder: string): number {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return files.reduce((sum, file) => sum + statSync(join(folder, file)).size, 0);
}
