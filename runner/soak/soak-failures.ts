/** The failures of a soak: its violations, grouped, ranked, and each with the seed to look at. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { quoted } from '../../base/format-command.ts';
import { groupBy } from '../../base/group-by.ts';
import { causeKeyOf } from '../../reports/failures/cause-key.ts';
import {
  type GroupedFailure,
  groupFailures,
  type Occurrence,
} from '../../reports/failures/group.ts';
import type { KnownCauses } from '../../reports/failures/novelty.ts';
import { harmsOf, worstFailureFirst } from '../../reports/failures/rank.ts';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import type { FailureAdvice } from '../../reports/model/run-summary.ts';
import { OUTCOMES } from '../../reports/model/soak-outcome.ts';
import { harmsData } from '../../rules/harm.ts';
import { keyOf } from '../../rules/identity.ts';
import type { Violation } from '../../rules/violation.ts';
import { portablePath } from '../settings/project-path.ts';
import { FILES } from '../store/run-folder.ts';
import { readShrinkReport, shrunkPaths } from '../store/shrunk-files.ts';
import { entryOf, identityInEntry, isListed } from '../store/signatures/entry.ts';
import { adviceOf } from './expected-findings.ts';
import { bySeed, type SeedResult } from './results-log.ts';

/** Seeds listed with each failure. */
const SEEDS_LISTED = 20;

const FAILS_EARLIER = 'another failure decides the verdict of each of its runs';

export interface FailureContext {
  /** The folder of the soak. */
  readonly path: string;
  readonly seededDefects: readonly string[];
  /** The causes of earlier soaks. */
  readonly known: KnownCauses | undefined;
  /** Whether its unknown seeds are within `--max-unknown`. */
  readonly toleratesUnknown: boolean;
}

export function failuresOfSoak(
  results: readonly SeedResult[],
  context: FailureContext,
): FailureGroup[] {
  const failed = results.filter(({ outcome }) => outcome !== 'valid');
  return groupFailures(failed, (violation) => context.known?.since(violation) !== undefined)
    .map((failure) => groupOf(failure, context))
    .sort(worstFailureFirst);
}

/** The violations of some seeds, each with its seed; those of the better examples first. */
export function violationsOfSeeds(results: readonly SeedResult[]): Violation[] {
  const harmed = results.filter(({ violations }) => violations !== undefined);
  return harmed.sort(betterExampleFirst).flatMap((run) => seenIn(run, run.violations ?? []));
}

/** Each identity once, with its first example. */
export function distinct(violations: readonly Violation[]): Violation[] {
  return [...groupBy(violations, keyOf).values()].map(([first]) => first);
}

function seenIn(run: SeedResult, violations: readonly Violation[]): Violation[] {
  return violations.map((one) => ({ ...one, seed: run.seed, runDir: run.runDir }));
}

/** The run to investigate was saved, and is short. */
export function betterExampleFirst(a: SeedResult, b: SeedResult): number {
  return (
    Number(a.runDir === '') - Number(b.runDir === '') ||
    a.simulatedSeconds - b.simulatedSeconds ||
    bySeed(a, b)
  );
}

/** The page of a run shows the failure that has decided its verdict. */
function isDeciding({ run, violations }: Occurrence<SeedResult>): boolean {
  return violations.some((one) => one === run.violations?.[0]);
}

function groupOf(failure: GroupedFailure<SeedResult>, context: FailureContext): FailureGroup {
  const { path, seededDefects, known, toleratesUnknown } = context;
  const key = causeKeyOf(failure[0].cause);
  const isOther = ({ cause }: Occurrence<SeedResult>): boolean => causeKeyOf(cause) !== key;
  const occurrences = failure.toSorted(
    (a, b) =>
      OUTCOMES.indexOf(b.run.outcome) - OUTCOMES.indexOf(a.run.outcome) ||
      Number(a.run.runDir === '') - Number(b.run.runDir === '') ||
      Number(isDeciding(b)) - Number(isDeciding(a)) ||
      Number(isOther(a)) - Number(isOther(b)) ||
      betterExampleFirst(a.run, b.run),
  ) as GroupedFailure<SeedResult>;
  const [example] = occurrences;
  const { outcome, verdict, command, runDir, headline, earlierSeeds } = example.run;
  const { signature, check, cause } = shownIn(example);
  const seen = occurrences.flatMap(({ run, violations }) => seenIn(run, violations));
  const harms = harmsOf(seen);
  const seeds = [...new Set(occurrences.map(({ run }) => run.seed))];
  const also = new Set(occurrences.map((one) => shownIn(one).signature));
  also.delete(signature);
  const knownSince = known?.since(failure[0].cause);
  const { acceptable, ...advice } = adviceOf(occurrences.map(adviceOn));
  const report = join(path, runDir, FILES.html);
  return {
    signature,
    outcome,
    verdict,
    count: seeds.length,
    harms,
    violations: distinct([...seen.filter((one) => causeKeyOf(one) === key), ...seen]),
    ...(outcome === 'unknown' && toleratesUnknown && { isTolerated: true }),
    ...(knownSince && { knownSince }),
    ...(verdict === 'invalid' && seededDefects.length > 0 && { seededDefects }),
    seeds: seeds.slice(0, SEEDS_LISTED),
    check,
    cause,
    ...(headline && isDeciding(example) && { headline }),
    ...advice,
    ...(acceptable && !harmsData(harms[0]?.harm) && { acceptable }),
    command: withPlanIn(join(path, runDir), command),
    runDir,
    ...(earlierSeeds && { earlierSeeds }),
    ...(also.size > 0 && { also: [...also] }),
    ...(runDir !== '' && existsSync(report) && { report }),
    ...(isDeciding(example) ? smallestOf(join(path, runDir)) : { notShrunk: FAILS_EARLIER }),
  };
}

/** The violation that stands for a failure in one run. */
function shownIn(occurrence: Occurrence<SeedResult>): Violation {
  const { run, cause } = occurrence;
  const [deciding = cause] = run.violations ?? [];
  return isDeciding(occurrence) ? { ...deciding, check: run.check, cause: run.cause } : cause;
}

/** The lines that accept one failure must not accept another of the same run. */
function adviceOn({ run, violations }: Occurrence<SeedResult>): FailureAdvice {
  const accepts = (some: readonly Violation[], entry: string): boolean =>
    some.some((one) => isListed(entryOf(one), [entry]));
  // A finding has further entries, for what it hides and for the other symptoms of its defect.
  const firstFinding = run.violations?.find(({ finding, isExpected }) => finding && !isExpected);
  const ownsRest = (entry: string): boolean => {
    const owner = (identityInEntry(entry).finding && firstFinding) ?? run.violations?.[0];
    return violations.some((one) => one === owner) && !accepts(run.violations ?? [], entry);
  };
  const own = (entries: readonly string[] = []): string[] =>
    entries.filter((entry) => accepts(violations, entry) || ownsRest(entry));
  return {
    unexpected: own(run.unexpected),
    acceptable: own(run.acceptable),
    ...(run.isWavetankDefect && { isWavetankDefect: true }),
  };
}

/** A failure whose commands name the folder where its soak is now. */
export function movedTo(folder: string, group: FailureGroup): FailureGroup {
  const run = join(folder, group.runDir);
  return {
    ...group,
    command: withPlanIn(run, group.command),
    ...(group.smallest && smallestOf(run)),
  };
}

/** A merge or a queue has moved the run, and its plan with it. */
function withPlanIn(runDir: string, command: string): string {
  const flag = quoted(`--plan=${portablePath(join(runDir, FILES.plan))}`);
  return command.replace(/ '?--plan=.*(?= --no-config$)/, () => ` ${flag}`);
}

function smallestOf(runDir: string): Pick<FailureGroup, 'smallest'> {
  const shrunk = readShrinkReport(runDir);
  if (shrunk === undefined) return {};
  const { after, contributions, noReturn } = shrunk;
  const { command } = shrunkPaths(runDir, shrunk.replayed);
  return {
    smallest: { after, command, contributions, ...(noReturn === undefined ? {} : { noReturn }) },
  };
}
