/** The advice for a required situation that did not arise: only what the run lacks, and can take. */

import { parseMemoryMix } from '../../cases/index.ts';
import {
  type Provocation,
  SITUATIONS,
  type SituationDeclaration,
  type SituationName,
} from '../../rules/situations.ts';
import { DEFAULT_CASE } from './defaults.ts';
import { refusalByCase, refusalByTarget } from './fates.ts';
import { SETTING_LIST, type SettingName, type Settings } from './settings.ts';
import { SIMULATION } from './simulated-target.ts';
import { targetOf } from './target.ts';

/** A run, or the seeds of a soak, with the settings that they are known to have. */
export interface AdvisedRun {
  readonly case: string;
  readonly settings: Settings;
}

/** Every version of TiDB has these values unless a setting changes them. */
const TIDB_DEFAULTS: Settings = { tmpStorage: 'on', oomAction: 'cancel' };

/** The changes that make a situation arise. It is empty if the run has them all. */
export function provocationFor(situation: SituationName, run: AdvisedRun): Provocation {
  const { provoke = {} }: SituationDeclaration = SITUATIONS[situation];
  const { case: neededCase, ...flags } = provoke;
  const wanted = Object.entries(flags).map(([flag, text]) => parseWanted(flag, String(text)));
  const needsLedger = wanted.some(({ name }) => refusalByCase(run.case, name) !== undefined);
  const otherCase = neededCase ?? (needsLedger ? DEFAULT_CASE : run.case);
  const target = targetOf(run.settings);
  const needsSimulation = wanted.some(({ name }) => refusalByTarget(target, name) !== undefined);
  const settings = { ...TIDB_DEFAULTS, ...run.settings, target: target.name };
  const lacking = wanted.filter((one) => !has(settings, one));
  return {
    ...(otherCase !== run.case && { case: otherCase }),
    ...(needsSimulation && { target: SIMULATION.name }),
    ...Object.fromEntries(lacking.map((one) => [one.flag, textWithOwn(one, settings)])),
  };
}

interface Wanted {
  readonly name: SettingName;
  readonly flag: string;
  readonly text: string;
  readonly value: unknown;
}

function parseWanted(flag: string, text: string): Wanted {
  const [name, setting] = SETTING_LIST.find(([, one]) => one.flag === flag) ?? [];
  if (name === undefined) throw new Error(`a situation names the unknown setting ${flag}`);
  return { name, flag, text, value: setting?.scalar.parse(text) };
}

/** A longer time or a further store provokes as much, and so does a longer list. */
function has(settings: Settings, { name, text, value }: Wanted): boolean {
  const own: unknown = settings[name];
  if (name === 'nemeses') return settings.nemeses?.includes(text) === true;
  if (name === 'memoryMix') return hasReaders(settings, text);
  if (name === 'tmpStorageQuotaBytes') return Number(own) <= Number(value);
  return typeof value === 'number' ? Number(own) >= value : own === value;
}

function hasReaders({ memoryMix }: Settings, text: string): boolean {
  const weights: Readonly<Record<string, number | undefined>> = { ...memoryMix };
  return Object.entries(parseMemoryMix(text) ?? {}).every(
    ([reader, weight]) => !weight || Boolean(weights[reader]),
  );
}

/** The flag `--nemesis` replaces the whole list, so the advice repeats the run's own nemeses. */
function textWithOwn({ name, text }: Wanted, { nemeses = [] }: Settings): string {
  if (name !== 'nemeses') return text;
  return [...nemeses.filter((nemesis) => nemesis !== 'none'), text].join();
}
