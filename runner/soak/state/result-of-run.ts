/** Turns the end of a run into the result of its seed. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { countsAsFault } from '../../../nemesis/faults/fault-kinds.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { targetName } from '../../../reports/wording/target-name.ts';
import type { Violation } from '../../../rules/violation.ts';
import { stoppedAt } from '../../phases/early-end.ts';
import type { RunOptions } from '../../settings/options.ts';
import { replayCommand } from '../../settings/replay-command.ts';
import { identify } from '../../signatures/signature.ts';
import { summaryOf, withoutVerdict } from '../../signatures/violations.ts';
import { signaturesOf } from '../../store/json-fields.ts';
import { FILES, RunFolder, runsIn } from '../../store/run-folder.ts';
import { passedUntilInterrupt, type RunEnd } from '../../worker/run-in-worker.ts';
import type { Reach, SeedResult } from '../folder/seed-result.ts';
import { outcomeOfRun, verdictOfOutcome } from '../folder/soak-outcome.ts';
import { adviceOf, expectedOfRun } from '../summary/expected-findings.ts';
import { coverageOfRun } from '../summary/soak-coverage.ts';
import { dimensionsOfRun } from '../summary/soak-dimensions.ts';
import { combinedInRun, reachedByRun } from '../summary/soak-reachability.ts';

/** The result of a seed before it is written to the results log. */
export type SeedEnd = Omit<SeedResult, 'soakSeconds'>;

/** The outcome of a run or of its replay. */
export type Ending = Pick<
  SeedResult,
  'outcome' | 'check' | 'cause' | 'signature' | 'also' | 'further' | 'headline'
>;

export function resultOfRun(
  options: RunOptions,
  finding: Ending,
  summary: RunSummary | undefined,
  out: string,
  compared: boolean,
): SeedEnd {
  const end = summary?.endedEarly;
  const reason = end?.reason;
  const runDir = summary?.runDir ?? runsIn(out).at(-1) ?? out;
  // A run on real servers adds the options that depend on them.
  const isSettled = summary?.servers !== undefined && existsSync(join(runDir, FILES.run));
  const used = isSettled ? new RunFolder(runDir).readRecord().options : options;
  const ran = end === undefined ? used : stoppedAt(used, end);
  const violations = violationsOf(finding, summary);
  return {
    ...finding,
    ...(violations.length > 0 && { violations }),
    ...((reason === 'wall-time' || reason === 'interrupt') && { endedEarly: true }),
    seed: options.seed,
    verdict: verdictOfOutcome(finding.outcome),
    command: replayCommand(ran, join(runDir, FILES.plan)),
    runDir,
    ...(summary?.profile && { target: targetName(summary) }),
    ...(summary?.base && { base: summary.base }),
    ...(summary && expectedOfRun(summary)),
    ...(summary && adviceOf([summary])),
    ...(summary && dimensionsOfRun(summary)),
    ...(summary?.servers?.shortfalls[0] && { shortfalls: summary.servers.shortfalls }),
    ...(summary?.servers?.earlierSeeds && { earlierSeeds: summary.servers.earlierSeeds }),
    hash: summary?.hash ?? '',
    compared,
    simulatedSeconds: summary?.simulatedSeconds ?? 0,
    wallSeconds: summary?.wallSeconds ?? 0,
    peakMemoryBytes: summary?.peakMemoryBytes ?? 0,
    nemeses: options.nemeses,
    ...(summary && { reach: reachOf(summary) }),
    ...(summary === undefined
      ? {}
      : { ...coverageOfRun(summary), ...reachedByRun(summary.cluster), ...combinedInRun(summary) }),
  };
}

/** Those of its run, after what has happened to its worker or to its replay. */
function violationsOf(finding: Ending, summary: RunSummary | undefined): Violation[] {
  const { outcome, check, cause, signature } = finding;
  const ofRun = summary?.violations ?? [];
  if (outcome === 'valid') return ofRun.filter(({ isExpected }) => isExpected);
  if (signature) return [...ofRun];
  const own =
    outcome === 'mismatch'
      ? summaryOf(identify({ name: check, cause }), { check, cause, harm: 'broken rule' })
      : withoutVerdict(check, cause);
  return [own, ...ofRun];
}

function reachOf({ case: name, operations, faults, cluster }: RunSummary): Reach {
  const { ok, fail, info } = operations;
  return {
    case: name,
    operations: ok + fail + info,
    faults: faults.filter(countsAsFault).length,
    events: {
      elections: cluster?.elections ?? 0,
      splits: cluster?.splits ?? 0,
      merges: cluster?.merges ?? 0,
      'moved replicas': cluster?.peerMoves ?? 0,
      'outages of PD': cluster?.tsoOutages ?? 0,
    },
  };
}

export function findingOfRun(end: Exclude<RunEnd, { readonly kind: 'stopped' }>): Ending {
  if (end.kind !== 'verdict') return { outcome: end.kind, check: 'worker', cause: end.cause };
  const { check, cause, headline, violations } = end.summary;
  const outcome = passedUntilInterrupt(end.summary) ? 'valid' : outcomeOfRun(end.summary);
  if (outcome === 'valid') return { outcome, check: '', cause };
  return {
    outcome,
    check: check || 'run',
    cause,
    ...signaturesOf(violations),
    ...(headline?.evidence && { headline }),
  };
}
