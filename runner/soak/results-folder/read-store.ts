import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { linkTo } from '../../../reports/html/link.ts';
import type { FailureGroup, ShownFailure } from '../../../reports/model/failure-group.ts';
import type { Headline } from '../../../reports/model/run-summary.ts';
import type {
  Indexed,
  IndexedRun,
  IndexedSoak,
  StoreIndex,
} from '../../../reports/model/store-index.ts';
import { shortened } from '../../../reports/terminal/terminal.ts';
import { testedByRun } from '../../../reports/wording/target-name.ts';
import type { Violation } from '../../../rules/violation.ts';
import { labelOf, labelOfRun } from '../../settings/case-name.ts';
import { signaturesOf } from '../../store/json-fields.ts';
import { FILES, RunFolder, runsIn } from '../../store/run-folder.ts';
import { latestReport, type RunStatus, readRunStatus } from '../../store/run-status.ts';
import { nightStampOf } from '../folder/night-stamp.ts';
import { SOAK_FILES, SoakFolder } from '../folder/soak-folder.ts';
import type { SoakRecord } from '../folder/soak-record.ts';
import { formatShard } from '../folder/soak-seeds.ts';
import { readSoak } from '../state/read-soak.ts';
import { linksOfFailures, withReplay } from '../summary/failure-links.ts';
import { describeNotSeen } from '../summary/soak-history.ts';
import type { SoakReport } from '../summary/soak-report.ts';
import { rowsOfSoak } from '../summary/soak-rows.ts';
import { targetOfSoak } from '../summary/soak-target.ts';
import { testedBySoak } from '../summary/soak-totals.ts';
import { digestOfPlan, settingsOfPlan, settingsOfRun, verdictsOfSeeds } from './what-was-tested.ts';

const COMMIT_CHARS = 8;
const CAUSE_CHARS = 240;
/** Cause shown for a soak that is still running or was killed. */
const UNFINISHED = 'not finished';

/**
 * Reads the runs and soaks of a store, including the runs saved by its soaks. Damaged ones are
 * at best unknown.
 *
 * @param elsewhere additional soak folders, which may be outside the store
 */
export function readStore(out: string, elsewhere: readonly string[] = []): StoreIndex {
  const all = [
    ...SoakFolder.openAll(resolve(out)),
    ...elsewhere.flatMap((path) => SoakFolder.openAny(resolve(path)) ?? []),
  ];
  const soaks = [...new Map(all.map((soak) => [soak.path, soak])).values()];
  const kept = soaks.flatMap((soak) =>
    soak.savedRunFolders().flatMap((path) => indexRun(out, path, basename(soak.path))),
  );
  const runs = runsIn(out).flatMap((path) => indexRun(out, path, ''));
  return {
    runs: [...runs, ...kept].sort(newestFirst),
    soaks: soaks.map((soak) => indexSoak(out, soak)).sort(newestFirst),
  };
}

/** The readable soaks of a store, newest first, without reading their runs. */
export function readSoaks(out: string): IndexedSoak[] {
  return SoakFolder.openAll(out)
    .flatMap((soak) => ifPossible(() => indexSoak(out, soak)) ?? [])
    .sort(newestFirst);
}

function newestFirst(a: Indexed, b: Indexed): number {
  if (a.startedAt === b.startedAt) return a.name < b.name ? 1 : -1;
  return a.startedAt < b.startedAt ? 1 : -1;
}

/** The index row of a run; empty if the folder is no run. */
export function indexRun(out: string, path: string, soak: string): IndexedRun[] {
  let status: RunStatus;
  try {
    status = readRunStatus(new RunFolder(path));
  } catch (error) {
    return indexDamagedRun(out, path, soak, error instanceof Error ? error.message : String(error));
  }
  const { options, startedAt, summary, versions, state, verdict, cause } = status;
  // With an explicit plan or a short run, the nemeses that ran differ from those requested.
  const ran = new Set(summary?.faults.map(({ nemesis }) => nemesis) ?? options.nemeses);
  const defects = summary?.seededDefects?.map(({ name }) => name).join(', ');
  const nemeses = ran.size === 0 ? 'no nemesis' : [...ran].join(', ');
  const row: IndexedRun = {
    name: basename(path),
    startedAt,
    soak,
    case: labelOfRun(options),
    ...(summary && { tested: testedByRun(summary) }),
    seed: options.seed,
    settings: settingsOfRun(options),
    ...(summary?.endedEarly && { endedEarlyAtSeconds: summary.endedEarly.atSeconds }),
    verdict,
    cause: state !== 'finished' && verdict === 'invalid' ? `(${state}) ${cause}` : cause,
    simulatedSeconds: summary?.simulatedSeconds ?? 0,
    wallSeconds: summary?.wallSeconds ?? 0,
    configuration: `${options.preset}, ${nemeses}`,
    commit: versions.commit?.slice(0, COMMIT_CHARS) ?? '',
    ...(versions.ciRun && { ciRun: versions.ciRun }),
    signature: signaturesOf(summary?.violations).signature,
    ...(summary?.violations && { violations: summary.violations.map(withShortCause) }),
    ...(defects === undefined ? {} : { defects }),
    report: existsSync(join(path, FILES.html)) ? linkTo(join(path, FILES.html), out) : '',
    folder: linkTo(path, out),
  };
  return [row];
}

/** The name of its folder says what the run was, and its report may still say that it failed. */
function indexDamagedRun(out: string, path: string, soak: string, problem: string): IndexedRun[] {
  const name = basename(path);
  const [, time, seed] = /^(\d{8}T\d{6}Z)-(\d+)/.exec(name) ?? [];
  // A running soak may just have deleted the run.
  if (time === undefined || seed === undefined || !existsSync(join(path, FILES.run))) return [];
  const summary = latestReport(new RunFolder(path))?.summary;
  const failure = summary?.verdict === 'invalid' ? summary : undefined;
  const page = join(path, FILES.html);
  const row: IndexedRun = {
    name,
    startedAt: time.replace(/(....)(..)(..)T(..)(..)(..)Z/, '$1-$2-$3T$4:$5:$6.000Z'),
    soak,
    case: basename(dirname(path)),
    seed,
    verdict: failure?.verdict ?? 'unknown',
    cause: failure ? `(damaged) ${failure.cause}` : problem.replace(join(path, sep), ''),
    simulatedSeconds: 0,
    wallSeconds: 0,
    configuration: '',
    commit: '',
    signature: signaturesOf(failure?.violations).signature,
    ...(failure?.violations && { violations: failure.violations.map(withShortCause) }),
    report: existsSync(page) ? linkTo(page, out) : '',
    folder: linkTo(path, out),
  };
  return [row];
}

/** Undefined for a soak that has not ended, unless it has failed already. */
function reportSoFar(soak: SoakFolder): SoakReport | undefined {
  const { status, report } = readSoak(soak);
  const hasVerdict = status === 'ended' || status === 'damaged' || report.verdict === 'invalid';
  return hasVerdict ? report : undefined;
}

export function indexSoak(out: string, soak: SoakFolder, report = reportSoFar(soak)): IndexedSoak {
  const { path, record } = soak;
  const { commit } = record.versions;
  const page = [SOAK_FILES.page, SOAK_FILES.text].map((name) => soak.file(name)).find(existsSync);
  const outcomes = Object.entries(report?.seeds.outcomes ?? {}).filter(([, n]) => n > 0);
  return {
    name: basename(path),
    ...nightStampOf(record),
    case: labelOf(record.plan.case),
    tested: report ? testedBySoak(report) : targetOfSoak(record.plan),
    outcomes,
    unsavedSeeds: Math.max(0, (report?.seeds.done ?? 0) - soak.savedRunFolders().length),
    ...standingOf(record, report),
    simulatedSeconds: report?.simulatedSeconds ?? 0,
    wallSeconds: report?.wallSeconds ?? 0,
    seeds: record.seeds,
    planDigest: digestOfPlan(record),
    settings: settingsOfPlan(record.plan),
    ...(report && verdictsOfSeeds(soak, report)),
    ...(record.shard && { shard: formatShard(record.shard) }),
    runTimeUs: record.plan.swarm.runTime.toUs,
    ...(commit && { commit: commit.slice(0, COMMIT_CHARS) }),
    harms: report?.harms ?? [],
    failures: report?.failures.map((failure) => indexFailure(soak, failure)) ?? [],
    earlierSoaks: report?.earlierSoaks ?? 0,
    links: report ? linksOfFailures({ ...report, folder: path }, out) : {},
    notSeen: (report?.notSeen ?? []).map((one) => ({
      signature: one.signature,
      ...(one.also && { also: one.also }),
      text: describeNotSeen(one),
    })),
    rows: report === undefined ? [] : rowsOfSoak(report),
    summary: page === undefined ? '' : linkTo(page, out),
    folder: linkTo(path, out),
  };
}

/** A shard has only a part of each scenario, so it passes none of them before the merge. */
function standingOf(
  { plan, shard }: SoakRecord,
  report: SoakReport | undefined,
): Pick<IndexedSoak, 'verdict' | 'cause' | 'scenarios'> {
  const decided = (result: Standing | undefined): Standing => {
    if (result === undefined) return { verdict: 'unknown', cause: UNFINISHED };
    const awaitsMerge = plan.scenarios && shard && result.verdict === 'valid';
    if (awaitsMerge)
      return { verdict: 'unknown', cause: `shard ${formatShard(shard)} is not merged` };
    return { verdict: result.verdict, cause: result.cause };
  };
  const scenarios = plan.scenarios?.map(({ name, combinations: planned }) => {
    const result = report?.scenarios?.find((one) => one.name === name);
    const combinations = planned.map((one, at) => ({
      range: one.seeds,
      seeds: result?.combinations[at]?.seeds ?? 0,
      settings: settingsOfPlan(one.plan),
    }));
    return { name, target: result?.target ?? '', ...decided(result), combinations };
  });
  return { ...decided(report), ...(scenarios && { scenarios }) };
}

type Standing = Pick<IndexedSoak, 'verdict' | 'cause'>;

function indexFailure(soak: SoakFolder, failure: FailureGroup): ShownFailure {
  const { headline, smallest, ...group } = failure;
  const isSaved = group.runDir !== '' && existsSync(soak.file(group.runDir));
  return {
    ...(smallest ? group : withReplay(soak.path, group)),
    ...(headline && { headline: withShortEvidence(headline) }),
    violations: group.violations.map(withShortCause),
    runDir: isSaved ? group.runDir : '',
    command: isSaved && smallest ? smallest.command : group.command,
  };
}

/** The index says what was expected and observed, and links to the rest of the evidence. */
function withShortEvidence(headline: Headline): Headline {
  const { sentence, symptom, suspect, violated, rule, evidence } = headline;
  const stated = {
    sentence: shortened(sentence, CAUSE_CHARS),
    ...(symptom && { symptom: shortened(symptom, CAUSE_CHARS) }),
    ...(suspect && { suspect: shortened(suspect, CAUSE_CHARS) }),
    violated,
    rule,
  };
  if (evidence === undefined) return stated;
  const { kind, component } = evidence;
  const expected = shortened(evidence.expected, CAUSE_CHARS);
  const observed = shortened(evidence.observed, CAUSE_CHARS);
  return { ...stated, evidence: { kind, component, expected, observed } };
}

/** The index has thousands of violations, and links to their whole text. */
function withShortCause(violation: Violation): Violation {
  return { ...violation, cause: shortened(violation.cause, CAUSE_CHARS) };
}
