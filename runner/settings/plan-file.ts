/** Turns the steps of a plan into the faults of a run, and validates them for its cluster. */
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type {
  AwaitedEvent,
  PlannedFault,
  Template,
  UncheckedFault,
} from '../../nemesis/faults/fault.ts';
import { isFaultName } from '../../nemesis/faults/fault-kinds.ts';
import { ANY_SIZE, type Topology } from '../../nemesis/faults/targets.ts';
import type { PlanStep } from '../../nemesis/plan/nemesis-span.ts';
import { type FaultPlan, inOrder, MAX_FAULTS } from '../../nemesis/plan/plan.ts';
import { type PlanProblem, planProblems } from '../../nemesis/plan/plan-problems.ts';
import { expand, hasRandomNodes, timesOf } from '../../nemesis/plan/templates.ts';
import { DURATION_EXPECTED } from './duration.ts';
import { clipped, listProblems } from './parse-yaml.ts';
import { readSpans } from './plan-spans.ts';
import { OPEN_ENDED_US } from './run-length.ts';
import { durationOf } from './scalar.ts';
import { splitList } from './settings.ts';
import { parsePlan, TOO_MANY, type WrittenPlan, type WrittenStep } from './written-plan.ts';

const BY_HAND = 'by_hand';

/** A plan that repeats without an end is validated for this many turns of each fault. */
const TURNS_VALIDATED = 100;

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
  return checkPlan(parsePlan(file, text), topology, lengthUs, seed).plan;
}

/** Like {@link readPlan}, and also returns the steps, from which other seeds get their faults. */
export function checkPlan(
  source: WrittenPlan,
  topology: Topology,
  lengthUs: number,
  seed?: string,
): { readonly plan: FaultPlan; readonly steps: PlanStep[] } {
  const { file, steps, locate } = source;
  const written = steps.map(templateOf);
  const chance = { topology, stream: (label: string) => new Rng(seed ?? '', label) };
  const isEndless = (template?: Template<UncheckedFault>): boolean =>
    lengthUs === OPEN_ENDED_US && template?.everyUs !== undefined;
  // Identical faults count once.
  const byText = new Map<string, { readonly fault: UncheckedFault; readonly index: number }>();
  let count = 0;
  for (const [index, template] of written.entries()) {
    if (template === undefined) continue;
    const refuse = (message: string) => new UsageError(locate([index], message));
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
    ...steps.flatMap(missingKeys),
    ...planProblems(all, topology, lengthUs).map((problem) => ({
      ...problem,
      index: unique[problem.index]?.index ?? 0,
    })),
  ];
  if (problems.length > 0) throw errorOf(problems, locate);
  const spans = readSpans(source, { ...chance, lengthUs }, seed !== undefined);
  const fixed = unique.filter(({ index }) => !isEndless(written[index])).map(({ fault }) => fault);
  const faults = [...fixed.filter(isKnown), ...spans.faults].sort(inOrder);
  const used = [...new Set(unique.map(({ index }) => written[index]))];
  const repeated = used.filter(isKnown).filter(isEndless);
  const plan = { faults, ...(repeated.length > 0 && { repeated }) };
  return { plan, steps: [...written.filter(isKnown), ...spans.steps] };
}

function isKnown(fault: UncheckedFault | undefined): fault is PlannedFault {
  return fault !== undefined && isFaultName(fault.fault);
}

function errorOf(problems: readonly PlanProblem[], locate: WrittenPlan['locate']): Error {
  const distinct = new Map(problems.map((problem) => [JSON.stringify(problem), problem]));
  return listProblems([...distinct.values()], ({ index, field, message }) =>
    locate([index, field], clipped(message, 1000)),
  );
}

function missingKeys(step: WrittenStep, index: number): PlanProblem[] {
  const missing = (field: PlanProblem['field'], expected: string): PlanProblem => {
    return { index, field, message: `expected ${expected}, got nothing` };
  };
  const times = (['at', 'until'] as const)
    .filter((field) => (step[field] ?? step[`${field}Us`]) === undefined)
    .map((field) => missing(field, DURATION_EXPECTED));
  if (step.fault !== undefined)
    return step.target === undefined ? [...times, missing('target', 'a name')] : times;
  return step.nemesis === undefined ? [...times, missing('fault', 'a fault or a nemesis')] : times;
}

/** Undefined if a key is missing, or if the step is a nemesis. */
function templateOf(written: WrittenStep, index: number): Template<UncheckedFault> | undefined {
  const { fault, target, nemesis = BY_HAND, every: everyUs, after, during } = written;
  const atUs = written.at ?? written.atUs;
  const untilUs = written.until ?? written.untilUs;
  if (atUs === undefined || untilUs === undefined) return undefined;
  if (fault === undefined || target === undefined) return undefined;
  const template = {
    ...(after && { after: awaitedEventOf(after) }),
    ...(during && { during }),
    atUs,
    untilUs,
    nemesis,
    fault,
    target: splitList(target).join(','),
    parameters: valuesOf(written.parameters ?? {}),
    ...(everyUs !== undefined && { everyUs }),
  };
  // Faults of one nemesis must not overlap on a node, and chance cannot promise that.
  const isIndependent = written.nemesis === undefined && hasRandomNodes(template);
  return isIndependent ? { ...template, nemesis: `${BY_HAND}_${index + 1}` } : template;
}

/** The event's name is validated with the rest of the fault. */
function awaitedEventOf(written: NonNullable<WrittenStep['after']>): AwaitedEvent {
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
    const us = name.endsWith('Us') ? durationOf(0).parse(amount) : undefined;
    const size = number ?? us;
    if (size === undefined) return [name, splitList(text).join(',')];
    return [name, sign === '-' ? 0 - size : size];
  });
  return Object.fromEntries(entries);
}
