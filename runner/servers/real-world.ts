import { setImmediate } from 'node:timers/promises';
import { UsageError } from '../../base/usage-error.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { PlannedFault } from '../../nemesis/fault.ts';
import type { ArmedFault, FaultSite } from '../../nemesis/inject/index.ts';
import type { Target } from '../../nemesis/targets.ts';
import type { SeenOutage } from '../phases/outages.ts';
import type { World } from '../phases/world.ts';
import type { NamedEvidence } from '../settings/options.ts';
import { RealContract } from './contract/real-contract.ts';
import type { Diagnosis } from './diagnosis.ts';
import { lineAges } from './evidence/log-clock.ts';
import type { HealthProbe } from './health-probe.ts';
import type { MysqlSource } from './mysql-source.ts';
import { keepData } from './processes/keep-data.ts';
import type { ServerVersion } from './server-info.ts';
import type { Servers } from './servers.ts';
import type { Cleanup, TestDatabase } from './test-database.ts';
import { WallClock } from './wall-clock.ts';

/** A run on real servers: time is wall-clock time, and their internals are not visible. */
export class RealWorld extends WallClock implements World, FaultSite {
  /** Failure detectors and cloud APIs take a while to show the effect of a fault. */
  readonly settleUs = 60_000_000;
  /** Only on TiDB, after `observeContract`. */
  contract: RealContract | undefined = undefined;
  /** The faults of the plan for which the machine lacks a tool. */
  omitted: readonly Diagnosis[] = [];
  /** Only of a case on TiKV. */
  watcher: { observe(planned: PlannedFault, armed: ArmedFault): void } | undefined = undefined;
  /** Whether `stop` leaves the data of started servers for `dispose`, which the caller owes. */
  holdsData = false;
  private readonly probes: readonly HealthProbe[];

  constructor(
    readonly version: ServerVersion,
    readonly source: MysqlSource,
    readonly servers: Servers,
    private readonly database: TestDatabase,
    private readonly cleanup: Cleanup,
  ) {
    super();
    this.probes = servers.watch(source);
  }

  /** Throws a `UsageError` if the named evidence does not fit the servers. */
  async observeContract(named: NamedEvidence): Promise<void> {
    this.contract = await RealContract.open(this.source, this.servers, named, () => this.nowUs());
  }

  nodes(): readonly Target[] {
    return this.servers.nodes;
  }

  drainLogs(sink: (node: string, line: string, atUs?: number) => void): void {
    const ageOf = lineAges(Date.now());
    const nowMs = performance.now();
    this.servers.drainLogs?.((node, line) => {
      const kind = this.nodes().find(({ name }) => name === node)?.kind;
      if (kind !== 'tikv' && kind !== 'pd') this.contract?.addCollectedLine(line);
      sink(node, line, this.usAt(nowMs - (ageOf(node, line) ?? 0)));
    });
  }

  outagesSeen(): readonly SeenOutage[] {
    return this.probes.flatMap(({ name, downtimes }) =>
      downtimes.map(({ fromMs, untilMs = performance.now(), why }) => ({
        node: name,
        fromUs: this.usAt(fromMs),
        untilUs: this.usAt(untilMs),
        why,
      })),
    );
  }

  /** Throws a `UsageError` for a server that does not respond: no run starts during an outage. */
  async assertHealthy(timeoutMs: number): Promise<void> {
    const healthy = await Promise.all(this.probes.map((probe) => probe.becomesHealthy(timeoutMs)));
    const down = this.probes.find((_, i) => !healthy[i]);
    if (down) throw new UsageError(`--target: ${down.name} does not respond: ${down.lastError}`);
  }

  findings(): readonly CheckResult[] {
    return this.servers.findings?.() ?? [];
  }

  isGone(): boolean {
    return this.servers.isGone(this.source);
  }

  lostControl(): string | undefined {
    return this.servers.lostControl?.();
  }

  arm(...fault: Parameters<FaultSite['arm']>): ReturnType<FaultSite['arm']> {
    const armed = this.servers.arm(...fault);
    if (typeof armed !== 'string') this.watcher?.observe(fault[0], armed);
    return armed;
  }

  override async stop(): Promise<void> {
    super.stop();
    this.contract?.endRun();
    this.source.closeSessions();
    // Lets the case record its operations in flight as indeterminate.
    await setImmediate();
    await this.servers.restore?.();
    await this.contract?.finish();
    for (const probe of this.probes) probe.stop();
    await this.database.release(this.cleanup);
    this.source.close();
    await (this.holdsData ? this.servers.halt?.() : this.servers.stop());
  }

  /** Removes the data that `stop` has left, or moves it. Resolves to a line about the move. */
  async dispose(keepIn?: string): Promise<string | undefined> {
    const folder = await this.servers.halt?.();
    const outcome = folder && keepIn && keepData(folder, keepIn);
    await this.servers.stop();
    return outcome;
  }
}
