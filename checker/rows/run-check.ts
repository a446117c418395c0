/**
 * # A check owns its result
 *
 * A *row* is one line of a result below its verdict, such as `money` or `memory`. A check of a
 * whole run decides its rule, counts what it has seen, and writes the text of its row from those
 * counters. No code between the check and the report knows what the counters mean:
 *
 *     observe, judge, count ─▶ counters ─▶ added up over the seeds ─▶ describe ─▶ a row
 *
 * A row also shows the violations of the rules that name it, as `money` does for the ledger's rules
 * (`row-subject.ts`). `catalogue.ts` lists all rows.
 */

import { counted } from '../../base/counted.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { Target } from '../../nemesis/faults/targets.ts';
import type { Harm } from '../../rules/harm.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import type { Label } from '../../rules/label.ts';
import type { RuleDeclaration } from '../../rules/rule.ts';
import type { SituationCounts, SituationName } from '../../rules/situations.ts';
import type { ErrorSummary } from '../causes/error-summary.ts';
import type { CheckCollector } from '../check.ts';
import type { CheckResult, VerdictKind } from '../checker.ts';
import type { Counters } from '../counters.ts';
import type { Op } from '../history.ts';
import type { JudgedFinding } from '../quota/mechanism-counts.ts';
import type { MechanismEvidence } from '../quota/memory-mechanisms.ts';
import type { PressureRecord } from '../quota/pressure-record.ts';
import type { Downtime, RecoveryPeriod } from '../recovery/summary.ts';

export interface RunCheck<Counted extends Counters = Counters> {
  /** The name of its row, and of its counters in JSON. */
  readonly name: string;
  /** The rule that it decides itself. */
  readonly rule?: OwnRule;
  /** Whether its row states damage to data, whichever check of a run with this row has seen it. */
  readonly isOfData?: true;
  /** Called once for each run. */
  start(): StartedCheck<Counted>;
  /** Gets the counters of one run, or their sums over a soak. */
  describe(counters: Counted, verdicts: RowVerdicts): Described;
  /** How often its situations arose, from the same counters. Those with 0 were not tested. */
  situations?(counters: Counted): SituationCounts;
}

export interface OwnRule extends Omit<RuleDeclaration, 'when' | 'check' | 'subject'> {
  /** The name of the check, such as `faults.took-effect`. */
  readonly id: string;
  readonly subject: SituationName;
}

export interface StartedCheck<Counted extends Counters> {
  /** Gets each operation of the history when it has completed. */
  observe?(op: Op): void;
  /** Reports the violations of its rule at the end of the run. */
  judge?(collector: CheckCollector, faults: readonly FaultRecord[]): JudgedCases;
  /** Also called for the reports during a run. Undefined if the row does not concern this run. */
  count(run: RunFacts): Counted | undefined;
}

export interface JudgedCases {
  readonly examined: number;
  readonly skipped?: number;
}

/** What a run has recorded, on any target. */
export interface RunFacts {
  /** Operations of the workload, by outcome. */
  readonly operations: Readonly<Record<Op['outcome'], number>>;
  /** Only of the ledger: its committed transfers, and the verifications that returned a total. */
  readonly ledger: { readonly transfers: number; readonly verifications: number } | undefined;
  /** Only of the ledger: N of the scale 1/N of its memory, and whether the user gave its rows. */
  readonly size?:
    | { readonly scale: number; readonly isRequested: boolean; readonly nodes: readonly Target[] }
    | undefined;
  /** All that were injected, including fault points. */
  readonly faults: readonly FaultRecord[];
  /** Those that took effect, without fault points. */
  readonly effectiveFaults: readonly FaultRecord[];
  /** The nemeses of a run on real servers, where a missing tool can keep one from acting. */
  readonly nemeses?: readonly string[] | undefined;
  /** Absent if the clients wait by design. */
  readonly downtime: readonly Downtime[] | undefined;
  /** What happened to regions in the safety phase; absent on real servers. */
  readonly regions?: RegionEvents | undefined;
  /** In order of their start. */
  readonly pressure: readonly PressureRecord[];
  /** Absent unless the servers are TiDB. */
  readonly mechanisms?: MechanismEvidence | undefined;
  readonly checks: readonly CheckResult[];
  readonly findings?: readonly JudgedFinding[] | undefined;
  readonly errors: ErrorSummary | undefined;
  readonly recovery: readonly RecoveryPeriod[];
  readonly measured: PerformanceSamples;
}

export type RegionEvents = {
  readonly leaderTransfers: number;
  readonly elections: number;
  readonly splits: number;
  readonly merges: number;
};

/** Samples of the performance of a run. */
export interface PerformanceSamples {
  /** Of the most frequent operation, in intervals without a fault. */
  readonly load: readonly { readonly perSecond: number; readonly latencyUs: number | undefined }[];
  /** The peak of each verification that no memory limit has restricted, and the rows of its table. */
  readonly verifications: readonly { readonly bytes: number; readonly rows: number }[];
  /** The resident memory of the largest TiDB in each interval; empty unless Wavetank started it. */
  readonly residentBytes: readonly number[];
}

/** The verdicts of the checks that a row covers. */
export interface RowVerdicts {
  /** The worst violation. In a soak it has its seed. */
  readonly violation: RowViolation | undefined;
  /** Number of runs that have these counters. */
  readonly runs: number;
  /** Of those, the runs in which one of the checks could not decide. */
  readonly undecided: number;
  /** Of those, the runs that ended before their final checks. */
  readonly endedEarly: number;
  /** Whether the run is still in progress. */
  readonly isRunning: boolean;
}

export interface Described {
  /** Absent if there is nothing to say. */
  readonly row?: Omit<ResultRow, 'name'> | undefined;
}

/** A row below the verdict. The terminal, Markdown, JUnit and the page show the same. */
export interface ResultRow {
  readonly name: string;
  /** The verdict that its first line states. */
  readonly verdict?: VerdictKind;
  readonly lines: readonly string[];
  /** If present, a page folds the lines after the first under this summary. */
  readonly foldedAs?: string;
  /** Breakdowns, which the terminal shows only with `--verbose`. */
  readonly details?: readonly string[];
}

/**
 * The start of a row. Only if its checks have passed does it have the words of success. Otherwise
 * it says what went wrong, and then gives the figures.
 */
export function verdictRow(
  verdicts: RowVerdicts,
  success: string,
  figures: string,
): Pick<ResultRow, 'verdict' | 'lines'> {
  const { violation, undecided, isRunning } = verdicts;
  if (violation?.harm !== undefined) {
    const { isExpected, label, seed } = violation;
    const where = seed === undefined ? '' : `, as in seed ${seed}`;
    const lines = [[describeHarm(violation, label) + where, figures].filter(Boolean).join('; ')];
    return isExpected ? { lines } : { verdict: 'invalid', lines };
  }
  if (isRunning) return { lines: [`checked when the run ends; so far ${figures}`] };
  if (undecided === 0) return { verdict: 'valid', lines: [success] };
  return { verdict: 'unknown', lines: [`not fully checked; ${whyUndecided(verdicts)}`, figures] };
}

function whyUndecided({ runs, undecided, endedEarly }: RowVerdicts): string {
  const subject = runs === 1 ? 'the run' : counted(undecided, 'seed');
  return `${subject} ${endedEarly === undecided ? 'ended early' : 'left too little evidence'}`;
}

/** What a row says of a violation. */
export interface RowViolation {
  readonly rule: string;
  readonly harm: Harm;
  /** Which part broke the rule; absent if that is not known. */
  readonly site?: string;
  /** Only in a soak. */
  readonly seed?: string;
  /** Present if `expected-findings` accepts it, or if its label does not fail the run. */
  readonly isExpected?: true;
  /** Only with `--base`. */
  readonly label?: Label['name'];
}
