/**
 * # Timestamps on real servers
 *
 * `timestamp-queries.ts` asks TiDB for the timestamps of each transaction, and
 * `transaction-journal.ts` keeps its statements.
 *
 * This file connects the checker to the stores: `stored-outcomes.ts` settles commits,
 * and `collect-evidence.ts` documents each kind of violation before GC removes its versions.
 */

import { cached } from '../../../../base/cached.ts';
import { SECOND_US } from '../../../../base/time-units.ts';
import type { TimestampChecker } from '../../../../checker/timestamps/of-run.ts';
import type { ViolationsOfKind } from '../../../../checker/timestamps/replay.ts';
import type { SessionSource } from '../../../../cluster/shared/session.ts';
import { withTimeout } from '../../../../runner/mysql-client/timeout.ts';
import { inSession } from '../../connect/server-queries.ts';
import type { RealWorld } from '../real-world.ts';
import { askServers, excerptOf, readOf, transactionsOf } from './collect-evidence.ts';
import { MvccPort, type TidbAccess } from './mvcc-port.ts';
import { RecordWriters } from './record-writers.ts';
import type { RegionJournal } from './region-journal.ts';
import { StoredOutcomes } from './stored-outcomes.ts';
import type { TransactionJournal } from './transaction-journal.ts';

/** The fault behind a violation often prevents the first attempts to collect its evidence. */
const COLLECTIONS = { most: 8, pauseUs: 20 * SECOND_US };
const LAST_LOOKUPS = 64;
const QUERY_MS = 10_000;

/** The attempts to collect the evidence of one violation. */
interface Attempts {
  count: number;
  nextUs: number;
  fewestGaps: number;
}

export function watchTimestamps(
  world: RealWorld,
  checker: TimestampChecker,
  journal: TransactionJournal,
  regions: RegionJournal | undefined,
): TimestampWatch {
  const { source, contract } = world;
  const statusAddresses = contract?.statusPorts.map(({ address }) => address) ?? [];
  const tidb = {
    database: source.database ?? '',
    hasEmbeddedStore: world.version.hasEmbeddedStore,
    statusAddresses,
    query: queriesOn(source),
  };
  const watch = new TimestampWatch(checker, tidb, journal, regions);
  world.every(SECOND_US, () => watch.poll());
  return watch;
}

export class TimestampWatch {
  readonly mvcc: MvccPort;
  private readonly outcomes: StoredOutcomes | undefined;
  private readonly writers = new RecordWriters();
  private readonly attempts = new Map<ViolationsOfKind, Attempts>();

  constructor(
    private readonly checker: TimestampChecker,
    private readonly tidb: TidbAccess,
    private readonly journal: TransactionJournal,
    private readonly regions?: RegionJournal,
  ) {
    journal.isOn = true;
    this.mvcc = new MvccPort(tidb);
    const hasPort = tidb.statusAddresses.length > 0;
    this.outcomes = hasPort ? new StoredOutcomes(checker, this.mvcc) : undefined;
    checker.onTransaction = (transaction) => {
      this.writers.add(transaction);
      this.outcomes?.add(transaction);
    };
    checker.note = () =>
      this.outcomes?.summary ?? 'no outcome was compared with the stores: pass --status-address';
  }

  async poll(): Promise<void> {
    const nowUs = this.journal.nowUs();
    await this.checker.guard.runAsync(async () => {
      await this.collectIf(({ count, nextUs }) => nowUs >= nextUs && count < COLLECTIONS.most);
      await this.outcomes?.lookUp(nowUs);
    });
  }

  /** After the final reads, which have resolved the remaining locks. */
  async finish(): Promise<void> {
    await this.checker.guard.runAsync(async () => {
      await this.outcomes?.lookUp(Number.POSITIVE_INFINITY, LAST_LOOKUPS);
      await this.collectIf(() => true);
    });
  }

  private async collectIf(isDue: (attempts: Attempts) => boolean): Promise<void> {
    const collections = [...this.checker.replay.found.values()].map(async (found) => {
      const attempts = cached(this.attempts, found, () => ({
        count: 0,
        nextUs: 0,
        fewestGaps: Number.POSITIVE_INFINITY,
      }));
      if (attempts.fewestGaps > 0 && isDue(attempts)) await this.collect(found, attempts);
    });
    await Promise.all(collections);
    // A writer enters the history only when it ends, which may be after the collection.
    const { servers } = this.checker;
    for (const [found, evidence] of servers)
      servers.set(found, {
        ...evidence,
        keys: evidence.keys.map((key) => this.writers.named(key)),
      });
  }

  private async collect(found: ViolationsOfKind, attempts: Attempts): Promise<void> {
    const { checker, journal, mvcc, tidb } = this;
    attempts.count++;
    attempts.nextUs = journal.nowUs() + COLLECTIONS.pauseUs;
    const { transactions } = cached(checker.servers, found, () => ({
      transactions: transactionsOf(found.first, journal),
      read: readOf(found.first),
      keys: [],
      regionChanges: [],
      gaps: ['versions and locks: the servers had not responded yet'],
    }));
    const stored = await askServers(found.first, transactions, { keys: checker.keys, mvcc, tidb });
    if (stored.gaps.length >= attempts.fewestGaps) return;
    attempts.fewestGaps = stored.gaps.length;
    const regions = [...new Set(stored.keys.map(({ region }) => region))];
    const regionChanges = regions.flatMap((id) => this.regions?.around(id, found.at) ?? []);
    found.first = this.writers.blamed(found.first, stored.keys);
    checker.servers.set(found, {
      ...stored,
      // The journal may have dropped the statements since the first attempt.
      transactions: transactionsOf(found.first, journal).map(
        (party) => transactions.find(({ name }) => name === party.name) ?? party,
      ),
      read: readOf(found.first),
      keys: stored.keys.map((key) => excerptOf(key, found.first)),
      regionChanges,
    });
  }
}

/** It moves on to the next node after an error, because one may be down for minutes. */
function queriesOn(source: SessionSource): TidbAccess['query'] {
  let node = 0;
  return async (...statements) => {
    const used = node;
    try {
      return await inSession(source.connect(used), async (session) => {
        const execute = (sql = '') => withTimeout(session.execute(sql), QUERY_MS);
        for (const sql of statements.slice(0, -1)) await execute(sql);
        return execute(statements.at(-1));
      });
    } catch (error) {
      node = (used + 1) % source.nodeCount;
      throw error;
    }
  };
}
