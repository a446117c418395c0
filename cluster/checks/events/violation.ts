import type { Component, Evidence, InvolvedTransaction } from '../../shared/evidence.ts';
import type { Key } from '../../shared/key.ts';
import { nameOfKey } from '../message-parts.ts';
import { type InvariantName, SUB_RULES, type SubRuleName } from './invariant-names.ts';

/** The evidence that an invariant states. By default it is a cause in the rule's own component. */
export interface Facts
  extends Pick<Evidence, 'expected' | 'observed' | 'nodes' | 'region' | 'statement'>,
    Partial<Pick<Evidence, 'kind' | 'component'>> {
  readonly keys?: readonly Key[];
  /** They are named T1, T2, … in this order. */
  readonly transactions?: readonly Omit<InvolvedTransaction, 'name'>[];
}

/** Ends the run because an invariant was violated. */
export type Fail = (rule: InvariantName | SubRuleName, message: string, facts: Facts) => never;

/** The error that ends a run when an invariant is violated. */
export class InvariantViolation extends Error {
  readonly invariant: string;
  readonly evidence: Evidence;

  constructor(
    rule: InvariantName | SubRuleName,
    /** Virtual time, µs. */
    readonly atUs: number,
    message: string,
    facts: Facts,
  ) {
    super(message);
    this.name = 'InvariantViolation';
    const isPart = Object.hasOwn(SUB_RULES, rule);
    this.invariant = isPart ? rule.slice(0, rule.lastIndexOf('.')) : rule;
    this.evidence = { ...evidenceOf(facts, componentOf(rule)), ...(isPart && { subRule: rule }) };
  }
}

/** @param component applies unless the facts name another */
export function evidenceOf(
  { keys, transactions, ...facts }: Facts,
  component: Component,
): Evidence {
  const named = transactions?.map((one, at) => ({ name: `T${at + 1}`, ...one }));
  return {
    kind: 'cause',
    component,
    ...facts,
    ...(keys && { keys: keys.map(nameOfKey) }),
    ...(named && { transactions: named }),
  };
}

const COMPONENTS: Readonly<Record<string, Component>> = {
  raft: 'raft',
  region: 'region',
  tso: 'pd',
  pd: 'pd',
  txn: 'transaction',
  'txn.garbage': 'gc',
  memory: 'memory',
};

function componentOf(rule: string): Component {
  const [family = ''] = rule.split('.');
  return COMPONENTS[rule] ?? COMPONENTS[family] ?? 'unknown';
}
