import type { Scenario } from './scenario.ts';

/** Worst first. */
export const FINDING_KINDS = [
  'wrong result',
  'dead server',
  'session panic',
  'hang',
  'worker panic',
  'leak',
  'excess memory',
  'wrong error',
] as const;

export type FindingKind = (typeof FINDING_KINDS)[number];

export type ContractRule =
  | 'quota.same-answer'
  | 'quota.no-panic'
  | 'quota.ends'
  | 'quota.no-leak.files'
  | 'quota.no-leak.goroutines'
  | 'quota.enforced'
  | 'quota.clean-cancel';

/** One way in which an execution broke the contract. */
export interface ContractProblem {
  readonly kind: FindingKind;
  readonly rule: ContractRule;
  /** The top TiDB frame, or the symptom. */
  readonly symptom: string;
  /** For a symptom without a frame, the operators that may have caused it. */
  readonly suspects?: readonly string[];
  readonly expected: string;
  /** A clause that can stand alone. */
  readonly observed: string;
  readonly stack?: string;
  /** Why it may be no defect. It then makes a verdict unknown, and is no finding. */
  readonly caveat?: string | undefined;
}

/** The executions with one signature. */
export interface ContractFinding {
  /** Its kind, then the top TiDB frame or the symptom and operator. */
  readonly signature: string;
  /** The name of its folder in `findings/`. */
  readonly name: string;
  /** How bad it is, from `wrong result` to `wrong error`. */
  readonly kind: FindingKind;
  /** The violated rule. */
  readonly rule: ContractRule;
  /** Number of executions with this signature. */
  readonly count: number;
  /** When it was first seen, in µs from the start of the run. */
  readonly firstAtUs: number;
  /** Whether the configuration expects it, so that it does not fail the run. */
  readonly isExpected: boolean;
  /** The behaviour that the contract requires. */
  readonly expected: string;
  /** The behaviour of the server, in the execution that is easiest to repeat. */
  readonly observed: string;
  /** The statement of that execution; empty if it is not known. */
  readonly sql: string;
  /** Its quota in bytes; 0 if it had none, or if that is not known. */
  readonly quotaBytes: number;
  /** Its plan, as EXPLAIN prints it. */
  readonly plan?: string;
  /** The stacks of the panic, the goroutines or the allocation. */
  readonly stack?: string;
  /** The steps that repeat it; absent if they are not known. */
  readonly scenario?: Scenario;
  /** How often those steps showed it again; absent if they were not repeated. */
  readonly rate?: Rate;
}

/** The outcome of repeating a finding. */
export interface Rate {
  /** Repetitions that had its signature. */
  readonly failed: number;
  /** All repetitions. */
  readonly of: number;
}

type Signed = Pick<ContractProblem, 'kind' | 'symptom' | 'suspects'>;

/** `hang: sortexec.SortExec.Close`, `leak: temporary files in HashAgg or Sort`. */
export function signatureOf({ kind, symptom, suspects = [] }: Signed): string {
  return `${kind}: ${symptom}${suspects.length > 0 ? ` in ${suspects.join(' or ')}` : ''}`;
}

/** The signatures that a problem may belong to: that of each single suspect, then its own. */
export function possibleSignatures(problem: Signed): string[] {
  const single = (problem.suspects ?? []).map((one) =>
    signatureOf({ ...problem, suspects: [one] }),
  );
  return [...new Set([...single, signatureOf(problem)])];
}

/**
 * Whether a problem is that of a signature. For one statement, the operators need not be compared.
 */
export function hasSymptomOf({ kind, symptom }: Signed, signature: string): boolean {
  const start = signatureOf({ kind, symptom });
  return signature === start || signature.startsWith(`${start} in `);
}

const NAME_CHARACTERS = 100;

export function folderNameOf(signature: string): string {
  const words = signature.toLowerCase().match(/[a-z\d]+/g) ?? [];
  return words.join('-').slice(0, NAME_CHARACTERS);
}

export function worstFirst(a: Pick<Signed, 'kind'>, b: Pick<Signed, 'kind'>): number {
  return FINDING_KINDS.indexOf(a.kind) - FINDING_KINDS.indexOf(b.kind);
}

const TEXT_CHARACTERS = 70;

/** An error as a symptom: its first sentence, without values or the commas that separate flags. */
export function symptomOfText(text: string): string {
  const [sentence = ''] = text.split(/\n|\. |\[conn/);
  return sentence
    .replaceAll(/'[^']*'|"[^"]*"|\S*\/\S+/g, '…')
    .replaceAll(/(?<!^\d*)(?:0x[\da-f]+|\d+)/g, 'N')
    .replaceAll(',', '')
    .slice(0, TEXT_CHARACTERS)
    .trim();
}

/** A finding without its example. */
export type BriefFinding = Pick<
  ContractFinding,
  'signature' | 'name' | 'rule' | 'count' | 'firstAtUs' | 'isExpected' | 'rate'
>;

export function briefFinding(finding: ContractFinding): BriefFinding {
  const { signature, name, rule, count, firstAtUs, isExpected, rate } = finding;
  return { signature, name, rule, count, firstAtUs, isExpected, ...(rate && { rate }) };
}

/** Whether its steps repeat it on an empty database. */
export function isRepeatable({ scenario }: ContractFinding): boolean {
  return scenario !== undefined && scenario.lacksRows !== true;
}
