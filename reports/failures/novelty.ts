/** Decides whether a failure is new or known, for soaks, the index and CI. */
import { count, counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import { NOT_READ_AGAIN } from '../../rules/catalogue/timestamps.ts';
import { type Harm, harmsData } from '../../rules/harm.ts';
import type { Violation } from '../../rules/violation.ts';
import type { KnownSince } from '../model/failure-group.ts';
import { causeKeyOf, relatedKeys } from './cause-key.ts';
import { earliestFirst } from './night.ts';

/**
 * The failures that have been seen, each part with the first soak that had it. A failure is known
 * only if all of these are: its cause, each kind of damage to its data, and each of its harms.
 */
export class KnownFailures<Since extends Pick<KnownSince, 'startedAt'> = KnownSince> {
  /** By the key of a violation, alone and with each harm that it or its consequences did. */
  private readonly firstSeen = new Map<string, Since>();

  /** @param failure starting with its cause */
  add(failure: readonly Violation[], since: Since): void {
    const [ofCause] = failure.slice(0, 1).map(causeKeyOf);
    for (const violation of failure) {
      const [own, { harm }] = [causeKeyOf(violation), violation];
      for (const key of [own, `${own}\n${harm}`, `${ofCause}\n${harm}`]) {
        const known = this.firstSeen.get(key);
        if (known === undefined || since.startedAt < known.startedAt)
          this.firstSeen.set(key, since);
      }
    }
  }

  /** The soak since which all its parts are known; undefined if the failure is new. */
  since(failure: readonly Violation[]): Since | undefined {
    // Such a read may have any cause, so an earlier one says nothing about it.
    return failure[0]?.variant?.includes(NOT_READ_AGAIN) ? undefined : this.seenSince(failure);
  }

  /** Whether a failure that was seen may have been the same, also one without a known cause. */
  mayInclude(failure: readonly Violation[]): boolean {
    return this.seenSince(failure) !== undefined;
  }

  /** Whether anything that was seen may have had the same cause, whatever harm it did. */
  mayIncludeCause(violation: Violation): boolean {
    return keysOf(violation).some((key) => this.firstSeen.has(key));
  }

  private seenSince(failure: readonly Violation[]): Since | undefined {
    const [cause] = failure;
    if (cause === undefined) return undefined;
    const withHarm = (violations: readonly Violation[], harm: Harm | undefined): string[] =>
      violations.flatMap(keysOf).map((key) => `${key}\n${harm}`);
    const parts = [...groupBy(failure, ({ harm = '' }) => harm).values()].flatMap((own) => {
      const [{ harm }] = own;
      if (harmsData(harm)) return own.map((one) => withHarm([one], harm));
      return [withHarm([cause, ...own], harm)];
    });
    let latest: Since | undefined;
    for (const keys of [keysOf(cause), ...parts]) {
      const [first] = keys.flatMap((key) => this.firstSeen.get(key) ?? []).sort(earliestFirst);
      if (first === undefined) return undefined;
      if (latest === undefined || first.startedAt > latest.startedAt) latest = first;
    }
    return latest;
  }
}

/** A violation whose site is unknown stands for all sites. */
function keysOf(violation: Violation): string[] {
  const { site: _, ...anywhere } = violation;
  return [causeKeyOf(violation), causeKeyOf(anywhere), ...relatedKeys(violation).sufficient];
}

/** The novelty of a failure that no earlier night had. */
export const NEW = 'new';

/** `new` or `known since 2026-11-21`; empty if there was no earlier soak to compare with. */
export function describeNovelty(knownSince: KnownSince | undefined, earlierSoaks = 0): string {
  if (knownSince === undefined) return earlierSoaks === 0 ? '' : NEW;
  return `known since ${describeNight(knownSince)}`;
}

export function describeNight({ startedAt, commit }: KnownSince): string {
  const where = commit === undefined ? '' : ` (commit ${commit.slice(0, 8)})`;
  return `${startedAt.slice(0, 10)}${where}`;
}

/** `2 new failures, 1 known`; empty without a failure, or without an earlier soak to compare with. */
export function countNovelties(
  failures: readonly { readonly knownSince?: KnownSince; readonly isTolerated?: true }[],
  hasHistory: boolean,
): string {
  const open = failures.filter(({ isTolerated }) => !isTolerated);
  const known = open.filter(({ knownSince }) => knownSince !== undefined).length;
  if (open.length === 0 || !(hasHistory || known > 0)) return '';
  if (known === open.length) return counted(known, 'known failure');
  const fresh = counted(open.length - known, 'new failure');
  return known === 0 ? fresh : `${fresh}, ${count(known)} known`;
}
