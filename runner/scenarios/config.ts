/** Reads `harness.config.yaml`: the keys at its top, and its scenarios. */

import { count } from '../../base/counted.ts';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES, CASES } from '../../cases/index.ts';
import { BUGS } from '../../cluster/shared/bugs.ts';
import { ALL_NEMESES } from '../../nemesis/index.ts';
import { isCodeFile } from '../settings/case-name.ts';
import { refuseChaosMesh } from '../settings/chaos-mesh-file.ts';
import { type CheckedYaml, readCheckedYaml } from '../settings/checked-yaml.ts';
import { NONE } from '../settings/options.ts';
import { FILE_LIMITS, readText } from '../settings/read-text.ts';
import { printed } from '../settings/replay-command.ts';
import { defectName, timeProblemOf } from '../settings/seeded-defects.ts';
import { SETTING_LIST, SETTINGS, type SettingName, settingsFrom } from '../settings/settings.ts';
import { unknownName } from '../settings/suggest.ts';
import { parsePlan, type WrittenPlan } from '../settings/written-plan.ts';
import { statesDefaults } from '../store/read/configuration.ts';
import { besideFile, caseBeside, settingsBeside } from './config-paths.ts';
import { type BlockValue, CONFIG_SCHEMA, SCENARIO_KEYS, suggestKey } from './config-schema.ts';
import { mergeLists } from './merge-lists.ts';
import {
  type FileSettings,
  MAX_COMBINATIONS,
  type MatrixAxis,
  type RunKeys,
  type Scenario,
} from './scenario.ts';

/** The top of the file or a scenario, with a way to name the line of one of its keys. */
interface Block {
  /** The file beside which its paths begin. */
  readonly file: string;
  readonly value: BlockValue;
  locate(path: readonly PropertyKey[], message: string): string;
}

/** A failed run prints `expected-findings` with its key, which users append night after night. */
function readConfigYaml(file: string, text: string): CheckedYaml<BlockValue> {
  const [key] = SETTINGS.expectedFindings.key;
  return readCheckedYaml(file, text, CONFIG_SCHEMA, suggestKey, (all) => mergeLists(all, key));
}

/**
 * Throws a `UsageError` with one line `file:line:column path: …` for each problem.
 *
 * @param origin the file beside which its paths begin, if that is another
 */
export function parseConfig(file: string, text: string, origin = file): FileSettings {
  refuseChaosMesh(file, text);
  const top: Block = { file: origin, ...readConfigYaml(file, text) };
  const keys = runKeysOf(top);
  const scenarios = Object.keys(top.value.scenarios ?? {}).map((name) => scenarioOf(name, top));
  checkSize(scenarios, top);
  return {
    ...keys,
    ...(scenarios.length > 0 && { scenarios }),
    ...(statesDefaults(text) && { statesDefaults: true }),
  };
}

/** A message as `file:line:column key: message`; undefined if the file lacks that setting. */
export function atSetting(
  file: string,
  text: string,
  name: SettingName,
  message: string,
): string | undefined {
  if (parseConfig(file, text).settings[name] === undefined) return undefined;
  return readConfigYaml(file, text).locate(SETTINGS[name].key, message);
}

function runKeysOf(block: Block): RunKeys {
  const { file, value, locate } = block;
  for (const key of Object.keys(NAMED)) checkNames(key, value[key], (text) => locate([key], text));
  if (value.plan !== undefined && value.nemesis !== undefined)
    throw new UsageError(locate(['plan'], 'a plan replaces the nemeses: remove one of the two'));
  const settings = settingsFrom(({ key: [first, second] }) =>
    second === undefined ? value[first] : (value[first] as BlockValue | undefined)?.[second],
  );
  return {
    ...(value.case !== undefined && { case: caseBeside(file, value.case) }),
    settings: settingsBeside(file, settings),
    ...(value.plan !== undefined && { plan: () => planOf(block) }),
  };
}

function planOf({ file, value, locate }: Block): WrittenPlan {
  const { file: named, faults: steps = [] } = value.plan ?? {};
  if (named === undefined)
    return {
      file,
      steps,
      locate: (path, text) => locate(['plan', 'faults', ...path] as PropertyKey[], text),
    };
  const path = besideFile(file, named);
  return parsePlan(path, readText(locate(['plan'], '').slice(0, -2), path, FILE_LIMITS.plan));
}

function scenarioOf(name: string, top: Block): Scenario {
  const own: Block = {
    file: top.file,
    value: top.value.scenarios?.[name] ?? {},
    locate: (path, message) => top.locate(['scenarios', name, ...path], message),
  };
  const { kept } = own.value;
  if (kept !== undefined) return keptScenarioOf(name, own, kept);
  // Either key replaces the length at the top, so that `runs` is not cut short by a default time.
  const length = (own.value.for ?? own.value.runs) === undefined ? top.value : own.value;
  const withMatrix = own.value.matrix === undefined ? top : own;
  const keys = runKeysOf(own);
  const matrix = axesOf(withMatrix).filter(({ key, setting }) => {
    const isSet = (setting === 'case' ? keys.case : keys.settings[setting]) !== undefined;
    if (!isSet || withMatrix === top) return !isSet;
    throw new UsageError(own.locate(['matrix', key], 'the scenario sets it too: remove one'));
  });
  return {
    ...keys,
    name,
    matrix,
    runs: length.runs,
    forMs: length.for === undefined ? undefined : length.for / 1000,
    maxUnknown: own.value['max-unknown'] ?? top.value['max-unknown'],
    locate(message, setting) {
      const axis = matrix.find((one) => one.setting === setting);
      if (axis !== undefined) return withMatrix.locate(['matrix', axis.key], message);
      const isOwn = setting !== undefined && keys.settings[setting] !== undefined;
      return own.locate(isOwn ? SETTINGS[setting].key : [], message);
    },
  };
}

/** It is one exact run, so neither it nor the top of the file can multiply it. */
function keptScenarioOf(name: string, own: Block, kept: NonNullable<BlockValue['kept']>): Scenario {
  const keys = runKeysOf(own);
  const stray = Object.keys(SCENARIO_KEYS).find((key) => own.value[key] !== undefined);
  if (stray !== undefined)
    throw new UsageError(own.locate([stray], 'a kept scenario is one run: remove this key'));
  if (keys.settings.seed === undefined)
    throw new UsageError(own.locate(['kept'], 'a kept scenario is one run: add its seed'));
  const load = {
    ...settingsFrom(({ flag }) => kept.load?.[flag]),
    faults: kept.load?.faults,
  };
  return {
    ...keys,
    name,
    matrix: [],
    kept: { failure: kept.failure, traceVersion: kept['trace-version'], load },
    locate: (message, setting) =>
      own.locate(setting && setting in keys.settings ? SETTINGS[setting].key : [], message),
  };
}

function axesOf({ file, value, locate }: Block): MatrixAxis[] {
  return Object.entries(value.matrix ?? {}).map(([key, given]) => {
    const [setting = 'case'] = SETTING_LIST.find(([, one]) => one.key.join('.') === key) ?? [];
    const texts = new Set<string>();
    const values = given.map((one, index) => {
      const at = (message: string): string => locate(['matrix', key, index], message);
      checkNames(key, one, at);
      const text = setting === 'case' ? String(one) : printed(setting, one);
      if (texts.has(text)) throw new UsageError(at(`${text} is listed twice: remove one`));
      texts.add(text);
      return setting === 'case'
        ? { text, case: caseBeside(file, text), settings: {} }
        : { text, settings: settingsBeside(file, { [setting]: one }) };
    });
    return { key, setting, values };
  });
}

/** It multiplies the lengths of the lists, so it refuses a matrix without expanding it. */
function checkSize(scenarios: readonly Scenario[], { value, locate }: Block): void {
  const stray = Object.keys(SCENARIO_KEYS).find((key) => value[key] !== undefined);
  if (scenarios.length === 0 && stray !== undefined) {
    const flag = ['for', 'max-unknown'].includes(stray) ? `, or give --${stray} instead` : '';
    throw new UsageError(locate([stray], `it applies to scenarios: add "scenarios:"${flag}`));
  }
  let total = 0;
  for (const scenario of scenarios) {
    total += scenario.matrix.reduce((product, { values }) => product * values.length, 1);
    if (total <= MAX_COMBINATIONS) continue;
    const limit = `the limit is ${MAX_COMBINATIONS}: remove some values or scenarios`;
    throw new UsageError(
      scenario.locate(`with it the file has ${count(total)} combinations, and ${limit}`),
    );
  }
}

const NEMESIS_NAMES = ALL_NEMESES.map(({ name }) => name);

/** The keys whose values are names that the schema does not know. */
const NAMED: Readonly<Record<string, readonly [kind: string, known: readonly string[]]>> = {
  case: ['case', [...Object.keys(CASES), ALL_CASES]],
  nemesis: ['nemesis', [...NEMESIS_NAMES, NONE]],
  'exclude-nemesis': ['nemesis', NEMESIS_NAMES],
  bugs: ['defect', [...Object.keys(BUGS), NONE]],
};

function checkNames(key: string, value: unknown, locate: (message: string) => string): void {
  const [kind, known] = NAMED[key] ?? [];
  if (kind === undefined || known === undefined) return;
  for (const name of [value ?? []].flat().map(String)) {
    const problem = key === 'bugs' ? timeProblemOf(name) : undefined;
    if (problem !== undefined) throw new UsageError(locate(problem));
    if (isCodeFile(name) || known.includes(key === 'bugs' ? defectName(name) : name)) continue;
    throw new UsageError(locate(unknownName(kind, name, known).message));
  }
}
