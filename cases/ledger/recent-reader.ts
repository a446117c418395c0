import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F, type RecentValue } from '../../checker/ledger/ledger-ops.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { CaseClient } from '../case-client.ts';
import type { Client } from '../client.ts';
import type { Deadline } from '../deadline.ts';
import { isCancellation } from '../pressure/session-quota.ts';
import { SINGLE_READ } from '../styles/index.ts';
import type { VerifyFrom } from './ledger-options.ts';
import { readFrom, selectByGroup, selectByKey } from './ledger-sql.ts';
import { beginSnapshot } from './ledger-table-scan.ts';

const PAUSE_US = 5 * SECOND_US;
/** One read covers this many of the latest transfers, and as many with an unknown outcome. */
const TRANSFERS = 6;

type Transfer = RecentValue['transfers'][number];

/**
 * Reads the rows of recent transfers, by primary key and by index, for the check of timestamps. A
 * total of 0 also holds for a stale snapshot, and if both rows of a transfer are lost. The cost of
 * a read does not depend on the size of the table.
 */
export class RecentReader extends CaseClient {
  hasStarted = false;
  private readonly latest: Transfer[] = [];
  private readonly unknown: Transfer[] = [];

  constructor(
    client: Client,
    private readonly replicas: VerifyFrom,
  ) {
    super('recent-reader', client);
  }

  /** Called when a transfer begins, so that a read can meet its locks, and when it has ended. */
  note(transfer: Transfer, isUnknown = false): void {
    const list = isUnknown ? this.unknown : this.latest;
    if (!list.includes(transfer) && list.push(transfer) > TRANSFERS) list.shift();
  }

  /** A cancellation counts as progress, as for the other readers. */
  async attempt(untilUs: number): Promise<boolean> {
    if (this.latest.length === 0) return true;
    this.hasStarted = true;
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const operation = { f: LEDGER_F.recent, valueOnFailure: null };
    const styled = this.client.inStyle(SINGLE_READ) ?? session;
    const failed = await this.readOnly(session, operation, () => this.read(styled));
    return failed === undefined || isCancellation(failed.thrown);
  }

  protected async loop(deadline: Deadline): Promise<void> {
    while (await this.pause(PAUSE_US, deadline)) await this.attempt(deadline.atUs);
  }

  private async read(session: Session): Promise<RecentValue> {
    const { replicas } = this;
    if (replicas !== 'leader' && replicas !== 'stale') await session.execute(readFrom(replicas));
    await beginSnapshot(this.ctx, session);
    const transfers = [...new Set([...this.unknown.splice(0), ...this.latest])];
    const rowsOf = async (sql: string): Promise<string[][]> =>
      (await session.execute(sql)).rows.map((row) => row.map(String));
    const byKey = await rowsOf(selectByKey(transfers));
    return { transfers, byKey, byIndex: await rowsOf(selectByGroup(transfers)) };
  }
}
