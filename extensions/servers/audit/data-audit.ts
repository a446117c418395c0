/**
 * Looks inside a disposable cluster after the final reads. Clients see only leaders, and no read
 * can be sent to a chosen follower. So each store in turn is made the leader of all its regions,
 * and serves `ADMIN CHECKSUM TABLE` at one timestamp. That reads every row and index entry, so it
 * also meets every stuck lock.
 */

import { SECOND_US } from '../../../base/time-units.ts';
import { failureText } from '../../../cases/shared/responses.ts';
import { messageOf } from '../../../checker/errors/error-message.ts';
import { symptomsOfError } from '../../../checker/errors/symptoms.ts';
import type {
  ServerAudit,
  StoreChecksums,
  TableScan,
} from '../../../checker/truth/server-audit.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { CheckGuard } from '../../../rules/guard.ts';
import { AUDIT_PATIENCE_US, LEADER_PATIENCE_US } from '../../../runner/settings/final-waits.ts';
import { type CaseTable, quoted, tablesOfCase } from '../connect/case-tables.ts';
import { type PdApi, type PdRegion, votersOf } from '../connect/pd-api.ts';
import { inSession } from '../connect/server-queries.ts';

const RETRY_US = SECOND_US / 2;

const NO_SCHEDULING = {
  'leader-schedule-limit': 0,
  'region-schedule-limit': 0,
  'merge-schedule-limit': 0,
  'hot-region-schedule-limit': 0,
};

export interface AuditedServers {
  readonly pd: Pick<PdApi, 'configure' | 'stores' | 'regionsIn' | 'moveLeader' | 'removeOperator'>;
  connect(): Promise<Session>;
  nodeAt(address: string): string | undefined;
  hasCrashed(node: string): boolean;
  nowUs(): number;
  sleep(us: number): Promise<void>;
  say(text: string): void;
}

interface Retries {
  readonly isTransient?: (thrown: unknown) => boolean;
  readonly patienceUs?: number;
}

/** A store has not taken over its regions, so its replicas cannot be read. */
class NotLeading extends Error {}

export class DataAudit {
  private tables: readonly CaseTable[] = [];
  private scans: ServerAudit['scans'] = [];
  private indexChecks: ServerAudit['indexChecks'] = [];
  private stores: ServerAudit['stores'] = [];

  constructor(private readonly cluster: AuditedServers) {}

  async run(): Promise<ServerAudit> {
    const atUs = this.cluster.nowUs();
    const guard = new CheckGuard();
    await guard.runAsync(() => this.readAll());
    const { scans, indexChecks, stores } = this;
    return { atUs, scans, indexChecks, stores, failure: guard.failure };
  }

  private async readAll(): Promise<void> {
    try {
      this.tables = await this.retried(() => inSession(this.cluster.connect(), tablesOfCase));
    } catch (thrown) {
      this.stores = failureText(thrown);
      this.scans = [{ table: 'the list of tables', error: this.stores }];
      return;
    }
    this.cluster.say('final audit: reading all rows and indexes');
    this.scans = await this.onEachTable('ADMIN CHECKSUM TABLE');
    // The other steps would wait for the same lock or region.
    if (this.scans.some(({ error }) => error)) return;
    this.indexChecks = await this.onEachTable('ADMIN CHECK TABLE');
    this.stores = await this.retried(() =>
      inSession(this.cluster.connect(), (session) => this.readStores(session)),
    ).catch((thrown: unknown) =>
      thrown instanceof NotLeading ? thrown.message : failureText(thrown),
    );
  }

  private async onEachTable(statement: string): Promise<TableScan[]> {
    const results: TableScan[] = [];
    const isTransient = (thrown: unknown): boolean =>
      symptomsOfError(failureText(thrown)).length > 0;
    for (const { name } of this.tables) {
      const sql = `${statement} ${quoted(name)}`;
      const attempt = (): Promise<unknown> =>
        inSession(this.cluster.connect(), (session) => session.execute(sql));
      const error = await this.retried(attempt, { isTransient }).then(() => undefined, failureText);
      results.push({ table: name, error });
      if (error !== undefined) break;
    }
    return results;
  }

  private async readStores(session: Session): Promise<StoreChecksums[]> {
    const { pd } = this.cluster;
    if (this.tables.length === 0) return [];
    await pd.configure(NO_SCHEDULING);
    // The split of a region with one row never ends, and would block its transfers for a minute.
    await Promise.allSettled((await this.regions()).map(({ id }) => pd.removeOperator(id)));
    await session.execute('BEGIN');
    const results: StoreChecksums[] = [];
    for (const { id, address } of await pd.stores()) {
      const store = this.cluster.nodeAt(address) ?? address;
      // Nothing restarts it, and its crash is a finding already.
      if (this.cluster.hasCrashed(store)) {
        this.cluster.say(
          `final audit: the replicas of ${store} cannot be read, because it crashed`,
        );
        continue;
      }
      this.cluster.say(`final audit: reading the replicas of ${store}`);
      const regions = await this.retried(() => this.requireLeaders(id, store), {
        patienceUs: LEADER_PATIENCE_US,
      });
      if (regions === 0) continue;
      const names = this.tables.map(({ name }) => quoted(name));
      const { rows } = await session.execute(`ADMIN CHECKSUM TABLE ${names.join()}`);
      await this.requireLeaders(id, store);
      const checksums = new Map(
        rows.map(([, table, crc, keys]) => [String(table), `${keys} keys, checksum ${crc}`]),
      );
      results.push({ store, regions, checksums });
    }
    return results;
  }

  /**
   * Resolves to the number of its regions if it leads all. Otherwise asks for that, and rejects.
   */
  private async requireLeaders(id: number, store: string): Promise<number> {
    const own = (await this.regions()).filter((region) => votersOf(region).includes(id));
    const others = own.filter(({ leader }) => leader?.store_id !== id);
    if (others.length === 0) return own.length;
    const [first] = await Promise.allSettled(
      others.map((region) => this.cluster.pd.moveLeader(region.id, id)),
    );
    const why = first?.status === 'rejected' ? `: ${messageOf(first.reason)}` : '';
    throw new NotLeading(`${store} did not become the leader of region ${others[0]?.id}${why}`);
  }

  /** Up to the last key, because a partition has an id of its own, which follows its table's. */
  private regions(): Promise<readonly PdRegion[]> {
    const [first = ''] = this.tables.map(({ range: [start] }) => start).sort();
    return this.cluster.pd.regionsIn([first, '']);
  }

  private async retried<T>(
    attempt: () => Promise<T>,
    { isTransient = () => true, patienceUs = AUDIT_PATIENCE_US }: Retries = {},
  ): Promise<T> {
    const { cluster } = this;
    for (const untilUs = cluster.nowUs() + patienceUs; ; await cluster.sleep(RETRY_US)) {
      try {
        return await attempt();
      } catch (thrown) {
        if (cluster.nowUs() >= untilUs || !isTransient(thrown)) throw thrown;
      }
    }
  }
}
