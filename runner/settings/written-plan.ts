/**
 * The syntax of a plan: YAML that a person reads and changes, or the JSON that `plan --json`
 * prints. Each step is self-contained, so each can be deleted, copied or moved.
 */
import * as z from 'zod';
import { SECOND_US } from '../../base/time-units.ts';
import { UsageError } from '../../base/usage-error.ts';
import { WORKS } from '../../nemesis/faults/fault-kinds.ts';
import { MAX_FAULTS } from '../../nemesis/plan/plan.ts';
import { refuseChaosMesh } from './chaos-mesh-file.ts';
import { readCheckedYaml, scalarSchema } from './checked-yaml.ts';
import { durationOf, oneOf, type Scalar, someText, wholeNumber } from './scalar.ts';

export const TOO_MANY = `a plan has at most ${MAX_FAULTS.toLocaleString('en')} faults`;

/** The steps of a plan, in a file of their own or in the configuration. */
export interface WrittenPlan {
  readonly file: string;
  readonly steps: readonly WrittenStep[];
  /** `file:line:column path: message`, for a step or one of its keys. */
  locate(path: readonly [index: number, key?: string], message: string): string;
}

const NAME = someText('a name');
const TIME = scalarSchema(durationOf(0)).optional();
const MICROSECONDS = scalarSchema(wholeNumber(0, Number.MAX_SAFE_INTEGER)).optional();
const PARAMETER: Scalar<string> = { expected: 'a number or a word', parse: (text) => text };

/** Nodes may be a YAML list, or one text with commas. */
function orList(scalar: Scalar<string>) {
  const isNames = (value: unknown): value is string[] =>
    Array.isArray(value) && value.length > 0 && value.every((item) => typeof item === 'string');
  return z.preprocess((value) => (isNames(value) ? value.join(',') : value), scalarSchema(scalar));
}

const STEP = z.strictObject({
  after: z
    .strictObject({
      event: scalarSchema(NAME),
      nth: scalarSchema(wholeNumber(1, Number.MAX_SAFE_INTEGER)).optional(),
      from: TIME,
      until: TIME,
      fromUs: MICROSECONDS,
      untilUs: MICROSECONDS,
    })
    .optional(),
  during: scalarSchema(oneOf(WORKS)).optional(),
  at: TIME,
  until: TIME,
  every: scalarSchema(durationOf(SECOND_US)).optional(),
  nemesis: scalarSchema(NAME).optional(),
  fault: scalarSchema(NAME).optional(),
  target: orList(NAME).optional(),
  parameters: z.record(z.string(), orList(PARAMETER)).nullish(),
  atUs: MICROSECONDS,
  untilUs: MICROSECONDS,
});

export type WrittenStep = z.infer<typeof STEP>;

export const PLAN_STEPS = z.preprocess((steps) => (steps === null ? [] : steps), z.array(STEP));

const FILE = z.strictObject({
  faults: PLAN_STEPS,
  /** Added by `plan --json`, to say which run the plan was made for. */
  schema: z.literal('wavetank.plan/1').optional(),
  seed: z.unknown().optional(),
});

/** Throws a `UsageError` with one line for each problem of the syntax. */
export function parsePlan(file: string, text: string): WrittenPlan {
  refuseChaosMesh(file, text);
  // Parsing that many would take many seconds.
  const keys = text.replace(/#.*/g, '').match(/\bfault"?:/g) ?? [];
  if (keys.length > MAX_FAULTS) throw new UsageError(`${file}: ${TOO_MANY}: remove some`);
  const { value, locate } = readCheckedYaml(file, text, FILE);
  return {
    file,
    steps: value.faults,
    locate: (path, message) => locate(['faults', ...path] as PropertyKey[], message),
  };
}
