/**
 * Merges what the user has asked for, in the same way for a run, a soak and the library:
 *
 *     keys at the top of the file  <  the scenario's keys  <  its matrix values  <  flags
 *
 * `runner/settings/fates.ts` decides which of them are refused or left out.
 */

import { ALL_CASES, capabilitiesOf } from '../../cases/index.ts';
import { deploymentOf, type Given } from '../run/load-definitions.ts';
import { overridden, writtenKeys } from '../scenarios/combinations.ts';
import type { FileSettings, RunKeys, Scenario } from '../scenarios/scenario.ts';
import { DEFAULT_CASE } from '../settings/defaults.ts';
import {
  describesOtherTarget,
  isAsked,
  namesIn,
  refusalByCase,
  refusalOf,
  rejectIneffective,
  rejectMissingFeatures,
  type Tested,
  without,
} from '../settings/fates.ts';
import {
  SETTING_LIST,
  SETTINGS,
  type SettingName,
  type Settings,
  setAmong,
} from '../settings/settings.ts';
import { targetOf } from '../settings/target.ts';
import { exclusionsOf } from './exclusions.ts';
import { locate } from './locate.ts';

export interface KeySources {
  readonly file: FileSettings;
  /** The name of that file, for errors. */
  readonly fileName: string | false;
  /** The keys of its top that count. */
  readonly top: RunKeys;
  /** A scenario, and its keys with one value of each key of its matrix. */
  readonly scenario?: { readonly whole: Scenario; readonly keys: RunKeys };
  /** The command line, or the request of a program. */
  readonly given: RunKeys;
  readonly definition?: Given['definition'];
  /** The case if none is named; the ledger by default. */
  readonly defaultCase?: string;
  /** The keys at the top for which this command has no use. */
  readonly unused?: readonly SettingName[];
}

export interface MergedKeys extends RunKeys, Tested {
  readonly case: string;
  /** The settings without the defaults that an earlier `init` wrote into the file. */
  readonly chosen: Settings;
  /** The keys of the file that do not apply, as the file spells them. */
  readonly leftOut: readonly string[];
}

/** Throws a `UsageError` for a setting that would have no effect. */
export async function mergeKeys(all: KeySources): Promise<MergedKeys> {
  const sources = all.scenario?.whole.kept ? withoutTop(all) : all;
  const { file, top, scenario, given, definition, defaultCase = DEFAULT_CASE } = sources;
  const ofScenario = scenario?.keys ?? { settings: {} };
  const name = locate(given.case ?? ofScenario.case ?? top.case ?? defaultCase);
  const application = await deploymentOf(name, definition);
  const isOfFile = scenario !== undefined || file.case === undefined || locate(file.case) === name;
  const ofOtherCase = isOfFile ? [] : meantForFileCase(name, application !== undefined);
  const later = { ...ofScenario.settings, ...given.settings };
  const target = targetOf({ ...without(top.settings, ofOtherCase), ...later });
  const tested = { case: name, target, application };

  const ofOtherRows = forOtherCasesOfMatrix(sources, tested);
  const own = { ...ofScenario, settings: without(ofScenario.settings, ofOtherRows) };
  rejectIneffective(tested, { ...own.settings, ...given.settings });

  // A later key replaces one at the top, and a plan and a list of nemeses replace each other.
  const replaced = [
    ...namesIn(later),
    ...(own.plan || given.plan || later.nemeses ? ['plan', 'nemeses'] : []),
  ];
  const written = writtenKeys(file);
  const open = without(written.settings, replaced);
  if (isOfFile) rejectAtTop(sources, tested, open);
  const notForIt = [...ofOtherCase, ...(sources.unused ?? [])];
  const isDropped = (key: SettingName | 'plan'): boolean =>
    notForIt.includes(key) ||
    describesOtherTarget(target, key, file.settings.target) ||
    (key !== 'plan' && refusalOf(tested, key, top.settings[key]) !== undefined);
  const dropped = namesIn(top.settings).filter(isDropped);
  const plan = isDropped('plan') ? undefined : top.plan;

  const inherited = { settings: without(top.settings, dropped), ...(plan && { plan }) };
  const merged = overridden(overridden(inherited, own), { ...given, settings: {} });
  const excludedNemeses = exclusionsOf([inherited, own, given]);
  const settings = {
    ...merged.settings,
    ...given.settings,
    ...(excludedNemeses && { excludedNemeses }),
  };
  if (target.isSimulated)
    rejectMissingFeatures(settings, target.versionOf(settings.profile).profile);
  const lacksPlan = top.plan !== plan && !replaced.includes('plan');
  const unwanted = [...dropped.filter((key) => isAsked(key, open)), ...ofOtherRows];
  return {
    ...merged,
    ...tested,
    settings,
    chosen: setAmong(namesIn({ ...written.settings, ...later }), settings),
    leftOut: [...unwanted.map(keyOf), ...(lacksPlan ? ['plan'] : [])],
  };
}

/** A kept scenario is exactly the run that failed, whatever is added to the file later. */
function withoutTop(sources: KeySources): KeySources {
  const top = { settings: setAmong(['out', 'expectedFindings'], sources.file.settings) };
  return { ...sources, file: top, top };
}

function keyOf(name: SettingName): string {
  return SETTINGS[name].key.join('.');
}

/** The keys that would not suit this case, because the file is about another. */
function meantForFileCase(name: string, isApplication: boolean): readonly string[] {
  // The hour of node kills that suits the ledger would test little of an application.
  if (isApplication) {
    const others = SETTING_LIST.filter(([, { application }]) => application !== 'from any file');
    return [...others.map(([setting]) => setting), 'plan'];
  }
  // Nor would it leave the case `memory` much time on a real server.
  return capabilitiesOf(name).searchesMemory ? ['nemeses', 'preset', 'plan'] : [];
}

/** A value of the matrix is not among them, because it would label a run that it has not changed. */
function forOtherCasesOfMatrix({ scenario, given }: KeySources, tested: Tested): SettingName[] {
  const axes = scenario?.whole.matrix.map(({ setting }) => setting) ?? [];
  if (scenario === undefined || given.case !== undefined || !axes.includes('case')) return [];
  return namesIn(scenario.keys.settings).filter(
    (name) =>
      !axes.includes(name) && refusalByCase(tested.case, name, tested.application) !== undefined,
  );
}

/** A key at the top is refused like a flag if it can only have been written for this run. */
function rejectAtTop(sources: KeySources, tested: Tested, written: Settings): void {
  const { file, fileName, scenario } = sources;
  const hasOneCase = scenario === undefined && tested.case !== ALL_CASES;
  // Keys of real servers may wait at the top for a `--target`.
  const isNamedTarget = !tested.target.isSimulated && file.settings.target === tested.target.name;
  const meant = namesIn(written).filter((name) =>
    refusalByCase(tested.case, name, tested.application) ? hasOneCase : isNamedTarget,
  );
  const inFile = (name: SettingName, refusal: string): string =>
    `${fileName}: ${keyOf(name)}: ${refusal}`;
  rejectIneffective(tested, setAmong(meant, written), inFile);
}
