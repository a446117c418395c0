import { capabilitiesOf } from '../../../cases/index.ts';
import type { PhasesInput, ServersOutcome } from '../../phases/input-and-result.ts';
import type { RateSearch } from '../../phases/rate-search.ts';
import type { RunOptions } from '../../settings/options.ts';
import type { RunTarget } from '../../settings/target.ts';
import { auditServers } from '../audit/final-audit.ts';
import { PREDICTABLE_BALANCE } from '../audit/pd-snapshot.ts';
import { sessionsOfCase } from '../connect/case-sessions.ts';
import { observedShortfalls } from '../fault/fault-shortfalls.ts';
import type { RealWorld } from '../real-world.ts';
import { AimedReads } from './aimed-reads/aimed-reads.ts';
import { ClusterWatch } from './cluster/cluster-watch.ts';
import { VerificationWatch } from './ledger/verification-watch.ts';
import { type TimestampWatch, watchTimestamps } from './timestamps/timestamp-watch.ts';
import { TransactionJournal } from './timestamps/transaction-journal.ts';

type RunObservers = Pick<
  PhasesInput,
  | 'source'
  | 'reports'
  | 'verificationQuotaBytes'
  | 'whyUnbreached'
  | 'afterSetup'
  | 'watchTimestamps'
  | 'afterHeal'
  | 'afterFinalReads'
  | 'ofServers'
>;

/**
 * Connects the observers that the servers and the case allow to the phases of a run.
 *
 * @param foreseen the shortfalls that were known before the run
 */
export function observersOf(
  world: RealWorld,
  { isDisposable }: RunTarget,
  options: RunOptions,
  foreseen: readonly string[],
  say: (text: string) => void,
  rate?: RateSearch,
): RunObservers {
  const { product, hasEmbeddedStore } = world.version;
  const { ownsRegions, verifiesTransfers } = capabilitiesOf(options.case);
  const isTidb = product === 'TiDB';
  const cluster = isTidb && !hasEmbeddedStore ? new ClusterWatch(world, !ownsRegions) : undefined;
  const verification =
    isTidb && verifiesTransfers ? new VerificationWatch(world, options, isDisposable) : undefined;
  const journal = new TransactionJournal(() => world.nowUs());
  let timestamps: TimestampWatch | undefined;
  let aimed: AimedReads | undefined;
  const waiting = { nowUs: () => world.nowUs(), sleep: (us: number) => world.sleep(us), say };
  world.watcher = cluster;
  if (cluster) world.reports.regionsLostLocks = cluster.journal.hasChanged;
  const mayLag = !isTidb && world.source.nodeCount > 1;
  world.reports.server = { isTidb, mayLag, hasOnlyKnownErrors: false };
  world.reports.onExecuted = (record) => verification?.add(record);
  return {
    source: sessionsOfCase(world, options.memory.memQuotaBytes, journal),
    reports: world.reports,
    verificationQuotaBytes: () => verification?.nextQuotaBytes,
    whyUnbreached: () => verification?.whyUnbreached(),
    watchTimestamps(checker) {
      if (isTidb) timestamps = watchTimestamps(world, checker, journal, cluster?.journal);
    },
    async afterSetup(ctx, { readTable }) {
      await cluster?.start();
      if (isDisposable && cluster && timestamps && readTable)
        aimed = new AimedReads(world, ctx, readTable, cluster, timestamps.mvcc);
      if (verification) verification.startUs = world.nowUs();
      world.growth?.startLoad(options.runTimeUs);
    },
    afterHeal() {
      world.growth?.endLoad();
      if (aimed) aimed.isHealed = true;
      if (cluster === undefined || world.servers.pd === undefined) return;
      // A restarted store must lead again, or the final load would not test it. The audit retries.
      if (isDisposable) world.servers.pd.configure(PREDICTABLE_BALANCE).catch(() => {});
      world.source.scanProgress = { ...waiting, readFlow: () => cluster.readFlow() };
    },
    async afterFinalReads() {
      await aimed?.finish();
      await timestamps?.finish();
      if (cluster && isDisposable) await auditServers(world, cluster, waiting);
      await world.growth?.finish(say);
    },
    ofServers(faults) {
      const shortfalls = [
        ...foreseen,
        ...observedShortfalls(faults),
        cluster?.splitFailure && `the tables were not split into regions: ${cluster.splitFailure}`,
        verification?.shortfall(),
      ].filter((line) => line !== undefined);
      return outcomeOf(world, cluster, verification, {
        shortfalls,
        ...aimed?.summary,
        ...(rate && { rateSteps: rate.steps }),
      });
    },
  };
}

function outcomeOf(
  world: RealWorld,
  cluster: ClusterWatch | undefined,
  verification: VerificationWatch | undefined,
  ofRun: Pick<ServersOutcome['summary'], 'shortfalls' | 'rateSteps' | 'aimedReads'>,
): ServersOutcome {
  const { product, name, hasEmbeddedStore } = world.version;
  const versions = hasEmbeddedStore ? [name, 'its embedded storage (unistore)'] : [name];
  const series = {
    samples: cluster?.samples.items ?? [],
    verifications: verification?.usages.items ?? [],
    ...(world.growth && { resources: world.growth.samples.items }),
  };
  const growth = world.growth?.growth ?? [];
  return {
    summary: {
      versions,
      ...cluster?.summary(),
      ...ofRun,
      ...(growth.length > 0 && { growth }),
    },
    cluster: product === 'TiDB' || world.growth ? series : undefined,
  };
}
