import * as z from 'zod';
import { UsageError } from '../../base/usage-error.ts';
import { CASES } from '../../cases/index.ts';
import { BUGS } from '../../cluster/shared/bugs.ts';
import { ALL_NEMESES } from '../../nemesis/index.ts';
import { isCodeFile } from './case-name.ts';
import { refuseChaosMesh } from './chaos-mesh-file.ts';
import { type CheckedYaml, readCheckedYaml, scalarSchema } from './checked-yaml.ts';
import { mergeLists } from './merge-lists.ts';
import { NONE } from './options.ts';
import { someText } from './scalar.ts';
import { defectName, timeProblemOf } from './seeded-defects.ts';
import {
  expandList,
  SETTING_LIST,
  SETTINGS,
  type Setting,
  type SettingName,
  type Settings,
  settingsFrom,
  splitList,
} from './settings.ts';
import { nearMatches, SYNONYMS, unknownName } from './suggest.ts';

export interface FileSettings {
  readonly case?: string;
  readonly settings: Settings;
}

type Block = Record<string, z.ZodType>;
type FileValue = Readonly<Record<string, unknown>> & { readonly case?: unknown };

const SCHEMA = z.strictObject(blockOfFile());

/** The top level: `case`, the settings without a section, and one block for each section. */
function blockOfFile(): Block {
  const sections = new Map<string, Block>();
  const top: Block = { case: scalarSchema(someText('the name of a case')).optional() };
  for (const [, setting] of SETTING_LIST) {
    const [first, second] = setting.key;
    if (second === undefined) top[first] = valueSchema(setting).optional();
    else sections.set(first, { ...sections.get(first), [second]: valueSchema(setting).optional() });
  }
  // A section whose keys are all commented out is null.
  for (const [name, block] of sections)
    top[name] = z.preprocess((given) => given ?? {}, z.strictObject(block)).optional();
  return top;
}

function valueSchema(setting: Setting<unknown>): z.ZodType {
  const value = scalarSchema(setting.scalar);
  if (!setting.many) return value;
  const listed = (given: unknown): unknown => {
    const items = typeof given === 'string' ? splitList(given) : given;
    return Array.isArray(items) ? expandList(setting.scalar, items) : items;
  };
  const item = setting === SETTINGS.expectedFindings ? z.preprocess(asSignature, value) : value;
  return z.preprocess(listed, z.array(item));
}

/** Without quotes, YAML reads `- hang: sortexec.SortExec.Close` as a map with one key. */
function asSignature(given: unknown): unknown {
  const [pair, another] = typeof given === 'object' ? Object.entries(given ?? {}) : [];
  return pair && !another && typeof pair[1] !== 'object' ? pair.join(': ') : given;
}

/** A failed run prints `expected-findings` with its key, which users append night after night. */
function readConfigYaml(file: string, text: string): CheckedYaml<FileValue> {
  const [key] = SETTINGS.expectedFindings.key;
  return readCheckedYaml(file, text, SCHEMA, suggestKey, (document) => mergeLists(document, key));
}

/** Throws a `UsageError` with one line `file:line:column path: …` for each problem. */
export function parseConfig(file: string, text: string): FileSettings {
  refuseChaosMesh(file, text);
  const read = readConfigYaml(file, text);
  checkNames(read);
  const { value } = read;
  const settings = settingsFrom(({ key: [first, second] }) =>
    second === undefined ? value[first] : (value[first] as FileValue | undefined)?.[second],
  );
  const { case: name } = value;
  return { ...(typeof name === 'string' ? { case: name } : {}), settings };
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

/** The flags of `run` and `soak` that concern one call, and so have no key. */
const ONLY_FLAGS = [
  'check-determinism',
  'config',
  'folder',
  'for',
  'jobs',
  'json',
  'keep-passing',
  'max-unknown',
  'night',
  'plan',
  'queue',
  'quiet',
  'resume',
  'seeds',
  'shard',
  'stop-at',
  'timeout',
  'until-failure',
  'verbose',
  'yes',
];

/** Suggests a key, such as `cluster.tikv`, for a flag name, a key without its section or a typo. */
function suggestKey(word: string): string | undefined {
  if (ONLY_FLAGS.includes(word)) return `remove it, and give --${word} on the command line`;
  const keys = new Map<string, string>();
  for (const [, { flag, key }] of SETTING_LIST) {
    for (const name of [flag, key.at(-1) ?? '']) keys.set(name, key.join('.'));
  }
  const key = keys.get(SYNONYMS.get(word) ?? nearMatches(word, [...keys.keys()])[0] ?? '');
  return key && `did you mean ${key}?`;
}

/** Checks the names of cases, nemeses and seeded defects, which the schema does not know. */
function checkNames({ value, locate }: CheckedYaml<FileValue>): void {
  for (const [key, kind, known] of [
    ['case', 'case', Object.keys(CASES)],
    ['nemesis', 'nemesis', [...ALL_NEMESES.map(({ name }) => name), NONE]],
    ['exclude-nemesis', 'nemesis', ALL_NEMESES.map(({ name }) => name)],
    ['bugs', 'defect', [...Object.keys(BUGS), NONE]],
  ] as const) {
    for (const name of [value[key] ?? []].flat().map(String)) {
      const problem = key === 'bugs' ? timeProblemOf(name) : undefined;
      if (problem !== undefined) throw new UsageError(locate([key], problem));
      if (isCodeFile(name) || known.includes(key === 'bugs' ? defectName(name) : name)) continue;
      throw new UsageError(locate([key], unknownName(kind, name, known).message));
    }
  }
}
