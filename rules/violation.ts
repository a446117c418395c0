/**
 * A check observes a violation as data: a rule, a time, the evidence, and a message with typed
 * parts. Only `render.ts` turns that into English. The evidence stays with the result of the check.
 * Everything after that, from the run to the index, works with `Violation` and with groups of it.
 */
import { isSubRule, RULES, type RuleId } from './catalogue/index.ts';
import type { ChainExcerpt, Component, Evidence } from './evidence.ts';
import type { Harm } from './harm.ts';
import type { ViolationIdentity } from './identity.ts';
import type { Label } from './label.ts';
import type { Message } from './message.ts';

/** A violated rule with its evidence. It is plain data, which is saved as JSON. */
export interface ObservedViolation extends Pick<ViolationIdentity, 'site'> {
  readonly rule: RuleId;
  /** Virtual time, if it is known. */
  readonly atUs?: number;
  readonly message: Message;
  readonly evidence: Evidence;
  /**
   * Tells apart the violations of one rule that have different causes: the name of an anomaly, the
   * kind of a request, or the words of a server or a user. It is never wording of Wavetank.
   */
  readonly variant?: string;
  /** Present if the evidence shows another harm than its rule declares. */
  readonly harm?: Harm;
  /** Indices of a few operations that show it. */
  readonly ops?: readonly number[];
  /** The entries of a ledger account that show it. */
  readonly chain?: ChainExcerpt;
  /** The size of its damage, if its check can tell. */
  readonly affected?: AffectedOperations;
}

/** All operations for which a check has found its rule violated. */
export interface AffectedOperations {
  /** Their number. */
  readonly total: number;
  /** Singular noun for one of them: `transfer`, `operation`. */
  readonly unit: string;
  /** Their indices in the history, ascending; at most a few thousand. */
  readonly ops: readonly number[];
}

/** A violation as its site states it, without the parts that follow from its rule. */
export type StatedViolation = Omit<ObservedViolation, 'rule' | 'atUs' | 'evidence'> & {
  readonly evidence: Omit<Evidence, 'component'> & Partial<Pick<Evidence, 'component'>>;
};

/**
 * A violation as every result lists it, without its evidence. If a run has no verdict, the reason
 * takes this form too, without a harm.
 */
export interface Violation extends ViolationIdentity {
  /** The rule and the variant as one text. */
  readonly signature: string;
  /** Name of the check that reported it. */
  readonly check: string;
  /** What it means for users. */
  readonly harm?: Harm;
  /** The part of the system in which it was observed. */
  readonly component: Component;
  /** The violation in one sentence. */
  readonly cause: string;
  /** How many operations it has affected, if its check can tell. */
  readonly affected?: Omit<AffectedOperations, 'ops'>;
  /** When it was first seen, in µs from the start of the run; absent if that is not known. */
  readonly atUs?: number;
  /** Present if `expected-findings` accepts it, or if its label does not fail the run. */
  readonly isExpected?: true;
  /** Present if it meets the conditions of a known defect of TiDB, besides its signature. */
  readonly isKnownDefect?: true;
  /** What its repetitions on the build and on the base have shown; only with `--base`. */
  readonly label?: Label;
  /** Of a finding with a label: its signature, as its bug report gives it. */
  readonly findingSignature?: string;
  /** Present if the replay of the run has traced the first violation to this one. */
  readonly isTraced?: true;
  /** Of damaged data: the signature of another violation by the same transaction. */
  readonly linkedTo?: string;
  /** Its seed. Absent in a single run, and if an earlier release did not record it. */
  readonly seed?: string;
  /** The run folder of that seed, relative to the soak folder; empty if it was not saved. */
  readonly runDir?: string;
}

/** A failure: the violations that one defect appears to have caused, starting with the closest. */
export type ViolationGroup = readonly [cause: Violation, ...Violation[]];

/** Time of a violation that has none, such as a difference found after the run. */
export const NO_TIME = Number.POSITIVE_INFINITY;

export function violationOf(
  rule: RuleId,
  atUs: number,
  stated: StatedViolation,
): ObservedViolation {
  const { kind, component = RULES[rule].component, ...facts } = stated.evidence;
  const evidence = { kind, component, ...facts, ...(isSubRule(rule) && { subRule: rule }) };
  return { ...stated, rule, evidence, ...(atUs !== NO_TIME && { atUs }) };
}
