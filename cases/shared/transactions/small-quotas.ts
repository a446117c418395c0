import type { Session } from '../../../cluster/shared/session.ts';
import type { CaseRandom } from '../case-definition.ts';
import { setQuota } from '../pressure/session-quota.ts';

const LIMITED_ONE_IN = 8;
/** Quotas are log-uniform from 16 bytes to 32 KiB: from less than a row to a few chunks. */
const MIN_POWER = 4;
const POWERS = 11;

/** A quota at which a statement of a few rows is cancelled at any of its steps, or not at all. */
export function smallQuota(random: CaseRandom): number {
  const least = 2 ** (MIN_POWER + random.nextInt(POWERS));
  return least + random.nextInt(least);
}

/**
 * The quota probe of the transaction cases: some of a client's own transactions run under a small
 * session quota. The case's checks then show whether a cancelled transaction has left an effect.
 */
export class SmallQuotas {
  /** The session that has a small quota, and the quota to restore. */
  private limited: { readonly session: Session; readonly usual: string } | undefined = undefined;

  constructor(private readonly random: CaseRandom) {}

  /** Sets the session's quota for its next transaction. */
  async beforeTransaction(session: Session): Promise<void> {
    if (this.limited?.session === session) {
      await setQuota(session, this.limited.usual);
      this.limited = undefined;
    } else if (this.random.nextInt(LIMITED_ONE_IN) === 0) {
      const { rows } = await session.execute('SELECT @@tidb_mem_quota_query');
      this.limited = { session, usual: String(rows[0]?.[0]) };
      await setQuota(session, smallQuota(this.random));
    }
  }
}
