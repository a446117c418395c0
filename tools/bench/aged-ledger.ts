/** The cost and the fidelity of `--ledger-age`, and of the run of `npm start`. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SECOND_US } from '../../base/time-units.ts';
import { ledgerOptions } from '../../cases/index.ts';
import { compose } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import { isVerification, LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import { isBreach } from '../../checker/quota/pressure-record.ts';
import { packageRoot } from '../../package-root.ts';
import { KNOWN_ISSUE } from '../../reports/wording/panics.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import { selectScenarios } from '../../runner/scenarios/combinations.ts';
import { parseConfig } from '../../runner/scenarios/config.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { startArguments } from '../build/start-script.ts';
import type { Figures } from './figures.ts';
import { cpuSeconds } from './long-run.ts';
import { measureCommand } from './measured-command.ts';

const CONFIG = join(packageRoot(), 'harness.config.yaml');
const HOUR_US = 3600 * SECOND_US;
const FIRST_SEED = 98_090_001;
const SEEDS = 20;

/** Whole commands in turn. `BASELINE` names the program of another release for the default hour. */
export async function startCost(program: string): Promise<Figures> {
  const { BASELINE = program } = process.env;
  return {
    ...(await usageOf('npm start', program, `${startArguments()} --config=${CONFIG}`)),
    ...(await usageOf('default hour', BASELINE, 'run ledger')),
    ...(await usageOf('hour 30', program, 'run ledger --ledger-age 30h --run-time 10m')),
  };
}

export async function usageOf(
  name: string,
  program: string,
  words: string,
  seed = [`--seed=${FIRST_SEED}`],
): Promise<Figures> {
  const cwd = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const args = [...words.split(' '), ...seed, '--quiet'];
  const { exitCode, stdout, stderr, ...usage } = await measureCommand(program, args, cwd);
  if (exitCode !== 0) throw new Error(`${name} exited with ${exitCode}:\n${stdout}\n${stderr}`);
  rmSync(cwd, { recursive: true });
  return {
    [`${name}: CPU seconds`]: usage.cpuSeconds,
    [`${name}: peak memory, MiB`]: usage.peakMib,
  };
}

/** In how many seeds the run of `npm start` shows each part of its story. */
export async function startSeeds(): Promise<Figures> {
  const config = parseConfig(CONFIG, readFileSync(CONFIG, 'utf8'));
  const [scenario] = selectScenarios(config, /--scenario (\S+)/.exec(startArguments())?.[1]);
  const settings = scenario?.settings;
  const figures: Record<string, number> = {};
  for (let i = 0; i < SEEDS; i++) {
    const seeded = { ...settings, seed: String(FIRST_SEED + i) };
    const { result, successes } = await simulate(seeded, LEDGER_F.verify);
    const old = await simulate({ ...seeded, profile: KNOWN_ISSUE.version, onPanic: 'finish' });
    const own = result.pressure.filter((one) => one.isVerification && isBreach(one));
    const fitted = successes.filter((atUs) => atUs < (own[0]?.fromUs ?? 0));
    const facts = {
      valid: compose(result.checks).verdict === 'valid',
      'fits, then breaches': fitted.length > 0,
      'fits also under faults': fitted.some((atUs) => atUs > result.planStartUs),
      'is cancelled': own.some(({ outcome }) => outcome === 'cancelled'),
      'panics on the old version': compose(old.result.checks).check === 'quota.no-panic',
    };
    console.error(seeded.seed, JSON.stringify(facts));
    for (const [name, holds] of Object.entries(facts))
      figures[name] = (figures[name] ?? 0) + +holds;
  }
  return figures;
}

/** A table of three hours, grown and loaded. Rare verifications do not change it. */
export async function loadedAgainstGrown(): Promise<Figures> {
  const calm: Settings = { nemeses: [], quotaProbe: 'off', intervalUs: HOUR_US / 6 };
  const tableOf = async (name: string, settings: Settings): Promise<Figures> => {
    const { result, regions } = await simulate({ ...calm, ...settings });
    const last = result.memory?.statements.findLast(({ sql }) => isVerification(sql));
    const chains = result.checks.find((check) => check.name === 'ledger.balance-chain');
    return {
      [`${name}: rows`]: chains?.examined ?? 0,
      [`${name}: regions`]: regions,
      [`${name}: verification, KiB`]: (last?.maxConsumed ?? 0) / 1024,
    };
  };
  return {
    ...(await tableOf('loaded', { ledgerAgeUs: 3 * HOUR_US, runTimeUs: SECOND_US })),
    ...(await tableOf('grown', { runTimeUs: 3 * HOUR_US })),
  };
}

/** Whether transfers keep their rate beside the verifications of hour 30, without faults. */
export async function lateTransfers(): Promise<Figures> {
  const runTimeUs = HOUR_US / 6;
  const settings = { ledgerAgeUs: 30 * HOUR_US, runTimeUs, nemeses: [] };
  const { options, result, successes } = await simulate(settings, LEDGER_F.transfer);
  return {
    due: ((ledgerOptions(options).transfersPerSecond ?? 0) * runTimeUs) / SECOND_US,
    finished: successes.filter((atUs) => atUs <= result.planStartUs + runTimeUs).length,
  };
}

/** From the options until the table is in its regions. */
export async function loadCost(hours: number): Promise<Figures> {
  const options = resolveOptions('ledger', { ledgerAgeUs: hours * HOUR_US }, () => '1');
  const before = cpuSeconds();
  let figures: Figures | undefined;
  const operation = (): void => {
    figures ??= {
      'CPU seconds': cpuSeconds() - before,
      'peak memory, MiB': process.resourceUsage().maxRSS / 1024,
    };
  };
  const stopping = (): boolean => figures !== undefined;
  await runPhases(assemble(options, { ...UNWATCHED, operation, stopping }, drain));
  return figures ?? {};
}

/** A ledger without files, with the times at which the operations `f` succeeded. */
async function simulate(settings: Settings, f?: string) {
  const options = resolveOptions('ledger', settings, () => String(FIRST_SEED));
  const successes: number[] = [];
  const operation = (op: Op): void => {
    if (op.f === f && op.outcome === 'ok') successes.push(op.completedAtUs);
  };
  const input = assemble(options, { ...UNWATCHED, operation }, drain);
  const result = await runPhases(input);
  return {
    options,
    result,
    successes,
    regions: input.cluster.pdControl.view()?.regions.length ?? 0,
  };
}
