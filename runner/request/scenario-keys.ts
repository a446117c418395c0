/** The settings of a scenario as those of a file without scenarios, and the lines of its errors. */
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES } from '../../cases/index.ts';
import { deploymentOf } from '../run/load-definitions.ts';
import { overridden, writtenKeys } from '../scenarios/combinations.ts';
import type { FileSettings, RunKeys, Scenario } from '../scenarios/scenario.ts';
import { DEFAULT_CASE } from '../settings/defaults.ts';
import {
  CASE_SETTINGS,
  rejectForeignSettings,
  settingsFor,
  settingsOfCase,
  takesFaultsOf,
  without,
} from '../settings/options.ts';
import { SETTING_LIST, type Settings } from '../settings/settings.ts';
import { targetOf } from '../settings/target.ts';
import { locate } from './locate.ts';

/**
 * The keys of a combination over those at the top of the file. A key at the top applies only if the
 * case and the target have it.
 *
 * @param given the command line
 */
export async function keysOfCombination(
  scenario: Scenario,
  combination: RunKeys,
  file: FileSettings,
  given: RunKeys,
): Promise<RunKeys & { readonly case: string }> {
  const top = writtenKeys(file);
  const name = locate(given.case ?? combination.case ?? top.case ?? DEFAULT_CASE);
  const foreign = await foreignTo(name);
  const hasOneCase = given.case === undefined && scenario.matrix.every(({ key }) => key !== 'case');
  if (hasOneCase && name !== ALL_CASES) rejectForeignSettings(name, combination.settings);
  const target = targetOf({ ...top.settings, ...combination.settings, ...given.settings });
  const inherited = {
    settings: without(settingsFor(target, top.settings), foreign),
    ...(top.plan && takesFaultsOf(target, top.settings) && { plan: top.plan }),
  };
  const own = hasOneCase ? combination.settings : without(combination.settings, foreign);
  return { ...overridden(inherited, { ...combination, settings: own }), case: name };
}

async function foreignTo(name: string): Promise<readonly string[]> {
  if (name === ALL_CASES) return ['rows', 'ledgerAgeUs'];
  const takes = (await deploymentOf(name)) ? ['concurrency'] : settingsOfCase(name);
  return CASE_SETTINGS.filter((setting) => !takes.includes(setting));
}

/**
 * Settings are validated after flags and file are merged, so an error begins with a flag. This
 * gives it the line of the scenario instead.
 *
 * @param flagged the settings of the command line
 */
export async function inScenario<T>(
  scenario: Scenario,
  flagged: Settings,
  resolve: () => Promise<T>,
): Promise<T> {
  try {
    return await resolve();
  } catch (error) {
    if (!(error instanceof UsageError) || /^\S.*?:\d+:\d+ /.test(error.message)) throw error;
    const [, flag, problem = ''] = /^--([\w-]+)(?:=\S*)?: (.*)$/s.exec(error.message) ?? [];
    const [name] = SETTING_LIST.find(([, setting]) => setting.flag === flag) ?? [];
    const isOwn =
      name !== undefined &&
      flagged[name] === undefined &&
      (name in scenario.settings || scenario.matrix.some(({ setting }) => setting === name));
    throw new UsageError(isOwn ? scenario.locate(problem, name) : scenario.locate(error.message));
  }
}
