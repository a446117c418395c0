/** What each target adds to the report of a run. */
import { capabilitiesOf, kindNamed } from '../../cases/index.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { markKnownDefects } from '../../checker/contract/known-defects.ts';
import { isRepeatable } from '../../checker/contract/scenario-sql.ts';
import type { FindingOrigin } from '../../reports/model/finding-origin.ts';
import type { NextCommand, RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { skippedCases } from '../../reports/rule-counts.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import type { RunOptions } from '../settings/options.ts';
import { quoted } from '../settings/replay-command.ts';
import { isOpenEnded } from '../settings/run-length.ts';
import { targetOf } from '../settings/target.ts';
import { onIssueVersion } from './compose-ledger.ts';
import { withSpillBlamed } from './compose-memory.ts';
import { withoutLesserFindings } from './lesser-findings.ts';
import type { ReportInput } from './report-input.ts';

export interface Ranking {
  readonly findings: readonly ContractFinding[];
  /** The checks that may give the headline. */
  readonly contenders: readonly CheckResult[];
}

interface TargetReport {
  readonly origin?: Partial<FindingOrigin>;
  /** All that its options say about the version. */
  versionIn(options: RunOptions): string;
  isTidb(version: string): boolean;
  summary?(result: PhasesResult): Pick<RunSummary, 'lostTrace'>;
  ranking(result: PhasesResult): Ranking;
  /** What no check of the run covers. */
  gaps(result: PhasesResult): string[];
  /** Commands for investigating the run from its folder. */
  commands(input: ReportInput, hasFailure: boolean): NextCommand[];
  replayParts?: typeof replayPartsOf;
}

const ON_SIMULATION: TargetReport = {
  origin: { isSimulated: true },
  versionIn: ({ profile }) => profile,
  isTidb: () => true,
  summary: (result) => (hasLostTrace(result) ? { lostTrace: true } : {}),
  // It has no known defects of TiDB, and its replay starts at the earliest violation.
  ranking: ({ contract, checks, memory }) => ({
    findings: contract?.findings ?? [],
    contenders: checks.map((check) => withSpillBlamed(check, memory)),
  }),
  gaps: (result) =>
    hasLostTrace(result)
      ? ['Server internals: their checks were lost with the process of the run.']
      : [
          'Logs: panics are detected at the recover sites; the logs are not scanned.',
          ...skippedCases(result.checks),
        ],
  commands({ options, paths, result }, hasFailure) {
    const folder = quoted(paths.folder);
    const closer = [
      step('Open a SQL prompt at the failure', `serve --at ${quoted(`${paths.folder}@failure`)}`),
      step('Find a smaller run that fails', `shrink ${folder}`),
    ];
    const next = hasFailure ? closer : onIssueVersion(options, result, paths.plan);
    return [step('Run it again', `replay ${folder}`), ...next];
  },
  replayParts: replayPartsOf,
};

const ON_SERVERS: TargetReport = {
  versionIn: (options) => targetOf(options).product,
  isTidb: (version) => version.startsWith('TiDB'),
  ranking({ contract, checks }) {
    const findings = markKnownDefects(contract?.findings ?? []);
    return { findings, contenders: withoutLesserFindings(checks, findings) };
  },
  gaps: () => [
    'Server internals: real servers have no trace, and their Raft, PD and transaction invariants ' +
      'and memory trackers are not checked.',
  ],
  // Without a trace, only the findings can be replayed.
  commands({ paths, result }) {
    if (!result.contract?.findings.some(isRepeatable)) return [];
    const folder = quoted(paths.folder);
    return [
      step('Repeat the findings', `replay ${folder}`),
      step('Find smaller scripts', `shrink ${folder}`),
    ];
  },
};

export function reportOn(options: RunOptions): TargetReport {
  return targetOf(options).isSimulated ? ON_SIMULATION : ON_SERVERS;
}

/** Only the history is left of a run whose process has died. */
function hasLostTrace({ hash }: PhasesResult): boolean {
  return hash === '';
}

function step(purpose: string, words: string): NextCommand {
  return { purpose, command: `npx wavetank ${words}` };
}

/** What a second run of the same trace can add to the report. */
function replayPartsOf(
  { options, result: { plan } }: ReportInput,
  headline: NonNullable<RunReport['headline']>,
  hasFailure: boolean,
): Pick<RunReport, 'awaitsReplay' | 'options'> {
  // An application records its statements as it runs, and a mismatch of generated SQL has a script.
  const isOwnCheck = headline.violated.startsWith(`${options.case}.`);
  const isExplained =
    options.application !== undefined ||
    (isOwnCheck && capabilitiesOf(options.case).explainsMismatches);
  // The page can repeat a failed run without some faults, but it bundles only the built-in cases.
  const canRunInPage = kindNamed(options.case) !== undefined && plan.faults.length > 0;
  return {
    ...(hasFailure && headline.evidence && !isExplained && { awaitsReplay: true }),
    // It omits faults by their position in the plan, which an open-ended run lacks at first.
    ...(canRunInPage && { options: isOpenEnded(options) ? { ...options, plan } : options }),
  };
}
