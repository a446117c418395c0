/** How often each mechanism of memory control has acted, and whether it held. */

import { atLeast } from '../../base/releases.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { isRuleId, RULES } from '../../rules/catalogue/index.ts';
import type { VerdictKind } from '../../rules/verdict.ts';
import {
  type CheckResult,
  type ExpectedViolation,
  type RenderedViolation,
  violationsOf,
} from '../checker.ts';
import type { ContractFinding } from '../contract/finding.ts';
import { ROW_CONTAINER } from '../contract/operators.ts';
import { CLOSED_BY_KILL } from '../contract/signature.ts';
import { countDuringFaults } from './breach-counts.ts';
import {
  MECHANISM_NAMES,
  MEMORY_MECHANISMS,
  type MechanismEvidence,
  type MechanismName,
  type MemoryMechanism,
} from './memory-mechanisms.ts';
import type { PressureRecord } from './pressure-record.ts';

export type MechanismCounts = {
  /** Statements on which it has acted; for a mechanism of a whole node, its events. */
  readonly acted: number;
  /** Of those, the ones during which a fault was active. */
  readonly duringFaults: number;
  /** Runs in which it broke a rule. */
  readonly violated?: number;
  /** Runs in which one of its rules was not decided, or was broken by it or by another mechanism. */
  readonly undecided?: number;
  /** Runs that could not have seen it act. */
  readonly hidden?: number;
};

/** Without the mechanisms that the version lacks, or that do not concern the case. */
export type MechanismTable = Readonly<Partial<Record<MechanismName, MechanismCounts>>>;

export interface JudgedRun {
  readonly pressure: readonly PressureRecord[];
  readonly effectiveFaults: readonly FaultRecord[];
  readonly checks: readonly CheckResult[];
  /** Only on real servers. Unlike the checks, they hold every violation of their rules. */
  readonly findings?: readonly JudgedFinding[] | undefined;
}

export type JudgedFinding = Pick<ContractFinding, 'signature' | 'rule' | 'parts' | 'count'>;

export function countMechanisms(evidence: MechanismEvidence, run: JudgedRun): MechanismTable {
  const { version, acts, isWanted, hidden = [] } = evidence;
  const { violated, undecided } = verdictsOf(run);
  const entries = MECHANISM_NAMES.flatMap((name) => {
    const { matches, needsServerLimit }: MemoryMechanism = MEMORY_MECHANISMS[name];
    const periods = matches
      ? run.pressure.filter(({ actions }) => actions.some(matches))
      : (acts[name] ?? []).map((atUs) => ({ fromUs: atUs, untilUs: atUs }));
    const exists = !needsServerLimit || atLeast(version, [6, 4]);
    if (periods.length === 0 && !violated.has(name) && !(isWanted && exists)) return [];
    const counts: MechanismCounts = {
      acted: periods.length,
      duringFaults: countDuringFaults(periods, run.effectiveFaults),
      ...(violated.has(name) && { violated: 1 }),
      ...(undecided.has(name) && periods.length > 0 && { undecided: 1 }),
      ...(hidden.includes(name) && { hidden: 1 }),
    };
    return [[name, counts]];
  });
  return Object.fromEntries(entries);
}

/**
 * Several mechanisms can share a rule. Its violation then convicts the one that alone has acted on
 * the statement, and leaves the others undecided, because a check keeps only its first violation.
 */
function verdictsOf({
  checks,
  pressure,
  findings = [],
}: JudgedRun): Record<'violated' | 'undecided', Set<MechanismName>> {
  const violated = new Set<MechanismName>();
  const undecided = new Set<MechanismName>();
  const blame = (candidates: readonly MechanismName[], record?: PressureRecord): void => {
    const [culprit, other] =
      candidates.length > 1 ? candidates.filter((name) => hasActedOn(name, record)) : candidates;
    if (culprit !== undefined && other === undefined) violated.add(culprit);
    for (const name of candidates) undecided.add(name);
  };
  for (const check of checks) {
    if (check.verdict === 'unknown') for (const name of guardedBy(check.name)) undecided.add(name);
    const isListed = (one: ExpectedViolation): boolean =>
      findings.some(({ signature }) => signature === one.signature);
    if (check.expected?.every(isListed) === false) blame(guardedBy(check.name));
    for (const violation of violationsOf(check)) {
      if (findings.some(({ rule }) => rule === violation.rule)) continue;
      blame(guardedBy(violation.rule), recordOf(violation, pressure));
      // A defect of one mechanism often breaks the rule of the next, so none is cleared.
      if (isOfMemory(violation)) for (const name of MECHANISM_NAMES) undecided.add(name);
    }
  }
  const panicked = pressure.filter(({ outcome }) => outcome === 'panicked');
  for (const finding of withoutRecordedPanics(findings, panicked.length))
    blame(suspectsOf(finding));
  // An accepted panic is no violation, but the mechanism that ended in it has not held.
  for (const record of panicked)
    for (const name of guardedBy('quota.no-panic'))
      if (hasActedOn(name, record)) violated.add(name);
  return { violated, undecided };
}

function isOfMemory({ rule, evidence }: RenderedViolation): boolean {
  return evidence?.component === 'memory' || (isRuleId(rule) && RULES[rule].component === 'memory');
}

/** If each session panic has a record, those say which mechanisms ended in one. */
function withoutRecordedPanics(
  findings: readonly JudgedFinding[],
  recorded: number,
): readonly JudgedFinding[] {
  const panics = findings.filter(({ parts }) => parts.kind === 'session panic');
  const total = panics.reduce((sum, finding) => sum + finding.count, 0);
  return total > recorded ? findings : findings.filter((finding) => !panics.includes(finding));
}

/**
 * A finding that names its operators clears the spills of all others. KILL shares its rule with the
 * cancellations of memory control, but is none of the mechanisms.
 */
function suspectsOf({ rule, parts: { symptom, suspects = [] } }: JudgedFinding): MechanismName[] {
  if (symptom === CLOSED_BY_KILL) return [];
  return guardedBy(rule).filter((name) => {
    const { operator }: MemoryMechanism = MEMORY_MECHANISMS[name];
    if (operator === undefined || suspects.length === 0) return true;
    return (
      suspects.includes(operator) || (suspects.includes(ROW_CONTAINER) && operator !== 'HashAgg')
    );
  });
}

/** The mechanisms with this rule, with a part of it, or with the check of which it is a part. */
function guardedBy(id: string): MechanismName[] {
  const overlaps = (rule: string): boolean =>
    `${rule}.`.startsWith(`${id}.`) || id.startsWith(`${rule}.`);
  return MECHANISM_NAMES.filter((name) => MEMORY_MECHANISMS[name].rules.some(overlaps));
}

function hasActedOn(name: MechanismName, record: PressureRecord | undefined): boolean {
  const { matches }: MemoryMechanism = MEMORY_MECHANISMS[name];
  return record?.actions.some(matches ?? (({ action }) => action === 'kill')) === true;
}

/** A client knows when it sent the statement, which is before the server began it. */
function recordOf(
  { evidence, atUs = Infinity }: RenderedViolation,
  pressure: readonly PressureRecord[],
): PressureRecord | undefined {
  const { connection, beganUs } = evidence?.statement ?? {};
  if (beganUs === undefined) return undefined;
  return pressure.find(
    (one) => one.connection === connection && one.fromUs >= beganUs && one.fromUs <= atUs,
  );
}

/** Undefined if it has never acted. */
export function verdictOfMechanism({
  acted,
  violated,
  undecided,
  hidden,
}: MechanismCounts): VerdictKind | 'not visible' | undefined {
  if (violated) return 'invalid';
  if (acted === 0) return hidden ? 'not visible' : undefined;
  return undecided ? 'unknown' : 'valid';
}

/** The entries of a table, in the order of the mechanisms. */
export function mechanismsIn(
  table: MechanismTable = {},
): (readonly [MechanismName, MechanismCounts])[] {
  return MECHANISM_NAMES.flatMap((name) => (table[name] ? [[name, table[name]] as const] : []));
}
