/** The set-up of a result, as a comparison lists it. */

import { createHash } from 'node:crypto';
import { isSpan, type PlanStep } from '../../nemesis/plan/nemesis-span.ts';
import type { SetupEntry } from '../../reports/comparison/compare-setups.ts';
import type { ReportedSetting, Versions } from '../../reports/model/run-report.ts';
import { CASE_SETTINGS } from '../settings/setting-groups.ts';
import { SETTINGS, type SettingName } from '../settings/settings.ts';

const flagsOf = (names: readonly SettingName[]): string[] =>
  names.map((name) => SETTINGS[name].flag);

/** These decide what the clients do. All others configure the system that is being compared. */
const LOAD = new Set(['case', ...flagsOf([...CASE_SETTINGS, 'preset', 'scaleDenominator'])]);

/** The probe's queries are few, but they are meant to exceed their quota. */
const PROBE = new Set(flagsOf(['quotaProbe', 'serverLimitProbe']));

/** The version and the seed have their own entries, and the paths are those of one machine. */
const NOT_LISTED = new Set(flagsOf(['profile', 'seed', 'out', 'passwordFile', 'logFiles']));

export function entriesOfSettings(settings: readonly ReportedSetting[]): SetupEntry[] {
  return settings
    .filter(({ name }) => !NOT_LISTED.has(name))
    .map(({ name, value }) => {
      if (PROBE.has(name)) return { name, value, role: 'probe' };
      return LOAD.has(name) ? { name, value, role: 'load' } : { name, value };
    });
}

const FAULTS_NAMED = 2;

/** `kill pd-leader, pause tikv-0, … (digest 1a2b3c4d)`. The digest covers times and parameters. */
export function describeFaultPlan(faults: readonly PlanStep[]): string {
  const nameOf = (step: PlanStep): string =>
    isSpan(step) ? step.nemesis : `${step.fault} ${step.target}`.trim();
  const named = [...new Set(faults.map(nameOf))];
  const shown = named.length > FAULTS_NAMED ? [...named.slice(0, FAULTS_NAMED), '…'] : named;
  const digest = createHash('sha256').update(JSON.stringify(faults, sortKeys)).digest('hex');
  return faults.length === 0 ? 'empty' : `${shown.join(', ')} (digest ${digest.slice(0, 8)})`;
}

function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([x], [y]) => (x < y ? -1 : 1)));
}

/** @param version of the database */
export function entriesOfVersions(version: string, versions: Versions): SetupEntry[] {
  const { wavetank, commit, machine } = versions;
  return [
    { name: 'version', value: version },
    { name: 'commit', value: commit ?? '' },
    { name: 'Wavetank', value: wavetank },
    ...(machine === undefined
      ? []
      : [{ name: 'machine', value: machine, role: 'machine' } as const]),
  ];
}
