import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';
import { entryOfSignature, isListed } from '../../checker/expected-violations.ts';
import { lacksEvidence } from '../../checker/timestamps/variant.ts';
import { countNovelties, NEW } from '../../reports/novelty.ts';
import { oneLine, shortened } from '../../reports/text/terminal.ts';
import { NONE } from '../settings/options.ts';
import { relatedNames } from '../store/stored-signature.ts';
import { SOAK_FILES, SoakFolder, type SoakRecord } from './soak-folder.ts';
import type { FailureGroup, SoakReport } from './soak-report.ts';
import { targetOfSoak } from './soak-target.ts';

/** The soak that first found a failure. */
export interface KnownSince {
  /** Name of its folder. */
  readonly soak: string;
  /** Its start, in ISO 8601. */
  readonly startedAt: string;
  /** The commit that it tested; absent outside CI. */
  readonly commit?: string;
}

/** A failure of an earlier soak. */
export interface EarlierFailure
  extends Pick<FailureGroup, 'signature' | 'also' | 'check' | 'cause'> {
  /** The latest soak that had it. */
  readonly lastSeen: KnownSince;
}

/** A failure that has not recurred is listed for this long. */
const RECENT_MS = 14 * 86_400_000;

/** The failures of the earlier soaks of a store. */
export interface SoakHistory {
  readonly soaks: number;
  /** By signature. */
  readonly firstSeen: ReadonlyMap<string, KnownSince>;
  /** Those that this soak could meet again, the latest first. */
  readonly recent: readonly EarlierFailure[];
}

/**
 * Reads the summaries of the soaks that began before this one, except its own shards. A summary
 * passes on since when its failures were known, so that date outlives the soak that set it.
 */
export function historyBefore(out: string, { path, record }: SoakFolder): SoakHistory {
  const earlier = SoakFolder.all(out)
    .filter((other) => resolve(other) !== resolve(path))
    .flatMap(summarised)
    .filter(([{ record: other }]) => other.startedAt < record.startedAt)
    .filter(([{ record: other }]) => other.shard === undefined || other.seeds !== record.seeds);
  const { bugs = [] } = record.plan.swarm.pins;
  // A seeded defect explains no failure of a soak that lacks it.
  const relevant = earlier.filter(([{ record: other }]) =>
    (other.plan.swarm.pins.bugs ?? []).every((bug) => bug === NONE || bugs.includes(bug)),
  );
  const firstSeen = new Map<string, KnownSince>();
  for (const [folder, { failures }] of relevant) {
    for (const failure of failures) {
      const since = failure.knownSince ?? sinceOf(folder);
      for (const signature of signaturesIn(failure)) {
        const known = firstSeen.get(signature);
        if (known === undefined || since.startedAt < known.startedAt)
          firstSeen.set(signature, since);
      }
    }
  }
  const recent = relevant
    .filter(([other]) => isComparable(other.record, record))
    .sort(([a], [b]) => Date.parse(b.record.startedAt) - Date.parse(a.record.startedAt))
    .flatMap(([folder, report]) => earlierFailures(report, sinceOf(folder)));
  return { soaks: earlier.length, firstSeen, recent };
}

/** A soak of another case or target says nothing about whether a failure is gone. */
function isComparable(earlier: SoakRecord, { plan, startedAt }: SoakRecord): boolean {
  return (
    earlier.plan.case === plan.case &&
    earlier.plan.swarm.pins.target === plan.swarm.pins.target &&
    Date.parse(startedAt) - Date.parse(earlier.startedAt) <= RECENT_MS
  );
}

function earlierFailures(report: SoakReport, lastSeen: KnownSince): EarlierFailure[] {
  return report.failures
    .filter((failure) => !isTolerated(report, failure))
    .map(({ signature, also, check, cause }) => ({
      signature,
      ...(also && { also }),
      check,
      cause,
      lastSeen,
    }));
}

/** Each recent failure that a soak did not have, once. */
function notSeenIn(
  { failures, bound, expected = {} }: SoakReport,
  recent: readonly EarlierFailure[],
): EarlierFailure[] {
  if (bound.judged === 0) return [];
  const seen = failures.flatMap(signaturesIn).flatMap(namesOf);
  // An earlier release may have stored the same failure without its variant.
  const listed = new Set([...seen, ...seen.map((signature) => signature.replace(/: .*/s, ''))]);
  return recent.filter((failure) => {
    const isSeen = signaturesIn(failure).some(
      (signature) =>
        listed.has(signature) || isListed(entryOfSignature(signature), Object.keys(expected)),
    );
    for (const signature of signaturesIn(failure)) listed.add(signature);
    return !isSeen;
  });
}

function namesOf(signature: string): string[] {
  // Which check reports a crash of TiDB depends on the case.
  const crash = /: dead-server-.*/.exec(signature)?.[0];
  if (crash !== undefined) return [`servers.stayed-up${crash}`, `quota.no-panic${crash}`];
  return [signature, ...relatedNames(signature).sufficient];
}

export function describeNotSeen({ lastSeen, check, cause }: EarlierFailure): string {
  return `not seen since ${nightOf(lastSeen)}: ${shortened(oneLine(`${check}: ${cause}`))}`;
}

/**
 * Adds to each failure since when it is known, and puts the new ones first. One is known only if
 * all its signatures are, or else an old defect would hide a new one that fails in the same runs.
 */
export function withHistory(
  report: SoakReport,
  { soaks, firstSeen, recent }: SoakHistory,
): SoakReport {
  const sinceOfSignature = (signature: string): KnownSince | undefined =>
    namesOf(signature)
      .filter((one) => !lacksEvidence(one))
      .map((one) => firstSeen.get(one))
      .find(Boolean);
  const failures = report.failures.map((failure) => {
    const dates = signaturesIn(failure).map(sinceOfSignature);
    if (!dates.every((date) => date !== undefined)) return failure;
    const [knownSince] = dates.sort((a, b) => (a.startedAt < b.startedAt ? -1 : 1));
    return knownSince === undefined ? failure : { ...failure, knownSince };
  });
  const notSeen = notSeenIn(report, recent);
  return withNewFirst({
    ...report,
    failures,
    earlierSoaks: soaks,
    ...(notSeen.length > 0 && { notSeen }),
  });
}

function withNewFirst(report: SoakReport): SoakReport {
  const rank = (failure: FailureGroup): number =>
    isTolerated(report, failure) ? 2 : Number(failure.knownSince !== undefined);
  return { ...report, failures: report.failures.toSorted((a, b) => rank(a) - rank(b)) };
}

/** Seeds within `--max-unknown` do not fail the soak, so they must not hide those that do. */
export function isTolerated({ tolerance }: SoakReport, { outcome }: FailureGroup): boolean {
  return outcome === 'unknown' && tolerance?.exceeded === false;
}

/** `2 new, 1 known`; empty without a failure, or without an earlier soak to compare with. */
export function newAndKnown(report: SoakReport): string {
  const failures = report.failures.filter((failure) => !isTolerated(report, failure));
  return countNovelties(failures.map((failure) => noveltyOf(report, failure)));
}

/** `new` or `known since 2026-11-21`; empty if there was no earlier soak to compare with. */
export function noveltyOf({ earlierSoaks = 0 }: SoakReport, { knownSince }: FailureGroup): string {
  if (knownSince === undefined) return earlierSoaks === 0 ? '' : NEW;
  return `known since ${nightOf(knownSince)}`;
}

function nightOf({ startedAt, commit }: KnownSince): string {
  const where = commit === undefined ? '' : ` (commit ${commit.slice(0, 8)})`;
  return `${startedAt.slice(0, 10)}${where}`;
}

/** The summary of a soak; undefined if it has not ended, or if the file is damaged. */
export function readSummary(folder: SoakFolder): SoakReport | undefined {
  return ifPossible(() => {
    const report = JSON.parse(readFileSync(folder.file(SOAK_FILES.summary), 'utf8')) as SoakReport;
    const { target = targetOfSoak(folder.record.plan) } = report;
    return Array.isArray(report.failures) ? withNewFirst({ ...report, target }) : undefined;
  });
}

function summarised(path: string): (readonly [SoakFolder, SoakReport])[] {
  const folder = ifPossible(() => SoakFolder.open(path));
  const report = folder && readSummary(folder);
  return folder && report ? [[folder, report]] : [];
}

function signaturesIn({ signature, also = [] }: FailureGroup | EarlierFailure): string[] {
  return [signature, ...also];
}

function sinceOf({ path, record: { startedAt, versions } }: SoakFolder): KnownSince {
  const { commit } = versions;
  return { soak: basename(path), startedAt, ...(commit === undefined ? {} : { commit }) };
}
