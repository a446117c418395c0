import type { Harm } from '../../rules/harm.ts';
import { FINDING_KINDS, type FindingKind, type SignatureParts } from '../../rules/identity.ts';
import type { Label } from '../../rules/label.ts';
import type { Circumstance } from './execution.ts';
import type { Scenario } from './scenario.ts';

export type ContractRule =
  | 'quota.same-answer'
  | 'quota.no-panic'
  | 'quota.ends'
  | 'quota.no-leak.files'
  | 'quota.no-leak.goroutines'
  | 'quota.no-leak.spill'
  | 'quota.audit.session'
  | 'quota.audit.tree'
  | 'quota.tmp-storage'
  | 'quota.enforced'
  | 'quota.clean-cancel'
  | 'servers.stayed-up'
  | 'servers.no-alarm';

/** One way in which an execution broke the contract, or a server failed. */
export interface ContractViolation extends SignatureParts {
  readonly rule: ContractRule;
  /** Other signatures under which it can be expected. The judge gives it none. */
  readonly aliases?: readonly SignatureParts[] | undefined;
  /** Of a leak: the symptoms of smaller leaks that its cause explains too. */
  readonly includes?: readonly string[];
  readonly expected: string;
  /** A clause that can stand alone. */
  readonly observed: string;
  readonly stack?: string;
  /** Why it may be no defect. It then makes a verdict unknown, and is no finding. */
  readonly caveat?: string | undefined;
}

/** Whether the user's configuration accepts a violation. */
export type IsExpected = (violation: ContractViolation) => boolean;

/** The executions with one signature. */
export interface ContractFinding {
  /** Its kind, then the top TiDB frame, or the symptom with its operator and trigger. */
  readonly signature: string;
  /** The parts of that signature. */
  readonly parts: SignatureParts;
  /** Signatures with several suspects, or of smaller leaks, that count for it. */
  readonly alsoSeenAs?: readonly string[];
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
  /** Whether the configuration or its label accepts it, so that it does not fail the run. */
  readonly isExpected: boolean;
  /** What its repetitions on the build and on the base have shown; only with `--base`. */
  readonly label?: Label;
  /** The behaviour that the contract requires. */
  readonly expected: string;
  /** The behaviour of the server, in the execution that is easiest to repeat. */
  readonly observed: string;
  /** The statement of that execution; empty if it is not known. */
  readonly sql: string;
  /** Its quota in bytes; 0 if it had none, or if that is not known. */
  readonly quotaBytes: number;
  /** What has happened to it, as far as known defects depend on that. */
  readonly circumstances?: readonly Circumstance[];
  /** The operators that logged a spill, and the bytes written; absent if it has not spilled. */
  readonly spill?: { readonly operators: readonly string[]; readonly bytes: number };
  /** Its plan, as EXPLAIN prints it. */
  readonly plan?: string;
  /** The stacks of the panic, the goroutines or the allocation. */
  readonly stack?: string;
  /** The steps that repeat it; absent if they are not known. */
  readonly scenario?: Scenario;
  /** How often those steps showed it again; absent if they were not repeated. */
  readonly rate?: Rate;
  /** The result of its statement without pressure; absent if the steps were not repeated. */
  readonly output?: ScriptOutput;
  /** The TiDB on which it was found; absent if that is not known. */
  readonly version?: string;
  /** The listed defect of TiDB that it matches. */
  readonly knownDefect?: KnownDefect;
  /** Names the listed defect that it matches, if its version has the fix. */
  readonly regression?: string;
}

/** The result of a script's statement. */
export interface ScriptOutput {
  /** Number of rows that the statement returns. */
  readonly rows: number;
  /** Its columns, if the script selects only the number of rows and a checksum of these. */
  readonly checksumOf?: readonly string[];
}

/** The entry of `expected-findings` that stands for every `KnownDefect`. */
export const KNOWN_DEFECTS = 'known-tidb-defects';

/** A defect of TiDB that Wavetank has found before. */
export interface KnownDefect {
  /** What goes wrong, in a sentence or two. */
  readonly description: string;
  /** The number of its issue in pingcap/tidb; absent if none is known. */
  readonly issue?: number;
  /** How that issue differs from the defect, if it does. */
  readonly remark?: string;
  /** Present if it stores wrong data. `known-tidb-defects` does not accept it. */
  readonly corruptsData?: true;
}

/** The outcome of repeating a finding. */
export interface Rate {
  /** Repetitions that had its signature. */
  readonly failed: number;
  /** All repetitions. */
  readonly of: number;
}

const HARM_OF_KIND: Readonly<Record<FindingKind, Harm>> = {
  'wrong result': 'wrong answer',
  inconsistency: 'corrupt data',
  'dead server': 'crash',
  'session panic': 'crash',
  hang: 'no progress',
  'worker panic': 'crash',
  'data race': 'broken rule',
  leak: 'leak',
  'excess memory': 'broken rule',
  'wrong error': 'broken rule',
};

/** The one wrong result that is in the table, and not only in a response. */
export const PARTIAL_WRITE = 'a failed statement changed rows';

export function harmOfFinding({ kind, symptom }: SignatureParts): Harm {
  return symptom === PARTIAL_WRITE ? 'corrupt data' : HARM_OF_KIND[kind];
}

export function worstFirst(a: { kind: FindingKind }, b: { kind: FindingKind }): number {
  return FINDING_KINDS.indexOf(a.kind) - FINDING_KINDS.indexOf(b.kind);
}

/** A finding without its example. */
export type BriefFinding = Pick<
  ContractFinding,
  | 'signature'
  | 'name'
  | 'rule'
  | 'count'
  | 'firstAtUs'
  | 'isExpected'
  | 'label'
  | 'rate'
  | 'knownDefect'
  | 'regression'
>;

export function briefFinding(finding: ContractFinding): BriefFinding {
  const { signature, name, rule, count, firstAtUs, isExpected, rate, knownDefect, regression } =
    finding;
  const optional = {
    ...(finding.label && { label: finding.label }),
    ...(rate && { rate }),
    ...(knownDefect && { knownDefect }),
    ...(regression && { regression }),
  };
  return { signature, name, rule, count, firstAtUs, isExpected, ...optional };
}
