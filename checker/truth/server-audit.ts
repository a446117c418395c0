/** Judges what a real cluster has shown of its data at the end of a run. */
import { ER } from '../../base/error-codes.ts';
import { say } from '../../rules/message.ts';
import { type Check, defineCheck } from '../check.ts';
import { codeOf } from '../errors/errors.ts';
import { symptom } from '../evidence-parts.ts';
import { isIndexMismatch } from '../ledger/ledger-ops.ts';

/** The last attempt of a statement on one table. */
export interface TableScan {
  readonly table: string;
  readonly error: string | undefined;
}

/** The checksums of all tables at one timestamp, while a store led every region that it has. */
export interface StoreChecksums {
  readonly store: string;
  readonly regions: number;
  readonly checksums: ReadonlyMap<string, string>;
}

/** TiKV has refused to commit a lock, because its `min_commit_ts` is after the commit timestamp. */
export interface RefusedResolution {
  readonly atUs: number;
  readonly startTs: string;
  readonly line: string;
}

const REFUSED_RESOLUTION = /"resolveLock error".*?commit_ts_expired:<start_ts:(\d+)/;

export function refusedResolutionIn(line: string, atUs: number): RefusedResolution | undefined {
  const startTs = REFUSED_RESOLUTION.exec(line)?.[1];
  return startTs === undefined ? undefined : { atUs, startTs, line };
}

export interface ServerAudit {
  readonly atUs: number;
  /** The latest one. Readers see through such a lock, so only TiDB's log shows it. */
  readonly refusal?: RefusedResolution | undefined;
  /** Reads of all rows and index entries. */
  readonly scans: readonly TableScan[];
  readonly indexChecks: readonly TableScan[];
  /** Or why they could not be read. */
  readonly stores: readonly StoreChecksums[] | string;
  /** Why the audit has failed itself. The other fields then have what it had read before. */
  readonly failure?: string | undefined;
}

const LOCK_CHECK = defineCheck(
  'servers.no-stuck-lock',
  (collector, { scans, refusal, atUs }: ServerAudit) => {
    if (refusal !== undefined && refusal.atUs >= atUs) {
      collector.add(refusal.atUs, () => ({
        message: say`a lock of a committed transaction cannot be resolved after the heal${{ detail: say`: start_ts ${refusal.startTs}` }}`,
        evidence: symptom('TiKV commits the lock at the commit timestamp', refusal.line),
      }));
    }
    for (const { table, error } of scans) {
      if (error === undefined) continue;
      if (codeOf(error) === ER.RESOLVE_LOCK_TIMEOUT) {
        collector.add(atUs, () => ({
          message: say`a lock still blocks readers of ${table} after the heal: ${error}`,
          evidence: symptom('a reader resolves the lock of a transaction that has ended', error),
        }));
      } else collector.inconclusive(`${table} could not be read: ${error}`);
    }
    return scans.filter(({ error }) => !error || codeOf(error) === ER.RESOLVE_LOCK_TIMEOUT).length;
  },
);

const INDEX_CHECK = defineCheck(
  'servers.indexes',
  (collector, { indexChecks, atUs }: ServerAudit) => {
    for (const { table, error } of indexChecks) {
      if (error === undefined) continue;
      if (isIndexMismatch(error)) {
        collector.add(atUs, () => ({
          message: say`${table} and one of its indexes differ${{ detail: say`: ${error}` }}`,
          evidence: symptom('ADMIN CHECK TABLE succeeds', error),
        }));
      } else collector.inconclusive(`${table} could not be checked: ${error}`);
    }
    return indexChecks.filter(({ error }) => !error || isIndexMismatch(error)).length;
  },
);

const REPLICA_CHECK = defineCheck(
  'servers.replicas',
  (collector, { stores, atUs }: ServerAudit) => {
    if (typeof stores === 'string') {
      collector.inconclusive(`the replicas could not be compared: ${stores}`);
      return 0;
    }
    const silent = stores.find(({ checksums }) => checksums.size === 0);
    if (silent !== undefined) {
      collector.inconclusive(
        `the replicas could not be compared: ${silent.store} gave no checksum`,
      );
      return 0;
    }
    for (const [table, first] of stores[0]?.checksums ?? []) {
      if (stores.every(({ checksums }) => checksums.get(table) === first)) continue;
      const seen = stores
        .map(({ store, checksums }) => `${store}: ${checksums.get(table)}`)
        .join('; ');
      collector.add(atUs, () => ({
        message: say`the replicas of ${table} differ${{ detail: say` (${seen})` }}`,
        evidence: symptom('one checksum at one timestamp, whichever store leads', seen),
      }));
    }
    return stores.length < 2 ? 0 : stores.reduce((sum, { regions }) => sum + regions, 0);
  },
);

/** The tables that agree with their indexes, and have one checksum on all stores. */
export function consistentTables({ indexChecks, stores, failure }: ServerAudit): string[] {
  if (failure !== undefined || typeof stores === 'string') return [];
  const hasOneChecksum = (table: string): boolean => {
    const checksums = new Set(stores.map((store) => store.checksums.get(table)));
    return checksums.size === 1 && !checksums.has(undefined);
  };
  return indexChecks.flatMap(({ table, error }) => (!error && hasOneChecksum(table) ? table : []));
}

export const SERVER_AUDIT_CHECKS: readonly Check<ServerAudit>[] = [
  LOCK_CHECK,
  INDEX_CHECK,
  REPLICA_CHECK,
].map(({ rule, run }) =>
  defineCheck(rule, (collector, audit: ServerAudit) => {
    collector.failure = audit.failure;
    return run(collector, audit);
  }),
);
