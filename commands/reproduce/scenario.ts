/**
 * Nothing in a reproduction is staged: the table grows, and its regions split at TiKV's sizes (144
 * MiB into pieces of 96 MiB). Only these full regions make the aggregation's groups and the pending
 * responses exceed the quota together.
 */
import { count } from '../../base/counted.ts';
import { LEDGER_PRESETS } from '../../cases/index.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import { formatScale } from '../../runner/settings/scalar.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { COLUMNS, ISSUE_RUN, QUICK, type ScenarioColumn } from './issue-32624.ts';

/** The runs of a reproduction. */
export interface ReproductionScenario {
  /** Shared by all columns. */
  readonly settings: Settings;
  readonly columns: readonly ScenarioColumn[];
  /** How a quick scenario differs from the full one. */
  readonly quick?: readonly string[];
}

/** The issue's run, with nothing staged. `given` overrides its settings. */
export function fullScenario(given: Settings): ReproductionScenario {
  return { settings: { ...ISSUE_RUN, ...given }, columns: COLUMNS };
}

/** Starts with a table that is too large for the quota, instead of growing it for hours. */
export function quickScenario(given: Settings): ReproductionScenario {
  const { scaleDenominator = QUICK.scaleDenominator, runTimeUs = QUICK.runTimeUs } = given;
  const accounts = Math.round(QUICK.accountsFactor * LEDGER_PRESETS.oom(scaleDenominator).accounts);
  const full = fullScenario({ ...given, scaleDenominator, runTimeUs, accounts });
  const columns = full.columns
    .filter(({ settings }) => settings.primaryKey === 'nonclustered')
    .map((column) => ({ ...column, mustDegrade: column.expected === 'valid' }));
  const quick = [
    `The table starts with ${QUICK.accountsFactor} times the accounts (${count(accounts)} at scale ` +
      `${formatScale(scaleDenominator)}), so the quota is exceeded at once. In the full scenario ` +
      'the table grows into the quota over hours.',
    `Faults run for ${formatDuration(runTimeUs)} instead of ${formatDuration(ISSUE_RUN.runTimeUs)}, ` +
      'so most nemeses never get a turn.',
    'The third run, v8.5.0 with its default table, is omitted.',
  ];
  return { ...full, columns, quick };
}
