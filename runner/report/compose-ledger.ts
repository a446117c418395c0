/** What a result says about the growth of the ledger's table. */

import { basename, dirname } from 'node:path';
import { count, counted } from '../../base/counted.ts';
import { formatCommand } from '../../base/format-command.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { cancelsWithoutPanic } from '../../base/releases.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { capabilitiesOf, ledgerOptions } from '../../cases/index.ts';
import { loadedRows, pastTransfers } from '../../cases/ledger/ledger-options.ts';
import { isBreach } from '../../checker/quota/pressure-record.ts';
import type { NextCommand } from '../../reports/model/run-report.ts';
import { FROM_REACHED_AGE } from '../../reports/summary/standing.ts';
import { KNOWN_ISSUE } from '../../reports/wording/panics.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import { formatDuration } from '../settings/duration.ts';
import { hasSetting } from '../settings/fates.ts';
import type { RunOptions } from '../settings/options.ts';
import { replayCommand, shortCommand, shownSettings } from '../settings/replay-command.ts';
import { isOpenEnded } from '../settings/run-length.ts';
import { FILES, foldersIn, RunFolder } from '../store/run-folder.ts';
import type { ReportInput } from './report-input.ts';

/** The part of the table that no client of the run wrote; undefined for a new ledger. */
export function describeLoaded(options: RunOptions, { phases }: PhasesResult): string | undefined {
  const { ledgerAgeUs, rows } = options.caseOverrides;
  if (!(ledgerAgeUs || rows) || !phases.some(({ name }) => name === 'safety')) return undefined;
  const ledger = ledgerOptions(options);
  const transfers = counted(pastTransfers(ledger), 'earlier transfer');
  const age = ledgerAgeUs && !rows ? ` (${formatDuration(ledgerAgeUs)})` : '';
  return `${count(loadedRows(ledger))} rows: ${count(ledger.accounts)} accounts and ${transfers}${age}`;
}

/** A ledger that has not reached its run time goes on with a generated table of its age. */
export function fromReachedAge({ options, result, keptFlags = '' }: ReportInput): NextCommand[] {
  const { endedEarly, phases, simulatedUs, planStartUs } = result;
  const wasCutShort = endedEarly
    ? endedEarly.reason === 'interrupt'
    : phases.at(-1)?.name === 'safety';
  if (!wasCutShort || !capabilitiesOf(options.case).verifiesTransfers || options.plan) return [];
  const ranSeconds = endedEarly?.atSeconds ?? (simulatedUs - planStartUs) / SECOND_US;
  const ranUs = Math.floor(ranSeconds) * SECOND_US;
  const { ledgerAgeUs, transfersPerSecond } = ledgerOptions(options);
  if (ranUs === 0 || ranUs >= options.runTimeUs || transfersPerSecond === undefined) return [];
  if (isOpenEnded(options)) return [];
  const { stopAtUs: _, ...whole } = options;
  const rest: RunOptions = {
    ...whole,
    // The same seed would repeat the faults that the run has already had.
    seed: String(BigInt.asUintN(64, BigInt(options.seed) + 1n)),
    runTimeUs: options.runTimeUs - ranUs,
    caseOverrides: { ...options.caseOverrides, ledgerAgeUs: ledgerAgeUs + ranUs },
  };
  const command = `${shortCommand(rest, FILES.plan)} ${keptFlags}`.trimEnd();
  return [{ purpose: FROM_REACHED_AGE, command }];
}

/** A simulated run on the version of the issue, if the quota has cancelled a verification. */
export function onIssueVersion(
  options: RunOptions,
  { pressure }: PhasesResult,
  planFile: string,
): NextCommand[] {
  const { version: profile, onItsVersion: purpose } = KNOWN_ISSUE;
  const wasCancelled = pressure.some(
    (one) => one.isVerification && isBreach(one) && one.outcome === 'cancelled',
  );
  if (!wasCancelled || options.profile === profile) return [];
  // That version also lacks some of the styles.
  const hasAll = shownSettings(options).every(
    ({ name }) => hasSetting(profile, name) && name !== 'txnStyles',
  );
  return hasAll ? [{ purpose, command: shortCommand(withIssueVersion(options), planFile) }] : [];
}

function withIssueVersion(options: RunOptions): RunOptions {
  const memory = { ...options.memory, onPanic: 'finish' } as const;
  return { ...options, profile: KNOWN_ISSUE.version, memory };
}

/** The comparison with the run that has named this one, if that is in the same store. */
export function withFixedVersion(options: RunOptions, folder: string): NextCommand[] {
  if (options.profile !== KNOWN_ISSUE.version) return [];
  const own = replayCommand(options, FILES.plan);
  const hasNamedIt = (path: string): boolean => {
    const other = new RunFolder(path).readRecord().options;
    const named = replayCommand(withIssueVersion(other), FILES.plan);
    return cancelsWithoutPanic(other.profile) && named === own;
  };
  const fixed = foldersIn(dirname(folder))
    .filter((path) => basename(path).split('-')[1] === options.seed)
    .sort()
    .findLast((path) => ifPossible(() => hasNamedIt(path)));
  if (fixed === undefined) return [];
  return [{ purpose: KNOWN_ISSUE.withFixed, command: formatCommand('report', [folder, fixed]) }];
}
