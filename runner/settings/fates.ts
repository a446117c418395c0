/**
 * Every setting has one of three fates, and this file decides the first two for all targets:
 *
 * - It takes effect.
 * - It is refused before anything runs, because the case or the target cannot take it.
 * - It makes the result *unknown*, if only the run can show that it had no effect
 *   (`runner/report/requirements.ts`).
 *
 * A key at the top of the configuration may have been written for another target or case. It is
 * then left out, and the result says so.
 */

import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES, capabilitiesOf } from '../../cases/index.ts';
import type { Deployment } from '../../cases/shared/case-definition.ts';
import { CASE_SETTINGS, settingsOfCase } from './case-settings.ts';
import { LOCAL } from './servers-target.ts';
import { EVIDENCE_SETTINGS, FAULT_SETTINGS, NODE_COUNTS } from './setting-groups.ts';
import { SETTINGS, type SettingName, type Settings } from './settings.ts';
import { type RunTarget, targetOf } from './target.ts';

/** What a command tests. */
export interface Tested {
  /** A case, or all of them. */
  readonly case: string;
  readonly target: RunTarget;
  readonly application?: Deployment | undefined;
}

/** Prefixes a refusal with the place where the setting was made. */
type Locate = (name: SettingName, refusal: string) => string;

const AS_FLAG: Locate = (name, refusal) => `--${SETTINGS[name].flag}: ${refusal}`;

export function namesIn(settings: Settings): SettingName[] {
  const names = Object.keys(settings) as SettingName[];
  return names.filter((name) => settings[name] !== undefined);
}

/** Throws a `UsageError` for the first of these settings that would have no effect. */
export function rejectIneffective(tested: Tested, asked: Settings, locate = AS_FLAG): void {
  for (const name of namesIn(asked)) {
    const refusal = refusalOf(tested, name, asked[name]);
    if (refusal !== undefined) throw new UsageError(locate(name, refusal));
  }
}

/** Like {@link rejectIneffective}, for settings that a soak generates or that have no case. */
export function rejectUnsupported(target: RunTarget, settings: Settings): void {
  for (const name of namesIn(settings)) {
    const refusal = refusalByTarget(target, name, settings[name]);
    if (refusal !== undefined) throw new UsageError(AS_FLAG(name, refusal));
  }
}

/** Why a setting would have no effect, with the remedy; undefined if it takes effect. */
export function refusalOf(tested: Tested, name: SettingName, value: unknown): string | undefined {
  const { case: caseName, target, application } = tested;
  const hasScale = target.isSimulated || capabilitiesOf(caseName).verifiesTransfers;
  if (name === 'scaleDenominator' && !hasScale && value !== 1)
    return 'on real servers only the ledger has a scale: leave it out';
  return refusalByCase(caseName, name, application) ?? refusalByTarget(target, name, value);
}

export function refusalByCase(
  caseName: string,
  name: SettingName,
  application?: Deployment,
): string | undefined {
  const setting = CASE_SETTINGS.find((each) => each === name);
  if (setting === undefined) return undefined;
  if (application !== undefined)
    return setting === 'concurrency' ? undefined : 'an application does not have this option';
  if (caseName !== ALL_CASES) {
    const isTaken = settingsOfCase(caseName).includes(setting);
    return isTaken ? undefined : `the case ${caseName} does not have this option`;
  }
  // The seeds of all cases draw their own sizes, which these two would contradict.
  if (setting !== 'ledgerAgeUs' && setting !== 'rows') return undefined;
  return `only the ledger has this option: use ${formatCommand('soak', ['ledger'])}`;
}

/** @param value absent for a setting of any value */
export function refusalByTarget(
  target: RunTarget,
  name: SettingName,
  value?: unknown,
): string | undefined {
  if (target.faults === 'none' && FAULT_SETTINGS.some((each) => each === name)) {
    if (name === 'nemeses' && asksForNoFaults(value)) return undefined;
    return (
      'Wavetank cannot inject faults into servers that it did not start: ' +
      'leave it out, or start the servers with --target=local or --target=processes:<file>'
    );
  }
  if (!target.refusedSettings.includes(name)) return undefined;
  return `works only with ${whereAccepted(name, target)}`;
}

function asksForNoFaults(nemeses: unknown): boolean {
  return Array.isArray(nemeses) && nemeses.every((name) => name === 'none');
}

function whereAccepted(name: SettingName, target: RunTarget): string {
  if (name === 'tidbSwitches' || name === 'base') return '--target=local';
  if (target.isSimulated) return '--target';
  if (name === 'bugs') return 'the simulated cluster: leave it out, or use --target=sim';
  if (target === LOCAL) return 'existing servers: leave it out';
  return 'the simulated cluster and --target=local: leave it out, or use one of those targets';
}

/**
 * Whether a key at the top of a file describes another target, although this one could take it.
 *
 * @param ofFile the target that the file names
 */
export function describesOtherTarget(
  target: RunTarget,
  name: SettingName | 'plan',
  ofFile: string | undefined,
): boolean {
  if (ofFile === target.name) return false;
  const isAmong = (names: readonly string[]): boolean => names.includes(name);
  // Others may use an existing cluster, so it gets only the faults that were configured for it.
  if (isAmong([...FAULT_SETTINGS, 'plan']))
    return target.faults === 'on request' || target.faults === 'none';
  if (isAmong(NODE_COUNTS)) return target.topology !== 'flags';
  return ofFile !== undefined && isAmong([...target.ownSizes, ...EVIDENCE_SETTINGS]);
}

/** The settings without those that the target refuses, or that its own servers decide. */
export function supportedBy(target: RunTarget, settings: Settings): Settings {
  const isCounted = target.topology === 'flags';
  const dropped = namesIn(settings).filter(
    (name) => refusalByTarget(target, name, settings[name]) !== undefined,
  );
  return without(settings, [...dropped, ...(isCounted ? [] : NODE_COUNTS)]);
}

export function without(settings: Settings, names: readonly string[]): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !names.includes(name)));
}

/** The flags of a command without a run, as options for its servers. Throws a `UsageError`. */
export function serverOptionsOf(
  given: Settings,
): Omit<Settings, 'profile'> & { readonly tidbVersion?: string } {
  rejectUnsupported(targetOf(given), given);
  const { profile, ...rest } = given;
  return { ...rest, ...(profile && { tidbVersion: profile }) };
}
