import { capabilitiesOf } from '../../../cases/index.ts';
import type { Case, CaseContext } from '../../../cases/shared/case.ts';
import type { Waits } from '../../../checker/recovery/waits.ts';
import type { SchemaLog } from '../../../checker/schema-changes.ts';
import type { FaultRecord } from '../../../nemesis/faults/fault.ts';
import type { Injector } from '../../../nemesis/inject/inject.ts';
import type {
  Observer,
  PhasesInput,
  ServersOutcome,
} from '../../../runner/phases/input-and-result.ts';
import { explainOutages } from '../../../runner/phases/outages.ts';
import type { RateSearch } from '../../../runner/phases/rate-search.ts';
import type { TargetOutcome, TargetPhases } from '../../../runner/phases/target-phases.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import type { AuditedServers } from '../audit/data-audit.ts';
import { auditServers } from '../audit/final-audit.ts';
import { PREDICTABLE_BALANCE } from '../connect/pd-snapshot.ts';
import { type Foreseen, observedShortfalls } from '../fault/fault-shortfalls.ts';
import { AimedReads } from '../observe/aimed-reads/aimed-reads.ts';
import { ClusterWatch } from '../observe/cluster/cluster-watch.ts';
import { VerificationWatch } from '../observe/ledger/verification-watch.ts';
import { MemoryWatch } from '../observe/memory/index.ts';
import type { RealWorld } from '../observe/real-world.ts';
import { type TimestampWatch, watchTimestamps } from '../observe/timestamps/timestamp-watch.ts';
import { TransactionJournal } from '../observe/timestamps/transaction-journal.ts';
import { RealChecker } from './real-checker.ts';

/** Connects the observers that the servers and the case allow to the phases of a run. */
export class RealPhases implements TargetPhases {
  readonly journal: TransactionJournal;
  readonly verification: VerificationWatch | undefined;
  private readonly cluster: ClusterWatch | undefined;
  private timestamps: TimestampWatch | undefined = undefined;
  private aimed: AimedReads | undefined = undefined;
  private readonly waiting: Pick<AuditedServers, 'nowUs' | 'sleep' | 'say'>;

  constructor(
    private readonly world: RealWorld,
    private readonly isDisposable: boolean,
    private readonly options: RunOptions,
    private readonly foreseen: Foreseen,
    say: (text: string) => void,
    private readonly rate: RateSearch | undefined,
  ) {
    const { product, hasEmbeddedStore } = world.version;
    const { ownsRegions, verifiesTransfers } = capabilitiesOf(options.case);
    const isTidb = product === 'TiDB';
    this.cluster = isTidb && !hasEmbeddedStore ? new ClusterWatch(world, !ownsRegions) : undefined;
    this.verification =
      isTidb && verifiesTransfers ? new VerificationWatch(world, options, isDisposable) : undefined;
    this.journal = new TransactionJournal(() => world.nowUs());
    this.waiting = { nowUs: () => world.nowUs(), sleep: (us) => world.sleep(us), say };
    world.watcher = this.cluster;
    if (this.cluster) world.reports.regionsLostLocks = this.cluster.journal.hasChanged;
    const mayLag = !isTidb && world.source.nodeCount > 1;
    world.reports.server = { isTidb, mayLag, hasOnlyKnownErrors: false };
    world.reports.onExecuted = (record) => this.verification?.add(record);
  }

  checker(input: PhasesInput, schemaLog: SchemaLog | undefined): RealChecker {
    const { world, journal, cluster } = this;
    const memory = world.contract && new MemoryWatch(world, world.contract.observers, this.options);
    const checker = new RealChecker(input, schemaLog, world, this.verification, memory);
    if (checker.timestamps && world.version.product === 'TiDB')
      this.timestamps = watchTimestamps(world, checker.timestamps, journal, cluster?.journal);
    return checker;
  }

  async afterSetup(ctx: CaseContext, { readTable }: Case): Promise<void> {
    const { world, cluster, timestamps, verification } = this;
    await cluster?.start();
    if (this.isDisposable && cluster && timestamps && readTable)
      this.aimed = new AimedReads(world, ctx, readTable, cluster, timestamps.mvcc);
    if (verification) verification.startUs = world.nowUs();
    world.growth?.startLoad(this.options.runTimeUs);
  }

  regionEvents(): undefined {
    return undefined;
  }

  afterStep(): void {}

  obstacle(injector: Injector | undefined): string | undefined {
    const { servers, source } = this.world;
    const isGone = servers.isGone(source);
    const failure = servers.lostControl?.() ?? injector?.healFailure;
    return failure ?? (isGone ? 'no server was left' : undefined);
  }

  tsoLeadUs(): number {
    return 0;
  }

  wasPrewriteBlocked(sinceUs: number): boolean {
    return (this.cluster?.blockedPrewrites.untilUs ?? 0) > sinceUs;
  }

  async afterHeal(): Promise<void> {
    const { world, cluster } = this;
    world.growth?.endLoad();
    if (this.aimed) this.aimed.isHealed = true;
    if (cluster === undefined || world.servers.pd === undefined) return;
    // A restarted store must lead again, or the final load would not test it. The audit retries.
    if (this.isDisposable) world.servers.pd.configure(PREDICTABLE_BALANCE).catch(() => {});
    world.source.scanProgress = { ...this.waiting, readFlow: () => cluster.readFlow() };
  }

  endsFinalLoad(observer: Observer): boolean {
    return observer.finishing?.() === 'interrupt';
  }

  async afterFinalReads(): Promise<void> {
    const { world, cluster, waiting } = this;
    await this.aimed?.finish();
    await this.timestamps?.finish();
    if (cluster && this.isDisposable) await auditServers(world, cluster, waiting);
    await world.growth?.finish(waiting.say);
  }

  outcome(faults: readonly FaultRecord[], waits: Waits): TargetOutcome {
    const outages = explainOutages(this.world.outagesSeen(), faults, waits);
    return { hash: '', build: this.world.version.build, outages, ofServers: this.observed(faults) };
  }

  private observed(faults: readonly FaultRecord[]): ServersOutcome {
    const { world, cluster, verification, rate } = this;
    const { product, name, hasEmbeddedStore } = world.version;
    const shortfalls = [
      ...this.foreseen.shortfalls,
      ...observedShortfalls(faults),
      cluster?.splitFailure && `the tables were not split into regions: ${cluster.splitFailure}`,
      verification?.shortfall(),
    ].filter((line) => line !== undefined);
    const series = {
      samples: cluster?.samples.items ?? [],
      ...(world.growth && { resources: world.growth.samples.items }),
    };
    const growth = world.growth?.growth ?? [];
    return {
      summary: {
        versions: hasEmbeddedStore ? [name, 'its embedded storage (unistore)'] : [name],
        ...cluster?.summary(),
        shortfalls,
        ...this.aimed?.summary,
        ...(rate && { rateSteps: rate.steps }),
        ...(growth.length > 0 && { growth }),
      },
      omitted: this.foreseen.omitted,
      cluster: product === 'TiDB' || world.growth ? series : undefined,
    };
  }
}
