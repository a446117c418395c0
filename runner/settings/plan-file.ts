import * as z from 'zod';
import { formatCommand } from '../../base/format-command.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { UsageError } from '../../base/usage-error.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type {
  AwaitedEvent,
  PlannedFault,
  Template,
  UncheckedFault,
} from '../../nemesis/faults/fault.ts';
import { isFaultName, WORKS } from '../../nemesis/faults/fault-kinds.ts';
import { ANY_SIZE, type Topology } from '../../nemesis/faults/targets.ts';
import { type FaultPlan, inOrder, MAX_FAULTS } from '../../nemesis/plan/plan.ts';
import { type PlanProblem, planProblems } from '../../nemesis/plan/plan-problems.ts';
import { expand, hasRandomNodes, timesOf } from '../../nemesis/plan/templates.ts';
import { refuseChaosMesh } from './chaos-mesh-file.ts';
import { type CheckedYaml, readCheckedYaml, scalarSchema } from './checked-yaml.ts';
import { DURATION_EXPECTED, parseDuration } from './duration.ts';
import { clipped, listProblems } from './parse-yaml.ts';
import { OPEN_ENDED_US } from './run-length.ts';
import { durationOf, oneOf, type Scalar, someText, wholeNumber } from './scalar.ts';
import { splitList } from './settings.ts';

/**
 * A plan as a file: YAML that a person reads and changes, or the JSON that `plan --json` prints.
 * Each fault is self-contained, so each can be deleted, copied or moved.
 */

const TOO_MANY = `a plan has at most ${MAX_FAULTS.toLocaleString('en')} faults`;

const BY_HAND = 'by_hand';
const NAME = someText('a name');
const TIME = scalarSchema(durationOf(0)).optional();
const MICROSECONDS = scalarSchema(wholeNumber(0, Number.MAX_SAFE_INTEGER)).optional();
const PARAMETER: Scalar<string> = { expected: 'a number or a word', parse: (text) => text };

/** A plan that repeats without an end is validated for this many turns of each fault. */
const TURNS_VALIDATED = 100;

/** Nodes may be a YAML list, or one text with commas. */
function orList(scalar: Scalar<string>) {
  const isNames = (value: unknown): value is string[] =>
    Array.isArray(value) && value.length > 0 && value.every((item) => typeof item === 'string');
  return z.preprocess((value) => (isNames(value) ? value.join(',') : value), scalarSchema(scalar));
}

const FAULT = z.strictObject({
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
  fault: scalarSchema(NAME),
  target: orList(NAME),
  parameters: z.record(z.string(), orList(PARAMETER)).nullish(),
  atUs: MICROSECONDS,
  untilUs: MICROSECONDS,
});

type WrittenFault = z.infer<typeof FAULT>;

const FILE = z.strictObject({
  faults: z.preprocess((faults) => (faults === null ? [] : faults), z.array(FAULT)),
  /** Added by `plan --json`, to say which run the plan was made for. */
  schema: z.literal('wavetank.plan/1').optional(),
  seed: z.unknown().optional(),
});

/**
 * Reads a plan for a cluster and a safety phase of `lengthUs` µs. Throws a `UsageError` with one
 * line for each problem, whether in the syntax or in the faults.
 *
 * @param seed chooses the random nodes; without it they are refused
 */
export function readPlan(
  file: string,
  text: string,
  topology: Topology,
  lengthUs: number,
  seed?: string,
): FaultPlan {
  return readPlanFile(file, text, topology, lengthUs, seed).plan;
}

/** Like {@link readPlan}, and also returns the faults as they were written. */
export function readPlanFile(
  file: string,
  text: string,
  topology: Topology,
  lengthUs: number,
  seed?: string,
): { readonly plan: FaultPlan; readonly templates: Template[] } {
  refuseChaosMesh(file, text);
  // Parsing that many would take many seconds.
  const keys = text.replace(/#.*/g, '').match(/\bfault"?:/g) ?? [];
  if (keys.length > MAX_FAULTS) throw new UsageError(`${file}: ${TOO_MANY}: remove some`);
  const { value, locate } = readCheckedYaml(file, text, FILE);
  const written = value.faults.map(templateOf);
  const chance = { topology, stream: (label: string) => new Rng(seed ?? '', label) };
  const isEndless = (template?: Template<UncheckedFault>): boolean =>
    lengthUs === OPEN_ENDED_US && template?.everyUs !== undefined;
  // Identical faults count once.
  const byText = new Map<string, { readonly fault: UncheckedFault; readonly index: number }>();
  let count = 0;
  for (const [index, template] of written.entries()) {
    if (template === undefined) continue;
    const refuse = (message: string) => new UsageError(locate(['faults', index], message));
    const { atUs, everyUs = 0, after, target } = template;
    const untilUs = isEndless(template)
      ? Math.min(lengthUs, atUs + TURNS_VALIDATED * everyUs)
      : lengthUs;
    count += timesOf(template, untilUs) * splitList(target).length;
    if (count > MAX_FAULTS)
      throw refuse(`${TOO_MANY}: repeat them less often, or shorten the run time`);
    if (isEndless(template) && after !== undefined) {
      throw refuse('a fault with both "after" and "every" needs an end: add --run-time');
    }
    if (hasRandomNodes(template) && (seed === undefined || topology === ANY_SIZE)) {
      throw refuse(
        `random nodes cannot be chosen here: use the output of ${formatCommand('plan', [], { plan: file })}`,
      );
    }
    for (const fault of expand(template, untilUs, chance)) {
      const text = JSON.stringify(fault);
      if (!byText.has(text)) byText.set(text, { fault, index });
    }
  }
  const unique = [...byText.values()];
  const all = { faults: unique.map(({ fault }) => fault) };
  const problems = [
    ...value.faults.flatMap(missingTimes),
    ...planProblems(all, topology, lengthUs).map((problem) => ({
      ...problem,
      index: unique[problem.index]?.index ?? 0,
    })),
  ];
  if (problems.length > 0) throw errorOf(problems, locate);
  const templates = written.filter(isKnown);
  const fixed = unique.filter(({ index }) => !isEndless(written[index]));
  const faults = fixed
    .map(({ fault }) => fault)
    .filter(isKnown)
    .sort(inOrder);
  const used = [...new Set(unique.map(({ index }) => written[index]))];
  const repeated = used.filter(isKnown).filter(isEndless);
  return { plan: { faults, ...(repeated.length > 0 && { repeated }) }, templates };
}

function isKnown(fault: UncheckedFault | undefined): fault is PlannedFault {
  return fault !== undefined && isFaultName(fault.fault);
}

function errorOf(problems: readonly PlanProblem[], locate: CheckedYaml<unknown>['locate']): Error {
  const distinct = new Map(problems.map((problem) => [JSON.stringify(problem), problem]));
  return listProblems([...distinct.values()], ({ index, field, message }) =>
    locate(['faults', index, field], clipped(message, 1000)),
  );
}

function missingTimes(fault: WrittenFault, index: number): PlanProblem[] {
  return (['at', 'until'] as const)
    .filter((field) => (fault[field] ?? fault[`${field}Us`]) === undefined)
    .map((field) => ({ index, field, message: `expected ${DURATION_EXPECTED}, got nothing` }));
}

/** Undefined if its times are missing. */
function templateOf(written: WrittenFault, index: number): Template<UncheckedFault> | undefined {
  const { fault, nemesis = BY_HAND, every: everyUs, after, during } = written;
  const atUs = written.at ?? written.atUs;
  const untilUs = written.until ?? written.untilUs;
  if (atUs === undefined || untilUs === undefined) return undefined;
  const template = {
    ...(after && { after: awaitedEventOf(after) }),
    ...(during && { during }),
    atUs,
    untilUs,
    nemesis,
    fault,
    target: splitList(written.target).join(','),
    parameters: valuesOf(written.parameters ?? {}),
    ...(everyUs !== undefined && { everyUs }),
  };
  // Faults of one nemesis must not overlap on a node, and chance cannot promise that.
  const isIndependent = written.nemesis === undefined && hasRandomNodes(template);
  return isIndependent ? { ...template, nemesis: `${BY_HAND}_${index + 1}` } : template;
}

/** The event's name is validated with the rest of the fault. */
function awaitedEventOf(written: NonNullable<WrittenFault['after']>): AwaitedEvent {
  const {
    event,
    nth = 1,
    from: fromUs = written.fromUs,
    until: untilUs = written.untilUs,
  } = written;
  return {
    event,
    nth,
    ...(fromUs !== undefined && { fromUs }),
    ...(untilUs !== undefined && { untilUs }),
  };
}

/** Parses numeric parameters; times may be written as durations. */
function valuesOf(parameters: Readonly<Record<string, string>>): PlannedFault['parameters'] {
  const entries = Object.entries(parameters).map(([name, text]) => {
    const [, sign, amount = ''] = /^([-+]?)(.*)$/s.exec(text) ?? [];
    const number = /^\d+$/.test(amount) ? Number(amount) : undefined;
    const us = name.endsWith('Us') ? parseDuration(amount) : undefined;
    const size = number ?? us;
    if (size === undefined) return [name, splitList(text).join(',')];
    return [name, sign === '-' ? 0 - size : size];
  });
  return Object.fromEntries(entries);
}
