import { readConfig } from '../runner/request/resolve.ts';

/**
 * The names of the scenarios that `shrink --keep` has added to a configuration.
 *
 * @param config its path; `harness.config.yaml` by default
 */
export async function keptScenarios(config?: string): Promise<string[]> {
  const { scenarios = [] } = await readConfig(config);
  return scenarios.filter(({ kept }) => kept !== undefined).map(({ name }) => name);
}
