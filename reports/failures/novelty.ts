/** Decides whether a failure is new or known, for soaks, the index and CI. */
import { count } from '../../base/counted.ts';
import { NOT_READ_AGAIN } from '../../rules/catalogue/timestamps.ts';
import type { Violation } from '../../rules/violation.ts';
import type { KnownSince } from '../model/failure-group.ts';
import { causeKeyOf, relatedKeys } from './cause-key.ts';

/** The causes that have been seen, each with the first soak that had it. */
export class KnownCauses<Since extends Pick<KnownSince, 'startedAt'> = KnownSince> {
  private readonly firstSeen = new Map<string, Since>();

  add(violations: readonly Violation[], since: Since): void {
    for (const key of violations.map(causeKeyOf)) {
      const known = this.firstSeen.get(key);
      if (known === undefined || since.startedAt < known.startedAt) this.firstSeen.set(key, since);
    }
  }

  /** Undefined if the violation is new. */
  since(violation: Violation): Since | undefined {
    // Such a read may have any cause, so an earlier one says nothing about it.
    if (violation.variant?.includes(NOT_READ_AGAIN)) return undefined;
    return keysOf(violation)
      .map((key) => this.firstSeen.get(key))
      .find(Boolean);
  }

  /** Whether anything that was seen may have had the same cause. */
  mayInclude(violation: Violation): boolean {
    return keysOf(violation).some((key) => this.firstSeen.has(key));
  }
}

/** Earlier releases recorded no site, so their violations stand for all sites. */
function keysOf(violation: Violation): string[] {
  const { site: _, ...anywhere } = violation;
  return [causeKeyOf(violation), causeKeyOf(anywhere), ...relatedKeys(violation).sufficient];
}

/** The novelty of a failure that no earlier soak had. */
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

/** `2 new, 1 known`; empty without a failure, or without an earlier soak to compare with. */
export function countNovelties(
  failures: readonly { readonly knownSince?: KnownSince; readonly isTolerated?: true }[],
  hasHistory: boolean,
): string {
  const counted = failures.filter(({ isTolerated }) => !isTolerated);
  const known = counted.filter(({ knownSince }) => knownSince !== undefined).length;
  if (counted.length === 0 || !(hasHistory || known > 0)) return '';
  return `${count(counted.length - known)} new, ${count(known)} known`;
}
