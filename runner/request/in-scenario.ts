/** Gives an error in the settings of a scenario its line in the configuration. */
import { UsageError } from '../../base/usage-error.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { SETTING_LIST, type Settings } from '../settings/settings.ts';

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
