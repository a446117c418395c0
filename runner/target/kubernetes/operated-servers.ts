import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CheckResult } from '../../../checker/checker.ts';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import type { ArmedFault, NotNow } from '../../../nemesis/inject/index.ts';
import type { Plan } from '../../../nemesis/plan.ts';
import { isRole } from '../../../nemesis/targets.ts';
import type { Address, ClusterAddress } from '../../settings/address.ts';
import { UsageError } from '../../settings/usage-error.ts';
import { Interrupted } from '../../simulation/interrupted.ts';
import type { MysqlSource } from '../mysql-source.ts';
import { PdApi } from '../pd/pd-api.ts';
import { isByPd, PD_FAULTS } from '../pd/pd-faults.ts';
import { Pulse } from '../pulse.ts';
import { type Servers, stayedUp } from '../real-world.ts';
import { ApiServer, reasonOf, refusalIn } from './api-server.ts';
import { Claim } from './claim.ts';
import { experimentFor } from './experiment.ts';
import { chaosFault, deletedPod, leftoversOf, objectFor, type PodFault } from './pod-faults.ts';
import { type FoundCluster, findCluster, type Member, PodStates } from './pods.ts';

const LOOK_MS = 1000;
/** Time that leftovers of an earlier run may take to go, and servers to come back. */
const RECOVERY_MS = 300_000;

/** The pods of a cluster that TiDB Operator runs on Kubernetes, reached through the API server. */
export class OperatedServers implements Servers {
  readonly address: Address;
  readonly nodes: readonly Member[];
  private readonly states: PodStates;
  private readonly lines: [node: string, line: string][] = [];
  private readonly faults = new Set<PodFault>();
  /** Ports of this machine that lead to those of the pods. */
  private readonly tunnels = new Map<string, number>();
  private readonly timer: NodeJS.Timeout;
  private claim: Claim | undefined = undefined;
  private hasChaosMesh = false;
  private pd = new PdApi('');
  /** Told by PD when a fault asked for it; forgotten once it was used. */
  private leader: string | undefined = undefined;
  private looking = false;

  private constructor(
    private readonly api: ApiServer,
    private readonly cluster: FoundCluster,
    access: Omit<Address, 'servers'>,
  ) {
    const servers = cluster.members
      .filter(({ kind }) => kind === 'tidb')
      .map(({ pod, host, port = 0 }) => ({
        host,
        port,
        stream: () => connect(this.tunnels.get(pod) ?? 0, '127.0.0.1'),
      }));
    this.address = { ...access, servers };
    this.nodes = cluster.members;
    this.states = new PodStates(cluster);
    this.timer = setInterval(() => void this.look(), LOOK_MS);
  }

  /** Throws a `UsageError` for a cluster that is not there, and for a plan that cannot be done. */
  static async open(
    { namespace, cluster: name, ...access }: ClusterAddress,
    plan: Plan,
    say: (text: string) => void,
    stopping = () => false,
  ): Promise<OperatedServers> {
    const api = new ApiServer(namespace);
    const cluster = await findCluster(api, name);
    const servers = new OperatedServers(api, cluster, access);
    try {
      await servers.reach();
      await servers.takeOver(plan, say, stopping);
      for (const member of cluster.members) {
        void followLog(api, member, (line) => servers.lines.push([member.name, line]));
      }
    } catch (error) {
      await servers.stop();
      throw refusalIn(error);
    }
    return servers;
  }

  /** TiDB is asked by SQL, the others by their pods. */
  watch(source: MysqlSource): readonly Pulse[] {
    return this.nodes.map((member) => {
      const { name } = member;
      const sql = this.address.servers.find(({ host }) => host === member.host);
      if (sql !== undefined) return source.pulseOf(sql, name);
      const ask = async (): Promise<void> => {
        if (!this.states.isUp(member)) throw new Error('its pod is not ready');
      };
      return new Pulse(name, { ask });
    });
  }

  drainLogs(sink: (node: string, line: string) => void): void {
    for (const [node, line] of this.lines.splice(0)) sink(node, line);
  }

  findings(): readonly CheckResult[] {
    return stayedUp(this.states.crashes[0], this.nodes.length);
  }

  isGone(source: MysqlSource): boolean {
    const isUp = this.nodes.some((node) => node.kind === 'tidb' && this.states.isUp(node));
    return !isUp && this.faults.size === 0 && source.isDead();
  }

  arm(asked: PlannedFault): ArmedFault | NotNow {
    const askPd = PD_FAULTS[asked.fault];
    if (askPd !== undefined) return askPd(this.pd, asked);
    const target = isRole(asked.target) ? this.withRole(asked) : asked.target;
    if (target === undefined) return 'PD has not said yet who leads it';
    const hit = target.split(',');
    const members = this.nodes.filter(({ name }) => hit.includes(name));
    const away = members.find((member) => !this.states.isUp(member));
    if (away !== undefined) return `${away.name} is not up`;
    const fault = this.faultOn({ ...asked, target }, members);
    this.faults.add(fault);
    return { ...fault, hit: target };
  }

  async mend(): Promise<void> {
    await Promise.allSettled([...this.faults, this.pd].map((each) => each.restore()));
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    await this.mend();
    await this.claim?.release();
    this.api.close();
  }

  private async reach(): Promise<void> {
    for (const { pod, port } of this.nodes) {
      if (port !== undefined) this.tunnels.set(pod, await this.api.openTunnel(pod, port));
    }
    const pd = this.nodes.filter(({ kind }) => kind === 'pd');
    this.pd = new PdApi(pd.map(({ pod }) => `127.0.0.1:${this.tunnels.get(pod)}`).join());
  }

  /** Makes sure that the plan can be done, by us alone, and heals what an earlier run has left. */
  private async takeOver(plan: Plan, say: (text: string) => void, stopping: () => boolean) {
    const { api, cluster } = this;
    const name = cluster.cluster;
    const isPeaceful = plan.faults.length === 0;
    const leftovers = await leftoversOf(api, name).catch((error: unknown) => {
      if (isPeaceful) return undefined;
      throw error;
    });
    this.hasChaosMesh = leftovers !== undefined;
    await this.demandFeasible(plan);
    if (isPeaceful && !leftovers?.length) return;
    this.claim = await Claim.take(api, name);
    if (leftovers?.length) {
      say(`healing ${leftovers.length} faults of a run that was killed`);
      for (const object of leftovers) await api.delete(object);
      await this.untilRecovered(stopping);
    }
    await this.states.look();
    await this.takeOverSchedulers(plan, this.claim);
  }

  /** PD keeps a scheduler until somebody removes it: the claim says which ones are ours. */
  private async takeOverSchedulers({ faults }: Plan, claim: Claim): Promise<void> {
    const wanted = faults.flatMap(({ parameters: { scheduler = [] } }) => scheduler).map(String);
    if (wanted.length + claim.inherited.length === 0) return;
    const running = await this.pd.schedulers();
    const left = running.filter((name) => claim.inherited.includes(name));
    for (const name of left) await this.pd.removeScheduler(name);
    const foreign = running.filter((name) => !left.includes(name));
    await claim.note(wanted.filter((name) => !foreign.includes(name)));
  }

  private async untilRecovered(stopping: () => boolean): Promise<void> {
    const { api, cluster } = this;
    const untilMs = Date.now() + RECOVERY_MS;
    for (;;) {
      await this.states.look();
      const away = cluster.members.find((member) => !this.states.isUp(member));
      const left = await leftoversOf(api, cluster.cluster);
      if (away === undefined && !left?.length) return;
      if (stopping()) throw new Interrupted();
      const what = away?.name ?? left?.[0]?.metadata.name;
      if (Date.now() > untilMs) throw new UsageError(`--target: ${what} did not recover`);
      await sleep(LOOK_MS);
    }
  }

  /** A look that fails leaves the states as they were seen last. */
  private async look(): Promise<void> {
    if (this.looking) return;
    this.looking = true;
    await Promise.allSettled([...this.faults].map((fault) => fault.look()));
    await this.states.look().catch(() => undefined);
    for (const fault of this.faults) if (fault.isOver()) this.faults.delete(fault);
    this.looking = false;
  }

  private faultOn(planned: PlannedFault, members: readonly Member[]): PodFault {
    const { api, cluster } = this;
    const { fault } = planned;
    const areUp = (): boolean => members.every((member) => this.states.isUp(member));
    const [{ pod = '' } = {}] = members;
    if (!this.hasChaosMesh) return deletedPod(api, pod, areUp);
    const experiment = experimentFor(planned, cluster);
    if (typeof experiment === 'string') throw new Error(`no ${fault}: ${experiment}`);
    const isBack = fault === 'kill' ? areUp : () => true;
    return chaosFault(api, objectFor(experiment, planned, cluster.cluster), isBack);
  }

  /** The member of PD that has a role now; undefined while PD is being asked. */
  private withRole({ target, parameters }: PlannedFault): string | undefined {
    const { leader } = this;
    this.leader = undefined;
    if (leader === undefined) {
      const hear = (name: string): void => {
        this.leader = name;
      };
      this.pd.leader().then(hear, () => undefined);
      return undefined;
    }
    const all = this.nodes.filter(({ kind }) => kind === 'pd');
    const leads = all.find(({ name, pod, mark }) => [name, pod, mark].includes(leader));
    if (target === 'pd-leader') return leads?.name;
    const others = all.filter((member) => member !== leads);
    const { pick = 0 } = parameters;
    return others[Number(pick) % others.length]?.name;
  }

  /**
   * Throws a `UsageError` for the first fault of a plan that cannot be done to this cluster. The
   * API server, and Chaos Mesh behind it, are asked about one fault of each kind by a dry run.
   */
  private async demandFeasible({ faults }: Plan): Promise<void> {
    const { api, cluster, pd, hasChaosMesh } = this;
    const known = cluster.members.map(({ name }) => name);
    const tried = new Set<string>();
    for (const planned of faults) {
      const { fault, target } = planned;
      const refuse = (why: string): never => {
        throw new UsageError(`cannot inject ${fault} into ${target} of ${cluster.cluster}: ${why}`);
      };
      const byPd = isByPd(planned, true, refuse);
      const stranger = target.split(',').find((node) => !known.includes(node));
      if (!byPd && stranger !== undefined && !isRole(target)) refuse(`expected one of ${known}`);
      // Any member stands for the one that will have the role.
      const aimed = isRole(target) ? { ...planned, target: 'pd-0' } : planned;
      const experiment = experimentFor(aimed, cluster);
      if (!byPd && typeof experiment === 'string') refuse(`Chaos Mesh does not: ${experiment}`);
      if (!byPd && !hasChaosMesh && fault !== 'kill') {
        refuse('Chaos Mesh is not installed there, and without it pods can only be killed');
      }
      if (tried.has(fault)) continue;
      tried.add(fault);
      if (byPd || isRole(target)) {
        await pd.leader().catch((error: Error) => refuse(`PD is out of reach: ${error.message}`));
      }
      if (typeof experiment === 'string' || !hasChaosMesh) continue;
      const object = objectFor(experiment, planned, cluster.cluster);
      await api.create(object, 'dry run').catch((error: unknown) => refuse(reasonOf(error)));
    }
  }
}

/** Follows the log of a server, over its restarts, until the run is over. */
async function followLog(api: ApiServer, { pod, kind }: Member, sink: (line: string) => void) {
  const startedMs = Date.now();
  let latest = '';
  while (!api.isClosed) {
    const seconds = Math.ceil((Date.now() - startedMs) / 1000) + 1;
    // It begins anew at a whole second.
    const known = latest;
    const since = known === '' ? { sinceSeconds: String(seconds) } : { sinceTime: known };
    await api.follow(pod, { container: kind, ...since }, (line) => {
      const [, time = '', text = ''] = /^(\d{4}-\S+) (.*)$/.exec(line) ?? [];
      if (time <= known) return;
      latest = time;
      sink(text);
    });
    await sleep(LOOK_MS, undefined, { ref: false });
  }
}
