/** `shrink --keep`: the shrunk run becomes a scenario of the user's configuration. */

import { dirname, relative, resolve as resolvePath, sep } from 'node:path';
import { Document, isMap, isSeq, parse } from 'yaml';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES } from '../../cases/index.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { configFileOf, DEFAULT_CONFIG } from '../../runner/request/config-file.ts';
import { resolve } from '../../runner/request/resolve.ts';
import { failureName } from '../../runner/run/failed-check.ts';
import { withScenarios } from '../../runner/scenarios/add-scenarios.ts';
import { parseConfig } from '../../runner/scenarios/config.ts';
import type { FileSettings } from '../../runner/scenarios/scenario.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { withSources } from '../../runner/settings/project-path.ts';
import {
  decodeAtMost,
  FILE_LIMITS,
  isThere,
  normalized,
  readBytes,
  readText,
} from '../../runner/settings/read-text.ts';
import { writeConfig, writePlan } from '../../runner/settings/write-yaml.ts';
import { neededSituations } from '../../runner/shrink/needed-situations.ts';
import { USUAL_SEEDS } from '../../runner/soak/folder/soak-seeds.ts';
import { saveEditedFile } from '../../runner/store/claim/edit-file.ts';
import { TRACE_VERSION } from '../../runner/store/version.ts';

export interface KeptScenario {
  readonly file: string;
  readonly name: string;
  /** The scenario that was added too, for what `soak` ran while the file had none. */
  readonly usual?: string;
}

const USUAL = 'all-seeds';
/** A scenario's name may have 40 characters, and needs room for a number. */
const NAME_LENGTH = 36;

/** @param config the value of `--config` */
export async function keep(report: ShrinkReport, config?: string | false): Promise<KeptScenario> {
  const file = configFileOf(config) || DEFAULT_CONFIG;
  const exists = isThere(file);
  const before = exists ? parseConfig(file, readText('--config', file)) : { settings: {} };
  const { options } = await resolve(undefined, { config: report.config, plan: report.plan });
  const name = freeName(failureName(report), before);
  const scenario = {
    kept: { failure: report.check, 'trace-version': TRACE_VERSION },
    ...keysOf(options, dirname(file)),
    require: await neededSituations(options, report.check),
  };
  // A file with scenarios runs only those, so a night would lose all its other seeds.
  const usual = before.scenarios === undefined && {
    [USUAL]: { ...(before.case === undefined && { case: ALL_CASES }), runs: USUAL_SEEDS },
  };
  const saved = exists ? readBytes('--config', file, FILE_LIMITS.settings) : new Uint8Array();
  const edited = withScenarios(file, saved, toYaml({ [name]: scenario, ...usual }));
  assertReadable(file, edited, name);
  saveEditedFile(file, edited);
  return { file, name, ...(usual && { usual: USUAL }) };
}

function freeName(failure: string, { scenarios = [] }: FileSettings): string {
  const stem = failure.replaceAll(/[^\p{L}\d._-]+/gu, '-').slice(0, NAME_LENGTH);
  const taken = new Set(scenarios.map(({ name }) => name));
  let name = stem;
  for (let number = 2; taken.has(name); number++) name = `${stem}-${number}`;
  return name;
}

/** The whole run, without a file of the results folder, which is pruned. */
function keysOf(run: RunOptions, folder: string): object {
  const fromFolder = (path: string): string =>
    `./${relative(folder, resolvePath(path)).replaceAll(sep, '/')}`;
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
