import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import { type ApiServer, reasonOf } from './api-server.ts';
import { type Chaos, ChaosObject, INJECTION_LIMIT_MS } from './chaos-object.ts';
import type { PodStates } from './pod-states.ts';
import type { Member } from './pods.ts';

/** Time in which the kubelet reports a container that was killed. */
const STATUS_LIMIT_MS = 10_000;
/** Time in which a fault has to be gone, and its server ready again. */
const RECOVERY_MS = 300_000;
/** With 0, a second pod could start while the first is still running. */
const GRACE_SECONDS = 1;

/** A fault that is driven by polling the API server. */
export interface PodFault extends ArmedFault {
  /** Called after each poll of the pods. */
  poll(): Promise<void>;
  /** Ends the fault at the end of the run. */
  restore(): Promise<void>;
}

export interface ChaosMeshOptions {
  readonly api: ApiServer;
  readonly planned: PlannedFault;
  /** A new object for the fault, or for its remainder. */
  newChaos(fault: PlannedFault): Chaos;
  /** Identifies the processes or pods that carry the fault. An entry is undefined during a restart. */
  carriers(): readonly (string | undefined)[];
}

/**
 * A network, clock or disk fault. Only Chaos Mesh can see whether it is injected. A restart removes
 * the fault without Chaos Mesh noticing, so the fault is then injected again.
 */
export class ChaosMeshFault implements PodFault {
  readonly hit: string;
  private object: ChaosObject | undefined = undefined;
  /** The carriers at the creation of the object. */
  private carriers = '';
  private hasTakenEffect = false;
  private wasInterrupted = false;
  private startedMs = Number.POSITIVE_INFINITY;
  private endedMs = Number.POSITIVE_INFINITY;
  private isEnding = false;

  constructor(private readonly options: ChaosMeshOptions) {
    this.hit = options.planned.target;
  }

  inject(): undefined {
    this.startedMs = performance.now();
    this.create(this.options.planned);
  }

  async poll(): Promise<void> {
    const { object } = this;
    if (object === undefined) return;
    await object.poll();
    this.hasTakenEffect ||= object.wasInjected;
    const carriers = this.options.carriers();
    if (this.isEnding || carriers.join() === this.carriers) return;
    this.wasInterrupted = true;
    const { planned } = this.options;
    const atUs = planned.atUs + Math.round(performance.now() - this.startedMs) * 1000;
    if (carriers.includes(undefined) || atUs >= planned.untilUs) return;
    // Two objects at once could add their effects up.
    if (object.isGone) this.create({ ...planned, atUs });
    else await object.delete();
  }

  heal(): void {
    const nowMs = performance.now();
    if (!this.isActive() && nowMs < this.startedMs + INJECTION_LIMIT_MS) return;
    this.endedMs = Math.min(this.endedMs, nowMs);
    // The injector calls this again until the fault is over.
    this.restore().catch(() => undefined);
  }

  async restore(): Promise<void> {
    this.isEnding = true;
    await this.object?.delete();
  }

  isActive(): boolean {
    return this.hasTakenEffect;
  }

  isOver(): boolean {
    return this.isEnding && this.object?.isGone === true;
  }

  isHopeless(): boolean {
    return performance.now() > this.endedMs + RECOVERY_MS;
  }

  trouble(): string {
    return this.object?.problem ?? '';
  }

  effect(): string {
    if (!this.isActive()) return '';
    const reported = 'as reported by Chaos Mesh';
    if (!this.wasInterrupted) return reported;
    const isBack = this.object?.wasInjected && this.options.carriers().join() === this.carriers;
    return `${reported}, ${isBack ? 'and injected again after' : 'until'} a restart`;
  }

  private create(fault: PlannedFault): void {
    const { api, newChaos, carriers } = this.options;
    this.carriers = carriers().join();
    this.object = new ChaosObject(api, newChaos(fault));
  }
}

export interface KillOptions {
  readonly api: ApiServer;
  readonly states: PodStates;
  readonly member: Member;
  /** A new `container-kill` object. Absent without Chaos Mesh: the pod is deleted instead. */
  readonly newChaos: (() => Chaos) | undefined;
}

/**
 * Kills a server, and again whenever the kubelet restarts it, until the fault ends. It takes effect
 * only when the pod's status shows that the process has ended, whatever Chaos Mesh reports.
 */
export class PodKill implements PodFault {
  readonly hit: string;
  private objects: ChaosObject[] = [];
  /** The process that was to be killed last, until it is seen to have ended. */
  private victim: string | undefined = undefined;
  /** When to stop waiting for that. */
  private victimDeadlineMs = 0;
  private hasKilled = false;
  private isInjected = false;
  private endedMs: number | undefined = undefined;
  private hasReplacedPod = false;
  private problem = '';

  constructor(private readonly options: KillOptions) {
    this.hit = options.member.name;
  }

  inject(): undefined {
    this.isInjected = true;
    this.kill();
  }

  async poll(): Promise<void> {
    if (!this.isInjected) return;
    const { states, member } = this.options;
    const process = states.processOf(member);
    if (this.victim !== undefined && process !== this.victim) {
      this.hasKilled = true;
      this.victim = undefined;
      this.problem = '';
    }
    await this.pollObjects();
    if (this.endedMs === undefined) {
      if (this.victim === undefined && process !== undefined) this.kill();
    } else await this.skipBackOff();
  }

  heal(): void {
    this.endedMs ??= performance.now();
  }

  async restore(): Promise<void> {
    this.heal();
    await Promise.all(this.objects.map((object) => object.delete()));
    await this.skipBackOff();
  }

  isActive(): boolean {
    return this.hasKilled;
  }

  isOver(): boolean {
    if (this.endedMs === undefined || this.isAwaitingVictim || this.objects.length > 0)
      return false;
    return this.options.states.isUp(this.options.member);
  }

  isHopeless(): boolean {
    return this.endedMs !== undefined && performance.now() > this.endedMs + RECOVERY_MS;
  }

  trouble(): string {
    return this.problem || (this.isHopeless() ? 'its pod is not ready' : '');
  }

  private get isAwaitingVictim(): boolean {
    return this.victim !== undefined && performance.now() < this.victimDeadlineMs;
  }

  private kill(): void {
    const { api, states, member, newChaos } = this.options;
    this.victim = states.processOf(member);
    this.victimDeadlineMs = performance.now() + INJECTION_LIMIT_MS;
    if (newChaos !== undefined) this.objects.push(new ChaosObject(api, newChaos()));
    else {
      this.problem = 'its pod was deleted, but the container kept running';
      this.deletePod().catch((error: unknown) => {
        this.problem = reasonOf(error);
      });
    }
  }

  /** Deletes the objects once their kill has been seen, or is no longer expected. */
  private async pollObjects(): Promise<void> {
    for (const object of this.objects) {
      if (!this.isAwaitingVictim) await object.delete();
      await object.poll();
      if (this.victim === undefined) continue;
      this.problem = object.problem || 'Chaos Mesh reported a kill, but the container kept running';
      if (!object.wasInjected) continue;
      this.victimDeadlineMs = Math.min(this.victimDeadlineMs, performance.now() + STATUS_LIMIT_MS);
    }
    this.objects = this.objects.filter(({ isGone }) => !isGone);
  }

  /** The back-off comes from our kills, and would extend the fault. A new pod starts at once. */
  private async skipBackOff(): Promise<void> {
    const { states, member } = this.options;
    if (!this.hasKilled || this.hasReplacedPod || !states.isBackingOff(member)) return;
    await this.deletePod();
    this.hasReplacedPod = true;
  }

  private deletePod(): Promise<void> {
    const { api, member } = this.options;
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: member.pod } };
    return api.delete(pod, GRACE_SECONDS);
  }
}
