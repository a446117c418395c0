/** Which scenarios a command runs, and the settings of each of their combinations. */
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { DEFAULT_CASE, DEFAULTS } from '../settings/defaults.ts';
import { type Settings, splitList } from '../settings/settings.ts';
import { oneNamed } from '../settings/suggest.ts';
import type { FileSettings, RunKeys, Scenario } from './scenario.ts';

/** A scenario with one value of each key of its matrix. */
export interface Combination extends RunKeys {
  /** Those values, by their keys. */
  readonly values: Readonly<Record<string, string>>;
}

/** @param names the value of `--scenario`; undefined for all of them */
export function selectScenarios({ scenarios = [] }: FileSettings, names?: string): Scenario[] {
  if (names === undefined) return [...scenarios];
  if (scenarios.length === 0) {
    const remedy = `add "scenarios:" to harness.config.yaml, or write one with ${formatCommand('init')}`;
    throw new UsageError(`--scenario: the configuration has no scenarios: ${remedy}`);
  }
  const known = scenarios.map(({ name }) => name);
  const wanted = splitList(names).map((name) => oneNamed('scenario', name, known));
  return scenarios.filter(({ name }) => wanted.includes(name));
}

/** @param given the command line, whose values replace those of a key of the matrix */
export function combinationsOf(scenario: Scenario, given: RunKeys): Combination[] {
  const open = scenario.matrix.filter(
    ({ setting }) => (setting === 'case' ? given.case : given.settings[setting]) === undefined,
  );
  return open.reduce<Combination[]>(
    (earlier, { key, values }) =>
      earlier.flatMap((one) =>
        values.map((value) => ({
          ...overridden(one, value),
          values: { ...one.values, [key]: value.text },
        })),
      ),
    [{ ...overridden({ settings: {} }, scenario), values: {} }],
  );
}

/**
 * The keys of `later` replace those of `earlier`. Expected findings add up, and a plan and a list
 * of nemeses replace each other.
 */
export function overridden(earlier: RunKeys, later: RunKeys): RunKeys {
  const { nemeses, ...others } = earlier.settings;
  const expected = [earlier, later].flatMap(({ settings }) => settings.expectedFindings ?? []);
  const name = later.case ?? earlier.case;
  const plan = later.plan ?? (later.settings.nemeses === undefined ? earlier.plan : undefined);
  return {
    ...(name !== undefined && { case: name }),
    settings: {
      ...others,
      ...(nemeses !== undefined && later.plan === undefined && { nemeses }),
      ...later.settings,
      ...(expected.length > 0 && { expectedFindings: [...new Set(expected)] }),
    },
    ...(plan && { plan }),
  };
}

/** The top of a file without the defaults that an earlier `init` wrote, which no user chose. */
export function writtenKeys({ case: name, settings, plan, statesDefaults }: FileSettings): RunKeys {
  const defaults: Readonly<Record<string, unknown>> = statesDefaults ? DEFAULTS : {};
  const chosen = Object.entries(settings).filter(
    ([key, value]) => JSON.stringify(value) !== JSON.stringify(defaults[key]),
  );
  const isCaseChosen = name !== undefined && !(statesDefaults && name === DEFAULT_CASE);
  return {
    ...(isCaseChosen && { case: name }),
    settings: Object.fromEntries(chosen) as Settings,
    ...(plan && { plan }),
  };
}
