/** `shrink --keep`: the shrunk run or finding becomes a scenario of the user's configuration. */

import { dirname, join, relative, resolve as resolvePath, sep } from 'node:path';
import { Document, isMap, isSeq, parse } from 'yaml';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES } from '../../cases/index.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { checkOf } from '../../rules/catalogue/index.ts';
import { configFileOf, DEFAULT_CONFIG } from '../../runner/request/config-file.ts';
import { resolve } from '../../runner/request/resolve.ts';
import { failureName } from '../../runner/run/failed-check.ts';
import { withScenarios } from '../../runner/scenarios/add-scenarios.ts';
import { parseConfig } from '../../runner/scenarios/config.ts';
import { writeKeptFinding } from '../../runner/scenarios/kept-finding.ts';
import type { FileSettings } from '../../runner/scenarios/scenario.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import { refusalByCase } from '../../runner/settings/fates.ts';
import type { RunOptions, ServerOptions } from '../../runner/settings/options.ts';
import { withSources } from '../../runner/settings/project-path.ts';
import { FINDING_SUFFIX } from '../../runner/settings/read-scripts.ts';
import {
  decodeAtMost,
  FILE_LIMITS,
  isThere,
  normalized,
  readBytes,
  readText,
} from '../../runner/settings/read-text.ts';
import { printed } from '../../runner/settings/replay-command.ts';
import { MEMORY_SETTINGS } from '../../runner/settings/setting-groups.ts';
import { SETTINGS } from '../../runner/settings/settings.ts';
import { absoluteName, targetOf } from '../../runner/settings/target.ts';
import { writeConfig, writePlan } from '../../runner/settings/write-yaml.ts';
import { neededSituations } from '../../runner/shrink/needed-situations.ts';
import { USUAL_SEEDS } from '../../runner/soak/folder/soak-seeds.ts';
import { saveEditedFile, saveNewFile } from '../../runner/store/claim/edit-file.ts';
import { TRACE_VERSION } from '../../runner/store/version.ts';

export interface KeptScenario {
  readonly file: string;
  readonly name: string;
  /** The scenario that was added too, for what `soak` ran while the file had none. */
  readonly usual?: string;
  /** The file that was written for a finding. */
  readonly script?: string;
}

const USUAL = 'all-seeds';
/** A scenario's name may have 40 characters, and needs room for a number. */
const NAME_LENGTH = 36;

/** The folder of the kept findings, beside the configuration. */
const FINDINGS_FOLDER = 'kept';

/** The run of a kept finding ends as soon as its repetitions have decided it. */
const FINDING_RUN_TIME = '30m';

interface Configuration {
  readonly file: string;
  readonly saved: Uint8Array;
  readonly before: FileSettings;
}

/** @param config the value of `--config` */
export async function keepRun(
  report: ShrinkReport,
  config?: string | false,
): Promise<KeptScenario> {
  const configuration = readConfiguration(config);
  const { options } = await resolve(undefined, { config: report.config, plan: report.plan });
  const name = freeName(failureName(report), configuration);
  const { edited, ...kept } = withScenario(configuration, name, {
    kept: { failure: report.check, 'trace-version': TRACE_VERSION },
    ...keysOf(options, dirname(configuration.file)),
    require: await neededSituations(options, report.check),
  });
  saveEditedFile(kept.file, edited);
  return kept;
}

/** @param where the servers on which the finding was reduced */
export function keepFinding(
  finding: ContractFinding & { readonly scenario: Scenario },
  where: ServerOptions,
  config?: string | false,
): KeptScenario {
  const configuration = readConfiguration(config);
  const folder = dirname(configuration.file);
  const name = freeName(finding.name, configuration);
  const script = findingFileOf(name, configuration);
  const target = targetOf(where);
  const settings = MEMORY_SETTINGS.flatMap((setting) => {
    const value = where.memory?.[setting];
    if (value === undefined || refusalByCase('memory', setting, undefined)) return [];
    return [[SETTINGS[setting].key[1], printed(setting, value)]];
  });
  const { edited, ...kept } = withScenario(configuration, name, {
    kept: { failure: checkOf(finding.rule) },
    case: 'memory',
    // A script may change the settings of its server, so it runs only on one that Wavetank starts.
    target: target.isDisposable ? absoluteName(target, (path) => from(folder, path)) : 'local',
    seed: 1,
    'run-time': FINDING_RUN_TIME,
    nemesis: 'none',
    memory: { ...Object.fromEntries(settings), scripts: from(folder, script) },
  });
  saveNewFile(script, writeKeptFinding(finding));
  saveEditedFile(kept.file, edited);
  return { ...kept, script };
}

function readConfiguration(config: string | false | undefined): Configuration {
  const file = configFileOf(config) || DEFAULT_CONFIG;
  if (!isThere(file)) return { file, saved: new Uint8Array(), before: { settings: {} } };
  const before = parseConfig(file, readText('--config', file));
  return { file, saved: readBytes('--config', file, FILE_LIMITS.settings), before };
}

function withScenario(
  { file, saved, before }: Configuration,
  name: string,
  scenario: object,
): KeptScenario & { readonly edited: Uint8Array } {
  // A file with scenarios runs only those, so a night would lose all its other seeds.
  const usual = before.scenarios === undefined && {
    [USUAL]: { ...(before.case === undefined && { case: ALL_CASES }), runs: USUAL_SEEDS },
  };
  const edited = withScenarios(file, saved, toYaml({ [name]: scenario, ...usual }));
  assertReadable(file, edited, name);
  return { file, name, edited, ...(usual && { usual: USUAL }) };
}

function findingFileOf(name: string, { file }: Configuration): string {
  return join(dirname(file), FINDINGS_FOLDER, name + FINDING_SUFFIX);
}

function freeName(failure: string, configuration: Configuration): string {
  const stem = failure
    .replaceAll(/[^\p{L}\d._-]+/gu, '-')
    .slice(0, NAME_LENGTH)
    .replace(/-$/, '');
  const taken = new Set(configuration.before.scenarios?.map(({ name }) => name));
  const isTaken = (name: string): boolean =>
    taken.has(name) || isThere(findingFileOf(name, configuration));
  let name = stem;
  for (let number = 2; isTaken(name); number++) name = `${stem}-${number}`;
  return name;
}

/** A path as the configuration in that folder must write it. */
function from(folder: string, path: string): string {
  return `./${relative(folder, resolvePath(path)).replaceAll(sep, '/')}`;
}

/** The whole run, without a file of the results folder, which is pruned. */
function keysOf(run: RunOptions, folder: string): object {
  const fromFolder = (path: string): string => from(folder, path);
  const { expectedFindings: _, required: __, ...options } = withSources(run, fromFolder);
  const scripts = options.caseOverrides.scripts?.map((one) =>
    one === 'none' ? one : fromFolder(one),
  );
  const caseOverrides = { ...options.caseOverrides, ...(scripts && { scripts }) };
  const read = (text: string) => parse(text, { intAsBigInt: true });
  const { nemesis: ___, ...keys } = read(writeConfig({ ...options, caseOverrides }));
  const faults = options.plan?.faults ?? [];
  return {
    ...keys,
    'run-time': formatDuration(options.runTimeUs),
    ...(faults.length > 0 ? { plan: read(writePlan({ faults })).faults } : { nemesis: 'none' }),
  };
}

/** Each section and each fault takes one line, as in the file that `init` writes. */
function toYaml(scenarios: object): string {
  const document = new Document(scenarios, { aliasDuplicateObjects: false });
  for (const name of Object.keys(scenarios)) {
    const scenario = document.get(name);
    for (const { value } of isMap(scenario) ? scenario.items : []) {
      const steps = isSeq(value) ? value.items.filter(isMap) : [];
      for (const node of steps.length > 0 ? steps : [value])
        if (isMap(node) || isSeq(node)) node.flow = true;
    }
  }
  return document.toString({ lineWidth: 0, flowCollectionPadding: true });
}

/** The user's file is changed only if the result is a configuration with the new scenario. */
function assertReadable(file: string, edited: Uint8Array, name: string): void {
  const text = decodeAtMost('--keep', file, edited, FILE_LIMITS.settings);
  const { scenarios } = parseConfig(file, normalized(text));
  if (scenarios?.some((one) => one.name === name && one.kept)) return;
  throw new UsageError(`--keep: found no place for a scenario in ${file}: add "scenarios:" to it`);
}
