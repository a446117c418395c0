/** The failures of a soak: its violations, grouped, ranked, and each with the seed to look at. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { sum } from 'simple-statistics';
import { formatCommand, quoted } from '../../../base/format-command.ts';
import { groupBy } from '../../../base/group-by.ts';
import { ifPossible } from '../../../base/if-possible.ts';
import { causeKeyOf } from '../../../reports/failures/cause-key.ts';
import { groupFailures } from '../../../reports/failures/group.ts';
import type { KnownFailures } from '../../../reports/failures/novelty.ts';
import { numberedFailures } from '../../../reports/failures/of-run.ts';
import { harmsOf, worstFailureFirst, worstFirst, worstOf } from '../../../reports/failures/rank.ts';
import type { FailureGroup, HarmSummary } from '../../../reports/model/failure-group.ts';
import type { FailureAdvice } from '../../../reports/model/run-summary.ts';
import { OUTCOMES } from '../../../reports/model/soak-outcome.ts';
import { harmsData } from '../../../rules/harm.ts';
import { keyOf } from '../../../rules/identity.ts';
import type { Violation, ViolationGroup } from '../../../rules/violation.ts';
import { portablePath } from '../../settings/project-path.ts';
import { entryOf, identityInEntry, isListed } from '../../signatures/entry.ts';
import { FILES } from '../../store/run-folder.ts';
import { readShrinkReport, shrunkPaths } from '../../store/shrunk-files.ts';
import { compareSeeds, type SeedResult } from '../folder/seed-result.ts';
import { betterExampleFirst, type ExampleSeeds, SEEDS_LISTED } from './example-seeds.ts';
import { adviceOf } from './expected-findings.ts';
import { canReplay } from './failure-links.ts';

const IS_HIDDEN = 'a worse failure hides it in each of its runs';

export interface FailureContext {
  /** The folder of the soak. */
  readonly path: string;
  readonly seededDefects: readonly string[];
  /** The failures of earlier nights. */
  readonly known: KnownFailures | undefined;
  /** Whether its unknown seeds are within `--max-unknown`. */
  readonly toleratesUnknown: boolean;
}

/** The part of a failure in one seed. */
interface FailedSeed {
  readonly run: SeedResult;
  readonly violations: ViolationGroup;
}

/** The failures in their order, and the harms of all violations, also of expected ones. */
export function failuresOfSoak(
  examples: ExampleSeeds,
  context: FailureContext,
): { readonly failures: FailureGroup[]; readonly harms: HarmSummary[] } {
  const weightOf = examples.weights();
  const failed = examples
    .all()
    .filter(({ outcome }) => outcome !== 'valid')
    .sort((a, b) => compareSeeds(a.seed, b.seed));
  const weights = failed.map(({ seed }) => weightOf(seed));
  const runs = new Map(failed.map((run) => [run.seed, run]));
  const isKnown = (failure: ViolationGroup): boolean => context.known?.since(failure) !== undefined;
  const ranked = groupFailures(failed.map(seenIn), isKnown, weights)
    .map((failure) => {
      const seeds = seedsOf(failure, runs);
      const all = seeds.flatMap(({ violations }) => violations);
      return { group: groupOf(failure, seeds, context, weightOf), all };
    })
    .sort((a, b) => worstFailureFirst(a.group, b.group));
  const expected = violationsOfSeeds(examples).filter(({ isExpected }) => isExpected);
  return {
    failures: ranked.map(({ group }) => group),
    harms: harmsOf([...ranked.map(({ all }) => all), expected], weightOf),
  };
}

/** The violations of the examples, each with its seed; those of the better examples first. */
export function violationsOfSeeds(examples: ExampleSeeds): Violation[] {
  return examples.all().flatMap(seenIn);
}

/** Each identity once with each of its harms, and with its first example. */
export function distinct(violations: readonly Violation[]): Violation[] {
  const alike = groupBy(violations, (one) => `${keyOf(one)}\n${one.harm}`);
  return [...alike.values()].map(([first]) => first);
}

function seenIn({ violations = [], seed, runDir }: SeedResult): Violation[] {
  return violations.map((one) => ({ ...one, seed, runDir }));
}

/** The page of a run shows the failure that has decided its verdict, and `shrink` follows it. */
function isDeciding({ run, violations }: FailedSeed): boolean {
  return includes(violations, run.violations?.[0]);
}

function includes(violations: readonly Violation[], wanted: Violation | undefined): boolean {
  return wanted !== undefined && violations.some((one) => keyOf(one) === keyOf(wanted));
}

/** The seed to look at comes first. It has the worst violation, so the headline names it too. */
function seedsOf(failure: ViolationGroup, runs: ReadonlyMap<string, SeedResult>): FailedSeed[] {
  const key = causeKeyOf(failure[0]);
  const hasOtherCause = ({ violations: [cause] }: FailedSeed): boolean => causeKeyOf(cause) !== key;
  return [...groupBy(failure, ({ seed = '' }) => seed)]
    .map(([seed, violations]) => ({ run: runs.get(seed) as SeedResult, violations }))
    .sort(
      (a, b) =>
        worstFirst(worstOf(a.violations), worstOf(b.violations)) ||
        OUTCOMES.indexOf(b.run.outcome) - OUTCOMES.indexOf(a.run.outcome) ||
        Number(a.run.runDir === '') - Number(b.run.runDir === '') ||
        Number(isDeciding(b)) - Number(isDeciding(a)) ||
        Number(hasOtherCause(a)) - Number(hasOtherCause(b)) ||
        betterExampleFirst(a.run, b.run),
    );
}

function groupOf(
  failure: ViolationGroup,
  failedSeeds: readonly FailedSeed[],
  { path, seededDefects, known, toleratesUnknown }: FailureContext,
  weightOf: (seed: string | undefined) => number,
): FailureGroup {
  const key = causeKeyOf(failure[0]);
  const [example] = failedSeeds as [FailedSeed];
  const { outcome, verdict, command, runDir, headline, earlierSeeds } = example.run;
  const { signature, check, cause } = shownIn(example);
  const seen = failedSeeds.flatMap(({ violations }) => violations);
  const harms = harmsOf([seen], weightOf);
  const seeds = failedSeeds.map(({ run }) => run.seed);
  const scenarios = [...new Set(failedSeeds.flatMap(({ run }) => run.scenario ?? []))];
  const also = new Set(failedSeeds.map((one) => shownIn(one).signature));
  also.delete(signature);
  const knownSince = known?.since(failure);
  const { acceptable, ...advice } = adviceOf(failedSeeds.map(adviceOn));
  const report = join(path, runDir, FILES.html);
  return {
    signature,
    outcome,
    verdict,
    count: sum(seeds.map(weightOf)),
    harms,
    violations: distinct([...seen.filter((one) => causeKeyOf(one) === key), ...seen]),
    ...(outcome === 'unknown' && toleratesUnknown && { isTolerated: true }),
    ...(knownSince && { knownSince }),
    ...(verdict === 'invalid' && seededDefects.length > 0 && { seededDefects }),
    seeds: seeds.slice(0, SEEDS_LISTED),
    ...(scenarios.length > 0 && { scenarios }),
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
    ...(isDeciding(example)
      ? smallestOf(join(path, runDir))
      : { notShrunk: whyNotShrunk(example, join(path, runDir)) }),
  };
}

/** The violation that stands for a failure in one run. */
function shownIn(seed: FailedSeed): Violation {
  const { run, violations } = seed;
  const [cause] = violations;
  const [deciding = cause] = run.violations ?? [];
  return isDeciding(seed) ? { ...deciding, check: run.check, cause: run.cause } : cause;
}

/**
 * Selects the entries of `expected-findings` that belong to one failure, so that accepting it does
 * not also accept another failure of the same run.
 */
function adviceOn({ run, violations }: FailedSeed): FailureAdvice {
  const accepts = (some: readonly Violation[], entry: string): boolean =>
    some.some((one) => isListed(entryOf(one), [entry]));
  // To accept a finding, the user must also accept the violations that it masks and the other
  // symptoms of its defect. So entries that match no violation go to the first finding.
  const firstFinding = run.violations?.find(({ finding, isExpected }) => finding && !isExpected);
  const ownsRest = (entry: string): boolean => {
    const owner = (identityInEntry(entry).finding && firstFinding) ?? run.violations?.[0];
    return includes(violations, owner) && !accepts(run.violations ?? [], entry);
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
  return command.replace(/ ['"]?--plan=.*(?= --no-config$)/, () => ` ${flag}`);
}

function whyNotShrunk({ run, violations: [own] }: FailedSeed, runDir: string): string {
  const all = run.violations ?? [];
  const numbered = numberedFailures(
    all,
    all.some(({ finding }) => finding),
  );
  const failure = numbered.findIndex((violations) => includes(violations, own)) + 1;
  if (failure < 2 || run.runDir === '' || !canReplay(runDir)) return IS_HIDDEN;
  return `${IS_HIDDEN}; to shrink it: ${formatCommand('shrink', [runDir], { failure })}`;
}

function smallestOf(runDir: string): Pick<FailureGroup, 'smallest'> {
  const shrunk = ifPossible(() => readShrinkReport(runDir));
  if (shrunk === undefined || shrunk.failure !== undefined) return {};
  const { after, contributions, noReturn, ending } = shrunk;
  const { command } = shrunkPaths(runDir, shrunk);
  return {
    smallest: {
      after,
      command,
      contributions,
      ending,
      ...(noReturn === undefined ? {} : { noReturn }),
    },
  };
}
