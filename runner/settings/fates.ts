/**
 * Every setting has one of three fates, which follow from its row in `settings.ts`:
 *
 * - It takes effect.
 * - It is refused before anything runs, because the case, the target or the version cannot take it.
 * - It makes the result *unknown*, if another setting keeps it from acting (`conflicts.ts`), or if
 *   only the run can show that it had no effect (`runner/report/requirements.ts`).
 *
 * A key at the top of the configuration may have been written for another target or case. It is
 * then left out, and the result says so.
 */

import { formatCommand } from '../../base/format-command.ts';
import { dependsOnRelease, firstReleaseWith, hasFeature } from '../../base/releases.ts';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES, capabilitiesOf } from '../../cases/index.ts';
import type { Deployment } from '../../cases/shared/case-definition.ts';
import { settingsOfCase } from './case-settings.ts';
import { NODE_COUNTS } from './setting-groups.ts';
import { rowOf, SETTINGS, type SettingName, type Settings } from './settings.ts';
import { type RunTarget, targetOf } from './target.ts';

/** What a command tests. */
export interface Tested {
  /** A case, or all of them. */
  readonly case: string;
  readonly target: RunTarget;
  readonly application?: Deployment | undefined;
}

/** Why a setting would have no effect, with the remedy; undefined if it takes effect. */
type Refusal = (name: SettingName, value: unknown) => string | undefined;

/** Prefixes a refusal with the place where the setting was made. */
type Locate = (name: SettingName, refusal: string) => string;

const AS_FLAG: Locate = (name, refusal) => `--${rowOf(name).flag}: ${refusal}`;

/** The options of a run pass for settings too, although they have other keys, such as `case`. */
export function namesIn(settings: Settings): SettingName[] {
  const names = Object.keys(settings) as SettingName[];
  return names.filter((name) => name in SETTINGS && settings[name] !== undefined);
}

function rejectFirst(settings: Settings, refusalFor: Refusal, locate = AS_FLAG): void {
  for (const name of namesIn(settings)) {
    const refusal = refusalFor(name, settings[name]);
    if (refusal !== undefined) throw new UsageError(locate(name, refusal));
  }
}

/** Throws a `UsageError` for the first of these settings that would have no effect. */
export function rejectIneffective(tested: Tested, asked: Settings, locate = AS_FLAG): void {
  rejectFirst(asked, (name, value) => refusalOf(tested, name, value), locate);
}

/** Like {@link rejectIneffective}, for settings that a soak generates or that have no case. */
export function rejectUnsupported(target: RunTarget, settings: Settings): void {
  rejectFirst(settings, (name, value) => refusalByTarget(target, name, value));
}

/**
 * Throws a `UsageError` for a setting that this version of TiDB lacks.
 *
 * @param shown what the message calls the version
 */
export function rejectMissingFeatures(
  settings: Settings,
  version: string | undefined,
  shown = version,
): void {
  rejectFirst(settings, (name, value) => {
    const feature = missingFeature(version, name);
    if (feature === undefined || isNeutral(name, value)) return undefined;
    return `${shown} has no ${feature}: leave out this flag, or use ${firstReleaseWith(feature)} or later`;
  });
}

/** Throws a `UsageError` for a setting that only disposable servers may get. */
export function rejectHarmful(caseName: string, settings: Settings): void {
  rejectFirst(settings, (name, value) => refusalOfHarm(caseName, name, value));
}

export function refusalOf(tested: Tested, name: SettingName, value: unknown): string | undefined {
  const { case: caseName, target, application } = tested;
  const needsLedger = rowOf(name).needsLedgerOnServers && !target.isSimulated;
  if (needsLedger && !capabilitiesOf(caseName).verifiesTransfers && !isNeutral(name, value))
    return 'on real servers only the ledger has this option: leave it out';
  // Only the content of a servers file shows whether they are disposable.
  const isShared = !target.isDisposable && target.place.kind !== 'file';
  return (
    refusalByCase(caseName, name, application) ??
    refusalByTarget(target, name, value) ??
    (isShared ? refusalOfHarm(caseName, name, value) : undefined)
  );
}

export function refusalByCase(
  caseName: string,
  name: SettingName,
  application?: Deployment,
): string | undefined {
  const row = rowOf(name);
  if (row.group !== 'case') return undefined;
  if (application !== undefined)
    return row.application ? undefined : 'an application does not have this option';
  if (caseName !== ALL_CASES) {
    const isTaken = settingsOfCase(caseName).some((each) => each === name);
    return isTaken ? undefined : `the case ${caseName} does not have this option`;
  }
  if (!row.needsOneCase) return undefined;
  return `only the ledger has this option: use ${formatCommand('soak', ['ledger'])}`;
}

/** @param value absent for a setting of any value */
export function refusalByTarget(
  { place }: RunTarget,
  name: SettingName,
  value?: unknown,
): string | undefined {
  const { targets } = rowOf(name);
  if (targets === undefined || targets.kinds.includes(place.kind)) return undefined;
  return isNeutral(name, value) ? undefined : targets.refusal;
}

function refusalOfHarm(caseName: string, name: SettingName, value: unknown): string | undefined {
  if (!rowOf(name).needsDisposable || isNeutral(name, value)) return undefined;
  if (capabilitiesOf(caseName).searchesMemory) return undefined;
  return 'it may damage servers that Wavetank has not started: leave it out, or use --target=local';
}

/** Whether a setting is given, and asks for something. */
export function isAsked(name: SettingName, settings: Settings): boolean {
  return settings[name] !== undefined && !isNeutral(name, settings[name]);
}

/** Whether a value asks for nothing, as `--nemesis=none` does. */
function isNeutral(name: SettingName, value: unknown): boolean {
  return value !== undefined && [value].flat().every((each) => `${each}` === rowOf(name).neutral);
}

export function hasSetting(version: string | undefined, name: SettingName): boolean {
  return missingFeature(version, name) === undefined;
}

function missingFeature(version: string | undefined, name: SettingName) {
  const { variable = '', feature = variable } = rowOf(name);
  return dependsOnRelease(feature) && !hasFeature(version, feature) ? feature : undefined;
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
  const { group, isSized = false } = rowOf(name === 'plan' ? 'nemeses' : name);
  // Others may use an existing cluster, so it gets only the faults that were configured for it.
  if (group === 'faults') return target.faults === 'on request' || target.faults === 'none';
  if (group === 'nodes') return target.topology !== 'flags';
  return ofFile !== undefined && (group === 'evidence' || (isSized && !target.isSimulated));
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
