import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../../../base/usage-error.ts';
import type { Crash } from '../../../../checker/contract/execution.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import type { ArmedFault, NotNow } from '../../../../nemesis/inject/index.ts';
import type { FaultPlan } from '../../../../nemesis/plan/plan.ts';
import { Interrupted } from '../../../../runner/phases/interrupted.ts';
import type { Address, ClusterAddress } from '../../../../runner/settings/address.ts';
import { HealthProbe } from '../../connect/health-probe.ts';
import type { MysqlSource } from '../../connect/mysql-source.ts';
import { PdApi } from '../../connect/pd-api.ts';
import { type Diagnosis, failed, ok } from '../../fault/diagnosis.ts';
import { faultsSupportedBy, sampleFault } from '../../fault/fault-support.ts';
import { armPdFault, inspectPd, samplePdFaults } from '../../fault/pd/pd-faults.ts';
import { PdRoles } from '../../fault/pd/pd-roles.ts';
import { describeCrash } from '../../logs/crashes.ts';
import { ForeignLog } from '../../logs/foreign/foreign-log.ts';
import type { LogPositions } from '../../logs/log-positions.ts';
import type { ServerLog } from '../../logs/server-log.ts';
import type { Intent, Servers, ServersUptime } from '../servers.ts';
import { ApiServer, asUsageError, reasonOf } from './api-server.ts';
import { chaosFor, listChaos } from './chaos-object.ts';
import { type Experiment, experimentFor, livesInProcess } from './experiment.ts';
import { inspectFailover } from './failover.ts';
import { inspectFaults, inspectPermissions } from './inspect.ts';
import { ClusterLease } from './lease.ts';
import { ChaosMeshFault, type PodFault, PodKill } from './pod-faults.ts';
import { PodLog } from './pod-logs.ts';
import { PodStates } from './pod-states.ts';
import { type FoundCluster, findCluster, type Member } from './pods.ts';

const POLL_MS = 1000;
/** The run ends after this time without a successful poll. It allows for one request timeout. */
const BLIND_LIMIT_MS = 20_000;
/** Time for the faults of an earlier run to go away, and for their servers to come back. */
const RECOVERY_MS = 300_000;

/** The pods of a cluster that TiDB Operator runs on Kubernetes, reached through the API server. */
export class KubernetesServers implements Servers {
  readonly address: Address;
  readonly nodes: readonly Member[];
  private readonly states: PodStates;
  readonly pd: PdApi;
  readonly logs: ServerLog[] = [];
  private readonly podLogs: readonly PodLog[];
  private readonly lines: [node: string, line: string][] = [];
  private readonly faults = new Set<PodFault>();
  private positions: LogPositions | undefined = undefined;
  private lease: ClusterLease | undefined = undefined;
  private hasChaosMesh = false;
  /** Why the objects of Chaos Mesh cannot be listed. This matters only to a run with faults. */
  private chaosMeshError: string | undefined = undefined;
  private readonly roles: PdRoles;
  private polledMs = performance.now();
  private pollError: string | undefined = undefined;
  private stopping: Promise<void> | undefined = undefined;

  /** @param tunnels the local port that leads to each pod */
  private constructor(
    private readonly api: ApiServer,
    private readonly cluster: FoundCluster,
    tunnels: ReadonlyMap<string, number>,
    access: Omit<Address, 'servers'>,
    private readonly say: (text: string) => void,
    private readonly isInterrupted: () => boolean,
  ) {
    this.nodes = cluster.members;
    const servers = this.membersOf('tidb').map(({ pod, host, port = 0 }) => ({
      host,
      port,
      stream: () => connect(tunnels.get(pod) ?? 0, '127.0.0.1'),
    }));
    this.address = { ...access, servers };
    this.states = new PodStates(cluster);
    const pdAddresses = this.membersOf('pd').map(({ pod }) => `127.0.0.1:${tunnels.get(pod)}`);
    this.pd = new PdApi(pdAddresses.join(), {
      adding: (scheduler) => this.lease?.adding(scheduler),
      removed: (scheduler) => this.lease?.removed(scheduler),
    });
    const members = this.membersOf('pd');
    this.roles = new PdRoles(
      this.pd,
      members.map(({ name }) => name),
      (leader) =>
        members.find(({ name, pod, label }) => [name, pod, label].includes(leader.name))?.name,
    );
    this.podLogs = this.nodes.map((node) => this.logOf(node));
  }

  /** Changes nothing in the cluster. Throws a `UsageError` if it cannot be found. */
  static async open(
    { namespace, cluster: name, ...access }: ClusterAddress,
    say: (text: string) => void,
    isInterrupted = () => false,
    positions?: LogPositions,
  ): Promise<KubernetesServers> {
    const api = new ApiServer(namespace);
    try {
      const cluster = await findCluster(api, name);
      const tunnels = new Map<string, number>();
      for (const { pod, port } of cluster.members) {
        if (port !== undefined) tunnels.set(pod, await api.openTunnel(pod, port));
      }
      const servers = new KubernetesServers(api, cluster, tunnels, access, say, isInterrupted);
      servers.positions = positions;
      await servers.start();
      return servers;
    } catch (error) {
      api.close();
      throw asUsageError(error);
    }
  }

  /** The samples hit a TiKV, because it supports every kind of fault, and its loss is tolerated. */
  async sampleFaults(): Promise<readonly PlannedFault[]> {
    const [{ name = '' } = {}] = [...this.membersOf('tikv'), ...this.nodes];
    const kinds = this.hasChaosMesh ? faultsSupportedBy('chaosMesh') : (['kill'] as const);
    return [...kinds.map((fault) => sampleFault(fault, name)), ...samplePdFaults()];
  }

  async inspect(intent: Intent): Promise<readonly Diagnosis[]> {
    const { api, cluster, pd, hasChaosMesh, chaosMeshError } = this;
    const { plan } = intent;
    const chaosMesh = hasChaosMesh ? 'with Chaos Mesh' : 'without Chaos Mesh';
    const summary = `${this.nodes.length} pods of TiDB Operator ${cluster.operator}, ${chaosMesh}`;
    const isUnusable = chaosMeshError !== undefined && plan.faults.length > 0;
    const inspected = { api, cluster, pd, hasChaosMesh };
    try {
      const diagnoses = await Promise.all([
        isUnusable ? failed('Kubernetes', chaosMeshError) : ok('Kubernetes', summary),
        inspectPermissions(inspected, plan),
        inspectFailover(api, cluster, intent),
        inspectPd(pd, plan),
        isUnusable ? [] : inspectFaults(inspected, plan),
      ]);
      return diagnoses.flat();
    } catch (error) {
      throw asUsageError(error);
    }
  }

  async prepare(plan: FaultPlan): Promise<void> {
    await this.takeOver(plan).catch((error: unknown) => {
      throw error instanceof Interrupted ? error : asUsageError(error);
    });
    for (const log of this.podLogs) void log.follow(this.positions?.pods.get(log.member.name));
  }

  /** A store advertises the DNS name of its pod. */
  nodeAt(address: string): string | undefined {
    return this.membersOf('tikv').find(({ pod }) => address.startsWith(`${pod}.`))?.name;
  }

  /** TiDB is probed by SQL, the other components by the status of their pods. */
  watch(source: MysqlSource): readonly HealthProbe[] {
    return this.nodes.map((member) => {
      const { name } = member;
      const sql = this.address.servers.find(({ host }) => host === member.host);
      if (sql !== undefined) return source.probeOf(sql, name);
      const run = async (): Promise<void> => {
        if (!this.states.isUp(member)) throw new Error('its pod is not ready');
      };
      return new HealthProbe(name, { run });
    });
  }

  arm(planned: PlannedFault): ArmedFault | NotNow {
    const byPd = armPdFault(this.pd, planned);
    if (byPd !== undefined) return byPd;
    const resolved = this.roles.resolve(planned);
    if (typeof resolved === 'string') return resolved;
    const { target } = resolved;
    const members = this.nodes.filter(({ name }) => target.split(',').includes(name));
    const down = members.find((member) => !this.states.isUp(member));
    if (down !== undefined) return `${down.name} is not up`;
    const fault = this.faultOn({ ...planned, target }, members);
    this.faults.add(fault);
    return fault;
  }

  drainLogs(sink: (node: string, line: string) => void): void {
    for (const [node, line] of this.lines.splice(0)) sink(node, line);
  }

  isGone(source: MysqlSource): boolean {
    const isUp = this.membersOf('tidb').some((member) => this.states.isUp(member));
    return !isUp && this.faults.size === 0 && source.isDead();
  }

  lostControl(): string | undefined {
    if (this.pollError === undefined) return undefined;
    if (performance.now() < this.polledMs + BLIND_LIMIT_MS) return undefined;
    return `Kubernetes was unreachable for ${BLIND_LIMIT_MS / 1000} s (${this.pollError})`;
  }

  async restore(): Promise<void> {
    // Every further request would wait for its timeout.
    if (this.lostControl() !== undefined) this.api.close();
    const faults = [...this.faults];
    this.faults.clear();
    const results = await Promise.allSettled(faults.map((fault) => fault.restore()));
    if (results.every(({ status }) => status === 'fulfilled')) return;
    this.say('warning: could not delete every Chaos Mesh object; their faults expire on their own');
  }

  stop(): Promise<void> {
    this.stopping ??= this.cleanUp();
    return this.stopping;
  }

  /** If Kubernetes cannot be reached, the next seed meets the same problem and reports it. */
  async lookAgain(): Promise<void> {
    const api = new ApiServer(this.api.namespace);
    await findCluster(api, this.cluster.cluster)
      .then((cluster) => this.states.poll(cluster))
      .catch(() => undefined);
    api.close();
  }

  uptime(): ServersUptime {
    const unread = this.podLogs.find(({ error }) => error !== undefined);
    const blindSpot =
      this.pollError === undefined
        ? unread && `cannot read the log of ${unread.member.name}: ${unread.error}`
        : `cannot read the status of the pods: ${this.pollError}`;
    return { servers: this.nodes.length, crashes: this.crashes(), blindSpot };
  }

  private async start(): Promise<void> {
    await this.poll();
    try {
      this.hasChaosMesh = (await listChaos(this.api, this.cluster.cluster)) !== undefined;
    } catch (error) {
      this.chaosMeshError = reasonOf(error);
    }
    void this.keepPolling();
  }

  private async cleanUp(): Promise<void> {
    await this.restore();
    for (const name of await this.pd.restore()) {
      this.say(`warning: could not remove ${name} from PD; the next run with faults retries`);
    }
    // A server may have crashed since the last poll.
    await Promise.all([this.poll(), this.lease?.release()]);
    this.api.close();
    for (const log of this.logs) log.flush();
    for (const { member, latest } of this.podLogs)
      if (latest !== '') this.positions?.pods.set(member.name, latest);
  }

  /**
   * Acquires the lease if there is anything to inject or to heal, and heals what a killed run left.
   */
  private async takeOver({ faults }: FaultPlan): Promise<void> {
    const { api, cluster, pd } = this;
    const leftovers = this.hasChaosMesh ? ((await listChaos(api, cluster.cluster)) ?? []) : [];
    if (faults.length === 0 && leftovers.length === 0) return;
    this.lease = await ClusterLease.acquire(api, cluster.cluster);
    if (leftovers.length > 0) {
      this.say(`healing ${leftovers.length} faults that an earlier run left active`);
      for (const object of leftovers) await api.delete(object);
      await this.untilRecovered();
    }
    for (const name of this.lease.schedulers) pd.adoptScheduler(name);
    await pd.restore();
  }

  private async untilRecovered(): Promise<void> {
    const deadlineMs = Date.now() + RECOVERY_MS;
    for (;;) {
      const [object] = (await listChaos(this.api, this.cluster.cluster)) ?? [];
      await sleep(POLL_MS);
      const down = this.nodes.find((member) => !this.states.isUp(member));
      const waitingFor = down?.name ?? object?.metadata.name;
      if (waitingFor === undefined) return;
      if (this.isInterrupted()) throw new Interrupted();
      if (Date.now() > deadlineMs) throw new UsageError(`--target: ${waitingFor} did not recover`);
    }
  }

  private async keepPolling(): Promise<void> {
    while (!this.api.isClosed) {
      await sleep(POLL_MS, undefined, { ref: false });
      if (!(await this.poll())) continue;
      await Promise.allSettled([...this.faults].map((fault) => fault.poll()));
      for (const fault of this.faults) if (fault.isOver()) this.faults.delete(fault);
    }
  }

  /** Resolves to whether it succeeded. If not, the states stay as they were. */
  private async poll(): Promise<boolean> {
    try {
      await this.states.poll();
    } catch (error) {
      if (!this.api.isClosed) this.pollError = reasonOf(error);
      return false;
    }
    this.pollError = undefined;
    this.polledMs = performance.now();
    return true;
  }

  private logOf(member: Member): PodLog {
    const log = new ForeignLog(member.name, (line) => this.lines.push([member.name, line]));
    this.logs.push(log);
    return new PodLog(this.api, member, (line) => {
      this.states.observeLog(member.name, line);
      log.push(line);
    });
  }

  /** The log also shows a crash whose pod was replaced between two polls. */
  private crashes(): Crash[] {
    return this.logs.flatMap(({ node: name, crashes: reports }) => {
      const exits = this.states.crashes.filter(({ node }) => node === name);
      const length = Math.max(exits.length, reports.length);
      return Array.from({ length }, (_, i) => describeCrash(name, reports[i], exits[i]?.how));
    });
  }

  private faultOn(planned: PlannedFault, members: readonly Member[]): PodFault {
    const { api, cluster, states } = this;
    const [member] = members;
    if (typeof experimentFor(planned, cluster) === 'string' || member === undefined) {
      throw new Error(`${planned.fault} of ${planned.target} should have been refused`);
    }
    const newChaos = (fault: PlannedFault) =>
      chaosFor(experimentFor(fault, cluster) as Experiment, fault, cluster.cluster);
    if (planned.fault === 'kill') {
      const newKill = this.hasChaosMesh ? () => newChaos(planned) : undefined;
      return new PodKill({ api, states, member, newChaos: newKill });
    }
    // The rules of a network fault are kept in pods, and name the addresses of the other pods.
    const carriers = livesInProcess(planned.fault)
      ? () => members.map((each) => states.processOf(each))
      : () => this.nodes.map((each) => states.podIdOf(each));
    return new ChaosMeshFault({ api, planned, newChaos, carriers });
  }

  private membersOf(component: Member['kind']): Member[] {
    return this.nodes.filter(({ kind }) => kind === component);
  }
}
