import { basename, resolve } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { isSameNight } from '../../../reports/failures/night.ts';
import { describeNight, KnownFailures } from '../../../reports/failures/novelty.ts';
import { plainSentence } from '../../../reports/failures/tell.ts';
import type { FailureGroup, KnownSince } from '../../../reports/model/failure-group.ts';
import type { ScenarioResult } from '../../../reports/model/scenario-result.ts';
import { abridged } from '../../../reports/terminal/abridge.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import type { Violation } from '../../../rules/violation.ts';
import { NONE } from '../../settings/options.ts';
import { entryOf } from '../../signatures/entry.ts';
import { nightStampOf } from '../folder/night-stamp.ts';
import { SoakFolder } from '../folder/soak-folder.ts';
import type { SoakRecord } from '../folder/soak-record.ts';
import { plansOf } from '../scenarios/planned.ts';
import type { SoakReport } from './soak-report.ts';

/** A failure of an earlier soak. */
export interface EarlierFailure
  extends Pick<FailureGroup, 'signature' | 'also' | 'check' | 'cause'> {
  /** The latest soak that had it. */
  readonly lastSeen: KnownSince;
}

const CAUSE_CHARS = 140;
/** A failure that has not recurred is listed for this long. */
const RECENT_MS = 14 * 86_400_000;

/** The failures of the earlier soaks of a store. */
export interface SoakHistory {
  readonly soaks: number;
  readonly known: KnownFailures;
  /** All violations of earlier nights, also the accepted ones; absent if there was no such night. */
  readonly seen?: KnownFailures;
  /** Those that this soak could meet again, the latest first. */
  readonly recent: readonly (readonly [FailureGroup, lastSeen: KnownSince])[];
}

/**
 * Reads the summaries of the soaks that began before this one, except its own shards. Only those of
 * earlier nights make a failure known. A summary passes on since when its failures were known, so
 * that date outlives the soak that set it.
 */
export function historyBefore(out: string, { path, record }: SoakFolder): SoakHistory {
  const earlier = SoakFolder.all(out)
    .filter((other) => resolve(other) !== resolve(path))
    .flatMap(summarised)
    .filter(([{ record: other }]) => other.startedAt < record.startedAt)
    .filter(([{ record: other }]) => other.shard === undefined || other.seeds !== record.seeds);
  const relevant = earlier.filter(([other]) => isOfEarlierNight(other.record, record));
  const stored = new Set(earlier.map(([other]) => other.record.startedAt));
  const known = new KnownFailures();
  for (const [folder, { failures }] of relevant) {
    for (const { violations, knownSince } of failures) {
      const isPassedOn = knownSince !== undefined && !stored.has(knownSince.startedAt);
      known.add(violations, isPassedOn ? knownSince : sinceOf(folder));
    }
  }
  const seen = new KnownFailures();
  for (const [folder, { failures, expectedViolations = [] }] of relevant)
    for (const one of [...failures.flatMap(({ violations }) => violations), ...expectedViolations])
      seen.add([one], sinceOf(folder));
  const recent = earlier
    .filter(
      ([{ record: other }]) => isOfEarlierNight(other, record) || isOfOtherCiRun(other, record),
    )
    .filter(([other]) => isComparable(other.record, record))
    .sort(([a], [b]) => Date.parse(b.record.startedAt) - Date.parse(a.record.startedAt))
    .flatMap(([folder, { failures }]) =>
      failures.flatMap((one) => (one.isTolerated ? [] : [[one, sinceOf(folder)] as const])),
    );
  return { soaks: earlier.length, known, ...(relevant.length > 0 && { seen }), recent };
}

/** An inherited finding fails nothing, but a new one came with a change that is in the base. */
export function newInheritedIn(violations: readonly Violation[], history?: SoakHistory): string[] {
  const isNew = (one: Violation): boolean => history?.seen?.mayIncludeCause(one) === false;
  const inherited = violations.filter(({ label }) => label?.name === 'inherited');
  return [...new Set(inherited.filter(isNew).map((one) => one.findingSignature ?? one.signature))];
}

/**
 * Seeded defects stand for a change of the database. So a soak with fewer of them is an earlier
 * night whenever it ran, and one with others explains no failure of a soak that lacks them.
 */
function isOfEarlierNight(earlier: SoakRecord, record: SoakRecord): boolean {
  const [before, now] = [seededDefectsOf(earlier), seededDefectsOf(record)];
  if (!before.every((name) => now.includes(name))) return false;
  return before.length < now.length || !isSameNight(nightStampOf(earlier), nightStampOf(record));
}

/** CI has reported its failures, also those of a seeded defect, so it also reports their end. */
function isOfOtherCiRun(earlier: SoakRecord, record: SoakRecord): boolean {
  const [before, now] = [earlier, record].map(({ versions }) => versions?.ciRun);
  return before !== undefined && now !== undefined && before !== now;
}

export function seededDefectsOf({ plan }: SoakRecord): string[] {
  const named = plansOf(plan).flatMap(({ swarm }) => swarm.pins.bugs ?? []);
  return [...new Set(named)].filter((name) => name !== NONE);
}

/** A soak of another case or target says nothing about whether a failure is gone. */
function isComparable(earlier: SoakRecord, { plan, startedAt }: SoakRecord): boolean {
  if (Date.parse(startedAt) - Date.parse(earlier.startedAt) > RECENT_MS) return false;
  // Scenarios are matched by their names, for each failure.
  if (earlier.plan.scenarios || plan.scenarios)
    return Boolean(earlier.plan.scenarios && plan.scenarios);
  return (
    earlier.plan.case === plan.case && earlier.plan.swarm.pins.target === plan.swarm.pins.target
  );
}

/**
 * Each recent failure that a soak did not have, once.
 *
 * @param violations those of the soak, also the expected ones
 * @param scenarios a failure counts only if one that had it has got a verdict again
 */
export function notSeenIn(
  violations: readonly Violation[],
  { recent }: SoakHistory,
  scenarios: readonly ScenarioResult[] = [],
): EarlierFailure[] {
  const seen = new KnownFailures<{ readonly startedAt: string }>();
  for (const one of violations) seen.add([one], { startedAt: '' });
  // An earlier release may have stored the same failure without its variant.
  const names = new Set(violations.flatMap((one) => [one.rule, entryOf(one)]));
  const decided = scenarios.filter(({ verdict }) => verdict !== 'unknown').map(({ name }) => name);
  return recent.flatMap(([failure, lastSeen]) => {
    if (failure.scenarios?.some((name) => decided.includes(name)) === false) return [];
    const isSeen = failure.violations.some(
      (one) => seen.mayIncludeCause(one) || names.has(entryOf(one)),
    );
    seen.add(failure.violations, lastSeen);
    const { signature, also, check, cause } = failure;
    return isSeen ? [] : { signature, ...(also && { also }), check, cause, lastSeen };
  });
}

export function describeNotSeen({ lastSeen, check, cause }: EarlierFailure): string {
  return `not seen since ${describeNight(lastSeen)}: ${oneLine(check)}: ${abridged(plainSentence(cause), CAUSE_CHARS)}`;
}

function summarised(path: string): (readonly [SoakFolder, SoakReport])[] {
  const folder = ifPossible(() => SoakFolder.open(path));
  const report = folder?.readSummary();
  return folder && report ? [[folder, report]] : [];
}

function sinceOf({ path, record: { startedAt, versions } }: SoakFolder): KnownSince {
  const { commit } = versions;
  return { soak: basename(path), startedAt, ...(commit === undefined ? {} : { commit }) };
}
