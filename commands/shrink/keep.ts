/** `shrink --keep`: the shrunk run or finding becomes a scenario of the user's configuration. */

import { dirname, join, relative, resolve as resolvePath, sep } from 'node:path';
import { Document, isMap, isSeq, parse } from 'yaml';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES } from '../../cases/index.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { checkOf } from '../../rules/catalogue/index.ts';
import { resolve } from '../../runner/request/resolve.ts';
import { failureName } from '../../runner/run/failed-check.ts';
import { withScenarios } from '../../runner/scenarios/add-scenarios.ts';
import { parseConfig } from '../../runner/scenarios/config.ts';
import { writeKeptFinding } from '../../runner/scenarios/kept-finding.ts';
import { loadOf, writtenLoad } from '../../runner/scenarios/kept-load.ts';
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
  /** Undefined if the file does not exist yet. */
  readonly saved: Uint8Array | undefined;
  readonly before: FileSettings;
}

/** @param file the configuration */
export async function keepRun(report: ShrinkReport, file: string): Promise<KeptScenario> {
  const { options } = await resolve(undefined, { config: report.config, plan: report.plan });
  const needed = await neededSituations(options, report.check);
  const load = writtenLoad(loadOf(options));
  const scenario = {
    kept: { failure: report.check, 'trace-version': TRACE_VERSION, load },
    ...keysOf(options, dirname(file)),
    ...(needed.length > 0 && { require: needed }),
  };
  return addScenario(file, freeName(failureName(report), file), scenario);
}

/** @param where the servers on which the finding was reduced */
export function keepFinding(
  finding: ContractFinding & { readonly scenario: Scenario },
  where: ServerOptions,
  file: string,
): KeptScenario {
  const folder = dirname(file);
  const name = freeName(finding.name, file);
  const script = findingFileOf(name, file);
  const target = targetOf(where);
  const settings = MEMORY_SETTINGS.flatMap((setting) => {
    const value = where.memory?.[setting];
    if (value === undefined || refusalByCase('memory', setting, undefined)) return [];
    return [[SETTINGS[setting].key[1], printed(setting, value)]];
  });
  const scenario = {
    kept: { failure: checkOf(finding.rule) },
    case: 'memory',
    // A script may change the settings of its server, so it runs only on one that Wavetank starts.
    target: target.isDisposable ? absoluteName(target, (path) => from(folder, path)) : 'local',
    seed: 1,
    'run-time': FINDING_RUN_TIME,
    nemesis: 'none',
    memory: { ...Object.fromEntries(settings), scripts: from(folder, script) },
  };
  // A configuration that has no place for the scenario must not leave a script behind.
  withScenario(readConfiguration(file), name, scenario);
  saveNewFile(script, writeKeptFinding(finding));
  return { ...addScenario(file, name, scenario), script };
}

/** Begins again if the user has saved the file meanwhile. */
function addScenario(file: string, name: string, scenario: object): KeptScenario {
  for (;;) {
    const configuration = readConfiguration(file);
    const { edited, ...kept } = withScenario(configuration, name, scenario);
    if (saveEditedFile(file, configuration.saved, edited)) return kept;
  }
}

function readConfiguration(file: string): Configuration {
  if (!isThere(file)) return { file, saved: undefined, before: { settings: {} } };
  const saved = readBytes('--keep', file, FILE_LIMITS.settings);
  return { file, saved, before: settingsIn(file, saved) };
}

function settingsIn(file: string, bytes: Uint8Array): FileSettings {
  return parseConfig(file, normalized(decodeAtMost('--keep', file, bytes, FILE_LIMITS.settings)));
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
  const edited = withScenarios(
    file,
    saved ?? new Uint8Array(),
    toYaml({ [name]: scenario, ...usual }),
  );
  assertReadable(file, edited, name);
  return { file, name, edited, ...(usual && { usual: USUAL }) };
}

function findingFileOf(name: string, file: string): string {
  return join(dirname(file), FINDINGS_FOLDER, name + FINDING_SUFFIX);
}

function freeName(failure: string, file: string): string {
  const stem = failure
    .replaceAll(/[^\p{L}\d._-]+/gu, '-')
    .slice(0, NAME_LENGTH)
    .replace(/-$/, '');
  const taken = new Set(readConfiguration(file).before.scenarios?.map(({ name }) => name));
  const isTaken = (name: string): boolean => taken.has(name) || isThere(findingFileOf(name, file));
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
  const { scenarios } = settingsIn(file, edited);
  if (scenarios?.some((one) => one.name === name && one.kept)) return;
  throw new UsageError(`--keep: found no place for a scenario in ${file}: add "scenarios:" to it`);
}
