import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F, type RecentValue } from '../../checker/ledger/ledger-ops.ts';
import type { LoadedLedger } from '../../checker/ledger/loaded-ledger.ts';
import type { CaseRandom } from '../shared/case-definition.ts';
import { CaseClient } from '../shared/client/case-client.ts';
import type { Client } from '../shared/client/client.ts';
import type { Deadline } from '../shared/client/deadline.ts';
import { isCancellation } from '../shared/pressure/session-quota.ts';
import { SINGLE_READ } from '../shared/styles/index.ts';
import type { StyledTransaction } from '../shared/styles/styled-transaction.ts';
import type { VerifyFrom } from './ledger-options.ts';
import { readFrom, SLICE_ROWS, selectByGroup, selectByKey } from './ledger-sql.ts';
import { beginSnapshot } from './ledger-table-scan.ts';

const PAUSE_US = 5 * SECOND_US;
/** One read covers this many of the latest transfers, and as many with an unknown outcome. */
const TRANSFERS = 6;

type Transfer = RecentValue['transfers'][number];

/**
 * Reads the rows of recent transfers, by primary key and by index, for the check of timestamps. A
 * total of 0 also holds for a stale snapshot, and if both rows of a transfer are lost. The cost of
 * a read does not depend on the size of the table. It also covers one transfer of a loaded past.
 */
export class RecentReader extends CaseClient {
  hasStarted = false;
  private autocommits = 0;
  private readonly random: CaseRandom;
  private readonly latest: Transfer[] = [];
  private readonly unknown: Transfer[] = [];

  constructor(
    client: Client,
    private readonly replicas: VerifyFrom,
    private readonly aged?: LoadedLedger,
  ) {
    super('recent-reader', client);
    this.random = client.ctx.rng('ledger-recent-reader');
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
    // It is filled in as the responses arrive, so that a failed read keeps those that it had.
    const value: RecentValue = { transfers: [] };
    const operation = { f: LEDGER_F.recent, valueOnFailure: value };
    const txn = this.client.inStyle(session, SINGLE_READ);
    const failed = await this.readOnly(session, operation, () => this.read(txn, value));
    return failed === undefined || isCancellation(failed.thrown);
  }

  protected async loop(deadline: Deadline): Promise<void> {
    while (await this.pause(PAUSE_US, deadline)) await this.attempt(deadline.atUs);
  }

  private async read(txn: StyledTransaction, value: RecentValue): Promise<RecentValue> {
    const { replicas, aged } = this;
    const { session } = txn;
    if (replicas !== 'leader' && replicas !== 'stale') await session.execute(readFrom(replicas));
    await beginSnapshot(this.ctx, session, () => txn.begin('BEGIN'));
    const transfers = [...new Set([...this.unknown.splice(0), ...this.latest])];
    if (aged) transfers.push(aged.transfer(this.random.nextInt(aged.transfers)));
    const rowsOf = async (sql: string): Promise<string[][]> =>
      (await txn.query(sql, SLICE_ROWS)).map((row) => row.map(String));
    value.transfers = transfers;
    // An operation has one timestamp, so under autocommit the two queries take turns.
    const turn = txn.used.has('autocommit') ? this.autocommits++ % 2 : undefined;
    if (turn !== 1) value.byKey = await rowsOf(selectByKey(transfers));
    if (turn !== 0) value.byIndex = await rowsOf(selectByGroup(transfers));
    return value;
  }
}
