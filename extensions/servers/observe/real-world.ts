import { setImmediate } from 'node:timers/promises';
import { UsageError } from '../../../base/usage-error.ts';
import { runChecks } from '../../../checker/check.ts';
import type { CheckResult } from '../../../checker/checker.ts';
import type { Uptime } from '../../../checker/contract/contract-checker.ts';
import type { MachineLoad } from '../../../checker/recovery/other-causes.ts';
import {
  type RefusedResolution,
  refusedResolutionIn,
  SERVER_AUDIT_CHECKS,
  type ServerAudit,
} from '../../../checker/truth/server-audit.ts';
import type { FaultRecord, PlannedFault } from '../../../nemesis/faults/fault.ts';
import { FAULT_KINDS, type WorkInFlight } from '../../../nemesis/faults/fault-kinds.ts';
import type { Target } from '../../../nemesis/faults/targets.ts';
import type { ArmedFault, FaultSite } from '../../../nemesis/inject/index.ts';
import { CheckGuard } from '../../../rules/guard.ts';
import { ClientReports } from '../../../runner/phases/client-reports.ts';
import type { SeenOutage } from '../../../runner/phases/outages.ts';
import type { World } from '../../../runner/phases/world.ts';
import type { NamedEvidence } from '../../../runner/settings/options.ts';
import { SERVERS } from '../../../runner/settings/servers-target.ts';
import type { HealthProbe } from '../connect/health-probe.ts';
import type { MysqlSource } from '../connect/mysql-source.ts';
import type { ServerVersion } from '../connect/server-info.ts';
import type { SqlNode } from '../connect/sql-node.ts';
import type { Cleanup, TestDatabase } from '../connect/test-database.ts';
import type { Diagnosis } from '../fault/diagnosis.ts';
import { lineAges } from '../logs/log-clock.ts';
import type { LogPositions } from '../logs/log-positions.ts';
import { type FinalOutage, unplannedExits } from '../logs/unplanned-exits.ts';
import { nameOf } from '../start/addressed-servers.ts';
import { keepData } from '../start/processes/keep-data.ts';
import type { Servers } from '../start/servers.ts';
import { RealContract } from './contract/real-contract.ts';
import { ResourceWatch } from './growth/resource-watch.ts';
import { MACHINE_INTERVAL_US, MachineWatch } from './machine-watch.ts';
import { ServerFailures } from './server-failures.ts';
import { WallClock } from './wall-clock.ts';

const LEAK_INTERVAL_US = 1_000_000;

/** A run on real servers: time is wall-clock time, and their internals are not visible. */
export class RealWorld extends WallClock implements World, FaultSite {
  /** Failure detectors and cloud APIs take a while to show the effect of a fault. */
  readonly settleUs = 60_000_000;
  readonly events = 0;
  /** Only on TiDB, after `observeContract`. */
  contract: RealContract | undefined = undefined;
  /** Of the search for what statements have left behind. */
  readonly leakGuard = new CheckGuard();
  /** The faults of the plan for which the machine lacks a tool. */
  omitted: readonly Diagnosis[] = [];
  /** Only of a case on TiKV. */
  watcher: { observe(planned: PlannedFault, armed: ArmedFault): void } | undefined = undefined;
  /** Whether `stop` leaves the data of started servers for `dispose`, which the caller owes. */
  holdsData = false;
  /** Whether `stop` leaves them running, for their `ClusterKeeper`. */
  isKept = false;
  /** Replicas of each region, if PD tells. */
  replicas: number | undefined = undefined;
  /** Only of a disposable cluster, once its final reads are over. */
  audit: ServerAudit | undefined = undefined;
  healing: CheckResult | undefined = undefined;
  private refusal: RefusedResolution | undefined = undefined;
  readonly reports: ClientReports = new ClientReports(this, SERVERS.guarantees);
  private readonly failures = new ServerFailures(this.reports);
  /** Only of started servers. */
  readonly growth: ResourceWatch | undefined;
  readonly watch: FaultSite['watch'];
  private finalOutages: readonly FinalOutage[] = [];
  private readonly machine = new MachineWatch();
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
    if (servers.own) this.every(MACHINE_INTERVAL_US, async () => this.machine.sample(this.nowUs()));
    const { points, processes } = servers;
    this.growth = processes && new ResourceWatch(processes, this, this.reports.periods);
    this.watch =
      points &&
      ((listener) => {
        points.listener = listener;
      });
  }

  hold(work: WorkInFlight): (() => void) | undefined {
    return work === 'commit' ? this.servers.points?.holdCommits() : undefined;
  }

  /** Throws a `UsageError` if the named evidence does not fit the servers. */
  async observeContract(named: NamedEvidence, positions?: LogPositions): Promise<void> {
    const nodeAt = (index: number): SqlNode => this.sqlNode(index);
    this.contract = await RealContract.open(this.source, this.servers, named, nodeAt, positions);
    for (const observer of this.contract.observers)
      this.every(LEAK_INTERVAL_US, () => this.leakGuard.runAsync(() => observer.examineLeaks()));
    const wanted = await this.servers.pd?.maxReplicas().catch(() => undefined);
    const stores = this.nodes().filter(({ kind }) => kind === 'tikv').length;
    this.replicas = wanted && Math.min(wanted, stores);
  }

  /** The server at that position of the address. */
  sqlNode(index: number): SqlNode {
    const { servers, source, reports } = this;
    const address = servers.address.servers[index % source.nodeCount];
    const name = address && servers.nodeAt?.(nameOf(address));
    return { name, version: this.version.name, reports, connect: () => source.connect(index) };
  }

  nodes(): readonly Target[] {
    return this.servers.nodes;
  }

  drainLogs(sink: (node: string, line: string, atUs?: number) => void): void {
    const ageOf = lineAges(Date.now());
    const nowMs = performance.now();
    this.servers.drainLogs?.((node, line) => {
      const kind = this.nodes().find(({ name }) => name === node)?.kind;
      const atUs = this.usAt(nowMs - (ageOf(node, line) ?? 0));
      if (kind === 'tidb') this.refusal = refusedResolutionIn(line, atUs) ?? this.refusal;
      sink(node, line, atUs);
    });
    for (const log of this.servers.logs ?? []) this.failures.addAlarms(log);
    // A search takes the exits of its server itself, so that they get their statements.
    const isSearched = this.contract?.observers.some(({ isSerial }) => isSerial);
    if (this.servers.own && !isSearched)
      this.failures.addCrashes(this.servers.uptime?.().crashes ?? []);
  }

  outagesSeen(nowMs = performance.now()): readonly SeenOutage[] {
    return this.probes.flatMap(({ name, downtimes }) =>
      downtimes.map(({ fromMs, untilMs = nowMs, why }) => ({
        node: name,
        fromUs: this.usAt(fromMs),
        untilUs: this.usAt(untilMs),
        why,
      })),
    );
  }

  /**
   * Throws a `UsageError` for a server that does not respond: no run starts during an outage. A
   * started server that has crashed is a finding of the run instead.
   */
  async assertHealthy(timeoutMs: number): Promise<void> {
    const { servers } = this;
    const isAlive = ({ name }: HealthProbe): boolean =>
      !(servers.own && servers.uptime?.().crashes.some(({ node }) => node === name));
    const probes = this.probes.filter(isAlive);
    const healthy = await Promise.all(probes.map((probe) => probe.becomesHealthy(timeoutMs)));
    const down = probes.find((probe, i) => !healthy[i] && isAlive(probe));
    if (down) throw new UsageError(`--target: ${down.name} does not respond: ${down.lastError}`);
  }

  /** Once the run is over: reports the remaining crashes, and says how well they could be seen. */
  uptime(faults: readonly FaultRecord[]): Uptime | undefined {
    const exits = unplannedExits(this.finalOutages, faults);
    const uptime = this.servers.uptime?.({ faults, exits });
    this.failures.addCrashes(uptime?.crashes ?? [], exits);
    return uptime;
  }

  auditResults(): readonly CheckResult[] {
    const ofData = this.audit
      ? runChecks(SERVER_AUDIT_CHECKS, { ...this.audit, refusal: this.refusal })
      : [];
    return [this.healing ?? [], ofData, this.growth?.results() ?? []].flat();
  }

  machineLoad(fromUs: number, untilUs: number): MachineLoad | undefined {
    return this.machine.loadIn(fromUs, untilUs);
  }

  arm(...fault: Parameters<FaultSite['arm']>): ReturnType<FaultSite['arm']> {
    const armed = this.servers.arm(...fault);
    if (typeof armed === 'string') return armed;
    const [planned] = fault;
    this.watcher?.observe(planned, armed);
    for (const observer of FAULT_KINDS[planned.fault].impact === 'down'
      ? (this.contract?.observers ?? [])
      : [])
      if (observer.node.name === armed.hit) observer.killing(`${planned.fault} ${armed.hit}`);
    return armed;
  }

  override async stop(): Promise<void> {
    super.stop();
    const endMs = performance.now();
    this.finalOutages = this.outagesSeen(endMs).map((outage) => ({
      ...outage,
      lasts: outage.untilUs === this.usAt(endMs),
    }));
    this.reports.isEnding = true;
    this.source.closeSessions();
    // Lets the case record its operations in flight as indeterminate.
    await setImmediate();
    await this.servers.restore?.();
    await this.contract?.finish();
    if (!this.isKept) for (const probe of this.probes) probe.stop();
    await this.database.release(this.cleanup);
    this.source.close();
    if (this.isKept) await this.servers.reset?.();
    else await (this.holdsData ? this.servers.halt?.() : this.servers.stop());
  }

  /** Removes the data that `stop` has left, or moves it. Resolves to a line about the move. */
  async dispose(keepIn?: string): Promise<string | undefined> {
    const folder = await this.servers.halt?.();
    const outcome = folder && keepIn && keepData(folder, keepIn);
    await this.servers.stop();
    return outcome;
  }
}
