import type { CheckResult, VerdictKind } from '../../checker/checker.ts';
import type { Execution } from '../../checker/contract/execution.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { FindingOrigin } from './finding-origin.ts';

/** The result of `wavetank quota`. */
export interface QuotaReport {
  /** Name and version of this format. */
  readonly schema: 'wavetank.quota/1';
  /** The worst verdict of all targets. */
  readonly verdict: VerdictKind;
  /** The exit code of the process. */
  readonly exitCode: number;
  /** Reason for the verdict, in one sentence. */
  readonly cause: string;
  /** Whether it ran only on the simulation, whose figures are only an estimate. */
  readonly isEstimate: boolean;
  /** Whether the user interrupted it. */
  readonly interrupted: boolean;
  /** The file with the query. */
  readonly file: string;
  /** The checksum of its text; absent up to 0.11.0. */
  readonly sha256?: string;
  /** The query, without its values. */
  readonly sql: string;
  /** The parts of the file that were not sent to the server, each with its line. */
  readonly ignored?: readonly string[];
  /** When it started, in ISO 8601. */
  readonly startedAt: string;
  /** One sweep for each server. */
  readonly targets: readonly TargetSweep[];
  /** The rule of each check, by name. */
  readonly rules: Readonly<Record<string, string>>;
  /** Path of the HTML page; empty if it could not be written. */
  readonly report: string;
}

/** The sweep of one server. */
export interface TargetSweep {
  /** Its host and port, or `simulation`. */
  readonly server: string;
  /** Its product and version, such as `TiDB v8.5.0`. */
  readonly version: string;
  /** Present if `--target` named a `wavetank serve`, and not a real server. */
  readonly isServed?: true;
  /** Present if it is the simulation, whose figures are only an estimate. */
  readonly isEstimate?: true;
  /** The worst verdict of its checks. */
  readonly verdict: VerdictKind;
  /** Every execution of the query, in order. */
  readonly executions: readonly Execution[];
  /**
   * The smallest quota at and above which every execution had the right result; absent if none did.
   */
  readonly sufficientQuotaBytes?: number;
  /** The smallest quota at and above which no execution spilled or failed; absent if unknown. */
  readonly inMemoryQuotaBytes?: number;
  /** The tables of the query that had no rows. If there are any, the sweep advises no quota. */
  readonly emptyTables?: readonly string[];
  /** The settings that were off and kept operators from spilling. */
  readonly spillSwitchesOff?: readonly string[];
  /** The remedies under which every execution completed, at a quota where the query had failed. */
  readonly remedies: readonly { readonly setting: string; readonly quotaBytes: number }[];
  /** The remedies that could not be set on this server, each with the reason. */
  readonly untriedRemedies?: readonly { readonly setting: string; readonly why: string }[];
  /** The results of its checks. */
  readonly checks: readonly CheckResult[];
  /** Its violations of the quota contract, by signature and worst first. */
  readonly findings?: readonly ContractFinding[];
  /** On a real server: their signatures, after those that the sweep expected. */
  readonly expectedNext?: readonly string[];
  /** The server and the command, as its bug reports name them. */
  readonly origin?: FindingOrigin;
  /**
   * The flags with which `replay` and `shrink` reach a real server, by the names of their settings.
   */
  readonly settings?: { readonly target: string };
  /** Each kind of evidence that could not be examined, with the reason. */
  readonly notExamined: readonly string[];
}
