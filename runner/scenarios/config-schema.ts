/** The keys of `harness.config.yaml`, derived from the table of settings. */
import * as z from 'zod';
import { scalarSchema } from '../settings/checked-yaml.ts';
import { durationOf, MAX_UNKNOWN, someText, wholeNumber } from '../settings/scalar.ts';
import type { Setting } from '../settings/setting.ts';
import { expandList, SETTING_LIST, SETTINGS, splitList } from '../settings/settings.ts';
import { nearMatches, SYNONYMS } from '../settings/suggest.ts';
import { PLAN_STEPS, type WrittenStep } from '../settings/written-plan.ts';
import { LOAD_SETTINGS } from './kept-load.ts';

type Block = Record<string, z.ZodType>;

/** The top of the file, or a scenario. The settings are under their keys. */
export type BlockValue = Readonly<Record<string, unknown>> & {
  readonly case?: string;
  readonly nemesis?: readonly string[];
  readonly plan?: { readonly file?: string; readonly faults?: readonly WrittenStep[] };
  readonly for?: number;
  readonly runs?: number;
  readonly 'max-unknown'?: number;
  readonly matrix?: Readonly<Record<string, readonly unknown[]>>;
  readonly kept?: {
    readonly failure: string;
    readonly 'trace-version'?: number;
    readonly load?: Readonly<Record<string, unknown>> & { readonly faults?: number };
  };
  readonly scenarios?: Readonly<Record<string, BlockValue>>;
};

const CASE = scalarSchema(someText('the name of a case'));
const SEVERAL_VALUES = '; to run each value, list them in the matrix of a scenario';

/** A name is a value of `--scenario`, whose lists have commas. */
const NAME = z
  .string()
  .regex(
    /^[\p{L}\d][\p{L}\d._-]{0,39}$/u,
    'expected a name of at most 40 letters, digits, dots, dashes and underscores',
  );

/** A plan is the name of a file, a list of steps, or what a plan file has. */
const PLAN = z.preprocess(
  (given) => {
    if (typeof given === 'string') return { file: given };
    return Array.isArray(given) ? { faults: given } : given;
  },
  z.strictObject({
    file: scalarSchema(someText('a file')).optional(),
    faults: PLAN_STEPS.optional(),
  }),
);

/** These apply to all seeds of a scenario together. */
const NOT_IN_MATRIX: readonly Setting<unknown>[] = [SETTINGS.out, SETTINGS.required];

/** The keys that say how a soak runs a scenario. */
export const SCENARIO_KEYS = {
  for: scalarSchema(durationOf(1000)).optional(),
  runs: scalarSchema(wholeNumber(1, 1_000_000)).optional(),
  'max-unknown': scalarSchema(MAX_UNKNOWN).optional(),
  matrix: blockOf(matrixKeys()).optional(),
};

const KEPT = z
  .strictObject({
    failure: scalarSchema(someText('the name of a check')),
    'trace-version': scalarSchema(wholeNumber(1, 1_000_000)).optional(),
    load: blockOf(loadKeys()).optional(),
  })
  .optional();

const { out: _, ...OF_SCENARIO } = runKeys();

export const CONFIG_SCHEMA = z.strictObject({
  ...runKeys(),
  ...SCENARIO_KEYS,
  scenarios: z
    .preprocess(
      refuseList,
      z.record(NAME, blockOf({ ...OF_SCENARIO, ...SCENARIO_KEYS, kept: KEPT })),
    )
    .optional(),
}) as z.ZodType<BlockValue>;

/** A block whose keys are all commented out is null. */
function blockOf(keys: Block): z.ZodType {
  return z.preprocess((given) => given ?? {}, z.strictObject(keys));
}

/** `case`, `plan`, the settings without a section, and one block for each section. */
function runKeys(): Block {
  const sections = new Map<string, Block>();
  const top: Block = { case: CASE.optional() };
  for (const [, setting] of SETTING_LIST) {
    const [first, second] = setting.key;
    const value = valueSchema(setting, SEVERAL_VALUES).optional();
    if (second === undefined) top[first] = value;
    else sections.set(first, { ...sections.get(first), [second]: value });
  }
  for (const [name, block] of sections) top[name] = blockOf(block).optional();
  return { ...top, plan: PLAN.optional() };
}

function loadKeys(): Block {
  const settings = LOAD_SETTINGS.map((name): Setting<unknown> => SETTINGS[name]);
  return {
    ...Object.fromEntries(settings.map((one) => [one.flag, valueSchema(one).optional()])),
    faults: scalarSchema(wholeNumber(0, 1_000_000)).optional(),
  };
}

function matrixKeys(): Block {
  const listOf = (value: z.ZodType): z.ZodType =>
    z.array(value).min(1, 'expected at least one value').optional();
  const settings = SETTING_LIST.filter(([, setting]) => !NOT_IN_MATRIX.includes(setting));
  return {
    case: listOf(CASE),
    ...Object.fromEntries(settings.map(([, one]) => [one.key.join('.'), listOf(valueSchema(one))])),
  };
}

function refuseList(given: unknown, context: z.core.$RefinementCtx): unknown {
  if (!Array.isArray(given)) return given ?? {};
  const message = 'expected each name as a key, such as "six-hours:", with its settings below it';
  context.issues.push({ code: 'custom', message: `${message}, got a list`, input: given });
  return {};
}

function valueSchema(setting: Setting<unknown>, hintForList = ''): z.ZodType {
  if (!setting.many) return scalarSchema(setting.scalar, hintForList);
  const value = scalarSchema(setting.scalar);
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

/** The flags of `run` and `soak` that concern one call, and so have no key. */
const ONLY_FLAGS = [
  'check-determinism',
  'config',
  'folder',
  'jobs',
  'json',
  'keep-passing',
  'night',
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
export function suggestKey(word: string, parent: readonly PropertyKey[]): string | undefined {
  if (parent.includes('plan') && parent.at(-2) !== 'scenarios') return undefined;
  const isInMatrix = parent.at(-1) === 'matrix' && parent.at(-2) !== 'scenarios';
  const section = SETTING_LIST.find(([, { key }]) => key.length === 2 && key[0] === word);
  if (isInMatrix && section) return `write each key in full, such as ${section[1].key.join('.')}`;
  if (isInMatrix && ['plan', 'require', 'out', ...Object.keys(SCENARIO_KEYS)].includes(word))
    return 'it applies to the whole scenario: move it out of the matrix';
  if (word === 'out') return 'all scenarios share the results folder: move it to the top';
  if (word === 'seeds' && parent.length > 0) return 'did you mean runs, the number of seeds?';
  if (ONLY_FLAGS.includes(word)) return `remove it, and give --${word} on the command line`;
  const keys = new Map<string, string>();
  for (const name of ['scenarios', 'case', 'plan', ...Object.keys(SCENARIO_KEYS)])
    keys.set(name, name);
  for (const [, { flag, key }] of SETTING_LIST) {
    for (const name of [flag, key.at(-1) ?? '', key.join('.')]) keys.set(name, key.join('.'));
  }
  const key = keys.get(SYNONYMS.get(word) ?? nearMatches(word, [...keys.keys()])[0] ?? '');
  if (key === undefined || key !== word) return key && `did you mean ${key}?`;
  const [first, second] = word.split('.');
  return second === undefined
    ? 'it does not belong here: indent it less'
    : `write "${second}" below "${first}:"`;
}
