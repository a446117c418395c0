import * as z from 'zod';
import { SECOND_US } from '../../base/time-units.ts';
import { UsageError } from '../../base/usage-error.ts';
import type { AwaitedEvent, PlannedFault, UncheckedFault } from '../../nemesis/fault.ts';
import { FAULT_KINDS, type FaultKind, isFaultName } from '../../nemesis/fault-kinds.ts';
import { MAX_FAULTS, type Plan } from '../../nemesis/plan.ts';
import { type PlanProblem, planProblems } from '../../nemesis/plan-problems.ts';
import type { Topology } from '../../nemesis/targets.ts';
import { readCheckedYaml, scalarSchema } from './checked-yaml.ts';
import { DURATION_EXPECTED, parseDuration } from './duration.ts';
import { clipped, listProblems } from './parse-yaml.ts';
import { durationOf, type Scalar, someText, wholeNumber } from './scalar.ts';
import { splitList } from './settings.ts';

/**
 * A plan as a file: YAML that a person reads and changes, or the JSON that `plan --json` prints.
 * Each fault is self-contained, so each can be deleted, copied or moved.
 */

const TOO_MANY = `a plan has at most ${MAX_FAULTS.toLocaleString('en')} faults`;

const NAME = someText('a name');
const TIME = scalarSchema(durationOf(0)).optional();
const MICROSECONDS = scalarSchema(wholeNumber(0, Number.MAX_SAFE_INTEGER)).optional();
const PARAMETER: Scalar<string> = { expected: 'a number or a word', parse: (text) => text };

const FAULT = z.strictObject({
  after: z
    .strictObject({
      event: scalarSchema(NAME),
      nth: scalarSchema(wholeNumber(1, Number.MAX_SAFE_INTEGER)).optional(),
    })
    .optional(),
  at: TIME,
  until: TIME,
  every: scalarSchema(durationOf(SECOND_US)).optional(),
  nemesis: scalarSchema(NAME).optional(),
  fault: scalarSchema(NAME),
  target: scalarSchema(NAME),
  parameters: z.record(z.string(), scalarSchema(PARAMETER)).nullish(),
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
 */
export function readPlan(file: string, text: string, topology: Topology, lengthUs: number): Plan {
  // Parsing that many would take many seconds.
  const keys = text.replace(/#.*/g, '').match(/\bfault"?:/g) ?? [];
  if (keys.length > MAX_FAULTS) throw new UsageError(`${file}: ${TOO_MANY}: remove some`);
  const { value, locate } = readCheckedYaml(file, text, FILE);
  // Identical faults count once.
  const byText = new Map<string, { readonly fault: UncheckedFault; readonly index: number }>();
  let count = 0;
  for (const [index, written] of value.faults.entries()) {
    count += timesOf(written, lengthUs) * splitList(written.target).length;
    if (count > MAX_FAULTS) {
      const message = `${TOO_MANY}: repeat them less often, or shorten the run time`;
      throw new UsageError(locate(['faults', index], message));
    }
    for (const fault of faultsOf(written, lengthUs)) {
      const text = JSON.stringify(fault);
      if (!byText.has(text)) byText.set(text, { fault, index });
    }
  }
  const unique = [...byText.values()];
  const plan = { faults: unique.map(({ fault }) => fault) };
  const problems = [
    ...value.faults.flatMap(missingTimes),
    ...planProblems(plan, topology, lengthUs).map((problem) => ({
      ...problem,
      index: unique[problem.index]?.index ?? 0,
    })),
  ];
  if (problems.length === 0) {
    const faults = plan.faults.filter((each): each is PlannedFault => isFaultName(each.fault));
    return { faults: faults.sort((a, b) => a.atUs - b.atUs || a.untilUs - b.untilUs) };
  }
  const distinct = new Map(problems.map((problem) => [JSON.stringify(problem), problem]));
  throw listProblems([...distinct.values()], ({ index, field, message }) =>
    locate(['faults', index, field], clipped(message, 1000)),
  );
}

function missingTimes(fault: WrittenFault, index: number): PlanProblem[] {
  return (['at', 'until'] as const)
    .filter((field) => (fault[field] ?? fault[`${field}Us`]) === undefined)
    .map((field) => ({ index, field, message: `expected ${DURATION_EXPECTED}, got nothing` }));
}

/** How often a fault begins before the run time is over. */
function timesOf({ at, atUs = 0, every }: WrittenFault, lengthUs: number): number {
  return every === undefined ? 1 : Math.max(1, Math.ceil((lengthUs - (at ?? atUs)) / every));
}

/** One fault for each target and each time; none if its times are missing. */
function faultsOf(written: WrittenFault, lengthUs: number): UncheckedFault[] {
  const { fault, nemesis = 'by_hand', every = 0 } = written;
  // The event's name is validated with the rest of the fault.
  const { event, nth = 1 } = written.after ?? {};
  const after = event === undefined ? undefined : ({ event, nth } as AwaitedEvent);
  const atUs = written.at ?? written.atUs;
  const untilUs = written.until ?? written.untilUs;
  if (atUs === undefined || untilUs === undefined) return [];
  const kind: FaultKind | undefined = isFaultName(fault) ? FAULT_KINDS[fault] : undefined;
  const names = splitList(written.target);
  const targets = kind?.target.asOne === true ? [names.join(',')] : names;
  const parameters = valuesOf(written.parameters ?? {});
  return Array.from({ length: timesOf(written, lengthUs) }, (_, i) => {
    const when = { ...(after && { after }), atUs: atUs + i * every, untilUs: untilUs + i * every };
    return targets.map((target) => ({ ...when, nemesis, fault, target, parameters }));
  }).flat();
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
