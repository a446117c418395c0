import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { relatedNames } from '../../checker/contract/signature.ts';
import { countNovelties, NEW } from '../../reports/novelty.ts';
import { SOAK_FILES, SoakFolder } from './soak-folder.ts';
import type { FailureGroup, SoakReport } from './soak-report.ts';

/** The soak that first found a failure. */
export interface KnownSince {
  /** Name of its folder. */
  readonly soak: string;
  /** Its start, in ISO 8601. */
  readonly startedAt: string;
  /** The commit that it tested; absent outside CI. */
  readonly commit?: string;
}

/** The failures of the earlier soaks of a store. */
export interface SoakHistory {
  readonly soaks: number;
  /** By signature. */
  readonly firstSeen: ReadonlyMap<string, KnownSince>;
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
  const firstSeen = new Map<string, KnownSince>();
  for (const [folder, { failures }] of earlier) {
    for (const failure of failures) {
      const since = failure.knownSince ?? sinceOf(folder);
      for (const signature of signaturesIn(failure)) {
        const known = firstSeen.get(signature);
        if (known === undefined || since.startedAt < known.startedAt)
          firstSeen.set(signature, since);
      }
    }
  }
  return { soaks: earlier.length, firstSeen };
}

/**
 * Adds to each failure since when it is known, and puts the new ones first. One is known only if
 * all its signatures are, or else an old defect would hide a new one that fails in the same runs.
 */
export function withHistory(report: SoakReport, { soaks, firstSeen }: SoakHistory): SoakReport {
  const sinceOfSignature = (signature: string): KnownSince | undefined =>
    [signature, ...relatedNames(signature).sufficient]
      .map((one) => firstSeen.get(one))
      .find(Boolean);
  const failures = report.failures.map((failure) => {
    const dates = signaturesIn(failure).map(sinceOfSignature);
    if (!dates.every((date) => date !== undefined)) return failure;
    const [knownSince] = dates.sort((a, b) => (a.startedAt < b.startedAt ? -1 : 1));
    return knownSince === undefined ? failure : { ...failure, knownSince };
  });
  return withNewFirst({ ...report, failures, earlierSoaks: soaks });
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
  const { startedAt, commit } = knownSince;
  const where = commit === undefined ? '' : ` (commit ${commit.slice(0, 8)})`;
  return `known since ${startedAt.slice(0, 10)}${where}`;
}

/** The summary of a soak; undefined if it has not ended, or if the file is damaged. */
export function readSummary(folder: SoakFolder): SoakReport | undefined {
  try {
    const report = JSON.parse(readFileSync(folder.file(SOAK_FILES.summary), 'utf8')) as SoakReport;
    return Array.isArray(report.failures) ? withNewFirst(report) : undefined;
  } catch {
    return undefined;
  }
}

function summarised(path: string): (readonly [SoakFolder, SoakReport])[] {
  try {
    const folder = SoakFolder.open(path);
    const report = readSummary(folder);
    return report === undefined ? [] : [[folder, report]];
  } catch {
    return [];
  }
}

function signaturesIn({ signature, also = [] }: FailureGroup): string[] {
  return [signature, ...also];
}

function sinceOf({ path, record: { startedAt, versions } }: SoakFolder): KnownSince {
  const { commit } = versions;
  return { soak: basename(path), startedAt, ...(commit === undefined ? {} : { commit }) };
}
