import type { ErrorSummary } from '../../checker/causes/error-summary.ts';
import type { ExpectedViolation, VerdictKind } from '../../checker/checker.ts';
import type { BriefFinding } from '../../checker/contract/finding.ts';
import type { RecoveryPeriod } from '../../checker/recovery/summary.ts';
import type { ClusterCounters } from '../../cluster/surface.ts';
import type { RuleCounts } from '../../rules/collector.ts';
import type { Evidence } from '../../rules/evidence.ts';
import type { Violation } from '../../rules/violation.ts';
import type { BaseComparison } from './base-comparison.ts';
import type { ServersSummary } from './real-cluster.ts';
import type { ResultCounters } from './result-counters.ts';

/** The result of a run. Seconds are virtual unless the name says otherwise. */
export interface RunSummary extends FailureAdvice {
  /** Name and version of this format. */
  readonly schema: 'wavetank.run/1';
  /** The worst verdict of all checks. */
  readonly verdict: VerdictKind;
  /** The exit code of the process; `wavetank --help` lists them. */
  readonly exitCode: number;
  /** Reason for the verdict, in one sentence. Never empty. */
  readonly cause: string;
  /** The check that decided the verdict; empty if the run is valid. */
  readonly check?: string;
  /** Name of the case. */
  readonly case: string;
  /** The simulated TiDB version, such as `v8.5.0`, or the product and version of real servers. */
  readonly profile: string;
  /** Present if the simulated cluster behaved like MySQL, for an application. */
  readonly simulatesMysql?: true;
  /** Scale of the run, such as `1/64` or `1`. */
  readonly scale: string;
  /** Name of the preset: `oom` or `hot`. */
  readonly preset: string;
  /** The 64-bit seed as a decimal string, because a JSON number would lose digits. */
  readonly seed: string;
  /** Seeded defects that were enabled, so that a failure is expected; absent if there are none. */
  readonly seededDefects?: readonly SeededDefect[];
  /** The comparison with the build that `--base` names; absent without that flag. */
  readonly base?: BaseComparison;
  /** The main result with its evidence; absent if the run is valid. */
  readonly headline?: Headline;
  /**
   * Each distinct violation with its harm, or the reason for no verdict. The first has decided the
   * verdict, and expected ones are included. Absent if there is none.
   */
  readonly violations?: readonly Violation[];
  /** Trace hash at the end of the run: 16 hexadecimal digits; empty without a trace. */
  readonly hash: string;
  /** Present if the process of a simulated run died, so that only its history was checked. */
  readonly lostTrace?: true;
  /** Duration of the run in virtual time; wall time on real servers. */
  readonly simulatedSeconds: number;
  /** Present if the workload ended before the run time was over. */
  readonly endedEarly?: EarlyEnd;
  /** Present if an interrupt kept the run from completing. */
  readonly interrupted?: true;
  /** Present if that interrupt stopped it at once, without the final reads. */
  readonly aborted?: true;
  /** Wall time that the run took. */
  readonly wallSeconds: number;
  /** Number of simulated events; 0 on real servers. */
  readonly events: number;
  /** Peak resident memory of the Wavetank process, in bytes. */
  readonly peakMemoryBytes: number;
  /** Number of workload operations by outcome. */
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Operations in flight when the run was stopped; absent if there were none. */
  readonly unfinishedOperations?: number;
  /** Number of ledger verifications that returned a total, and that failed. */
  readonly verifications: { readonly ok: number; readonly failed: number };
  /** The faults that were injected. */
  readonly faults: readonly SummaryFault[];
  /** Counters of events in the simulated cluster; absent on real servers. */
  readonly cluster?: ClusterCounters;
  /** Versions, commits and shortfalls of a run on real servers. */
  readonly servers?: ServersSummary;
  /** Tracked memory and quota actions; absent on real servers. */
  readonly memory?: MemorySummary;
  /** The counters of its checks, from which the rows of the result are written. */
  readonly counters: ResultCounters;
  /** The load in each rest, in each long outage of a minority, and after the heal. */
  readonly recovery?: readonly RecoveryPeriod[];
  /** How often each requested style, schema change, table feature and switch was in effect. */
  readonly dimensions?: Readonly<Record<string, number>>;
  /** Likely mistakes of a user's case, such as reading a column that a row lacks. */
  readonly caseWarnings?: readonly string[];
  /** The keys at the top of the configuration that do not apply to this run. */
  readonly leftOut?: readonly string[];
  /** The causes of its errors; absent for an application. */
  readonly errors?: ErrorSummary;
  /** Of generated SQL: the operators and edge cases that met, as in `UNION: NULL on the left`. */
  readonly sqlCombinations?: readonly string[];
  /**
   * The findings of the quota contract, worst first: on real TiDB servers, and of the case
   * `memory`.
   */
  readonly findings?: readonly BriefFinding[];
  /** The result of each check. */
  readonly checks: readonly SummaryCheck[];
  /** Folder of the run. */
  readonly runDir: string;
  /** Path of the HTML report; empty if it could not be written. */
  readonly report: string;
  /** One message for each report file that could not be rendered. */
  readonly warnings?: readonly string[];
}

/** What a user can do about a failure. */
export interface FailureAdvice {
  /** The entries that `expected-findings` lacks to accept its violations; absent without any. */
  readonly unexpected?: readonly string[];
  /** Those of them that are offered: none that would accept lost or corrupt data, or its cause. */
  readonly acceptable?: readonly string[];
  /** Present if a built-in case failed in a simulation, without a seeded or modelled defect. */
  readonly isWavetankDefect?: true;
}

/** The main result of a run. */
export interface Headline {
  /** The cause in one sentence, or the symptom if only that is known. */
  readonly sentence: string;
  /** The violated check, invariant (`raft.one-leader`) or sub-rule. */
  readonly violated: string;
  /** Its rule in one line; empty if it has none. */
  readonly rule: string;
  /** The facts that show it; absent if the verdict is unknown. */
  readonly evidence?: Evidence;
  /** The check's own violation, if the sentence states a cause that was traced from it. */
  readonly symptom?: string;
  /** When that cause or a suspect happened, in µs from the start of the run. */
  readonly stepAtUs?: number;
  /** A faulty step without a proven link to the violation; the evidence is then of that step. */
  readonly suspect?: string;
}

/** Why a workload ended before its run time was over. */
export type EarlyEndReason =
  | 'wall-time'
  | 'stop-at'
  | 'panic'
  | 'interrupt'
  | 'memory'
  | 'disk'
  | 'faults';

/** The early end of a workload, which was followed by the heal, the final reads and all checks. */
export interface EarlyEnd {
  /**
   * Planned: `wall-time` (`--for`), `stop-at` or `panic` (`--on-panic=finish`). Not planned:
   * `interrupt`, or a shortage of `memory`, of `disk` space or of room for more `faults`.
   */
  readonly reason: EarlyEndReason;
  /** Virtual time since the safety phase began. */
  readonly atSeconds: number;
}

/** A check in the summary. */
export interface SummaryCheck {
  /** Name of the check, such as `ledger.total-zero`. */
  readonly name: string;
  /** Verdict of this check. */
  readonly verdict: VerdictKind;
  /** The violation, or why the check could not decide; empty if it is valid. */
  readonly cause: string;
  /** Number of cases that it examined. */
  readonly examined?: number;
  /** Singular noun for one such case, such as `transfer`. */
  readonly unit?: string;
  /** False if it is valid only because it examined no case. */
  readonly exercised?: boolean;
  /** Number of cases that it left out, for the reason that its rule states; absent if none. */
  readonly skipped?: number;
  /** The counts of its sub-rules or invariants, if it has any. */
  readonly rules?: readonly RuleCounts[];
  /** Id of the violated rule, if it is invalid. */
  readonly rule?: string;
  /** Tells apart violations of that rule: the name of an anomaly, or the words of a server. */
  readonly variant?: string;
  /** Ids of its other violated rules; absent if there are none. */
  readonly alsoViolated?: readonly string[];
  /** Present if it could not decide because of an expected violation. */
  readonly isCutShort?: true;
  /** Its violations that the configuration expects, which do not count for its verdict. */
  readonly expected?: readonly ExpectedViolation[];
}

/** A defect that was deliberately enabled in the simulated cluster. */
export interface SeededDefect {
  /** Its name, as given to `--bug`. */
  readonly name: string;
  /** The rule that it breaks, in one line. */
  readonly effect: string;
}

/** A fault in the summary; `at` and `until` in seconds of virtual time. */
export interface SummaryFault {
  /** The nemesis that planned it. */
  readonly nemesis: string;
  /** Kind of fault, such as `kill`. */
  readonly fault: string;
  /** The target as written in the plan. */
  readonly target: string;
  /** The node that was affected; for a role such as `pd-leader`, the node that had it. */
  readonly hit: string;
  /** When it was injected, in seconds from the start of the run. */
  readonly at: number;
  /** When it ended, in seconds from the start of the run. */
  readonly until: number;
  /** Whether it was observed to affect its target. */
  readonly tookEffect: boolean;
  /** The work in flight inside which it began, if it was timed to. */
  readonly during?: 'commit' | 'spill';
  /** Whether another fault prevented it. */
  readonly crowdedOut: boolean;
  /** Present if it had nothing to act on, such as a scheduler that can move no peer. */
  readonly wasIdle?: true;
  /** Whether it was observed to end after it was healed. */
  readonly healed: boolean;
}

/** Memory usage of a run against its quota. */
export interface MemorySummary {
  /** The quota of most statements, in bytes. */
  readonly quota: number;
  /** Peak tracked memory, in bytes. */
  readonly peakTracked: number;
  /** Number of quota actions by name, such as `spill` and `cancel`. */
  readonly actions: Readonly<Record<string, number>>;
}
