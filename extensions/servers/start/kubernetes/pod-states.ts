import type { V1ContainerStateTerminated, V1ContainerStatus } from '@kubernetes/client-node';
import type { FoundCluster, Member, Pod } from './pods.ts';

/** A graceful stop, SIGKILL and SIGTERM: a fault or Kubernetes stopped the server. */
const STOPPED_FROM_OUTSIDE: readonly number[] = [0, 137, 143];
/**
 * The kubelet lost track of the container, as after a reboot, or the runtime could not start it.
 */
const NOT_THE_SERVER: readonly string[] = ['Unknown', 'ContainerStatusUnknown', 'StartError'];

/**
 * The start scripts of Operator v1 print this and exit with 1 if the pod's DNS name is late. The
 * server has not run then. Source: tidb-operator `pkg/manager/member/startscript`.
 */
const START_SCRIPT_TIMEOUT = /^waiting for (?:pd )?cluster ready timeout\s*$/;

interface Exit {
  readonly node: string;
  readonly how: string;
}

/** Every other exit is a crash: TiKV exits with 1 on a panic, Go programs with 2. */
function isCrash({ reason = '', exitCode }: V1ContainerStateTerminated): boolean {
  if (reason === 'OOMKilled') return true;
  return !STOPPED_FROM_OUTSIDE.includes(exitCode) && !NOT_THE_SERVER.includes(reason);
}

/** The states of a cluster's pods at the latest poll. */
export class PodStates {
  private readonly exits: (Exit & { readonly exitCode: number })[] = [];
  /** A node for each timeout of a start script. Its line and its exit may arrive in any order. */
  private readonly failedStarts: string[] = [];
  private pods: readonly Pod[] | undefined = undefined;
  private readonly knownExits = new Set<string>();

  constructor(private readonly cluster: FoundCluster) {}

  /** The crashes since the first poll. */
  get crashes(): Exit[] {
    const unmatched = [...this.failedStarts];
    return this.exits.flatMap(({ node, how, exitCode }) => {
      const at = exitCode === 1 ? unmatched.indexOf(node) : -1;
      if (at < 0) return { node, how };
      unmatched.splice(at, 1);
      return [];
    });
  }

  observeLog(node: string, line: string): void {
    if (START_SCRIPT_TIMEOUT.test(line)) this.failedStarts.push(node);
  }

  /** @param cluster the same cluster, if it is reached through another connection */
  async poll(cluster = this.cluster): Promise<void> {
    const pods = await cluster.listPods();
    const isFirst = this.pods === undefined;
    this.pods = pods;
    for (const member of this.cluster.members) {
      const { lastState, state } = this.containerOf(member) ?? {};
      // An exit is in `state` until the kubelet restarts the container or backs off.
      for (const exit of [lastState?.terminated, state?.terminated]) {
        if (exit === undefined) continue;
        const id = `${member.pod} ${exit.containerID ?? exit.finishedAt}`;
        if (this.knownExits.has(id)) continue;
        this.knownExits.add(id);
        if (isFirst || !isCrash(exit)) continue;
        const how = `${exit.reason}, exit code ${exit.exitCode}`;
        this.exits.push({ node: member.name, how, exitCode: exit.exitCode });
      }
    }
  }

  /** Chaos Mesh's pod-failure leaves a pod ready, but with an image that only pauses. */
  isUp(member: Member): boolean {
    const pod = this.podOf(member);
    const { ready = false, image = '' } = this.containerOf(member) ?? {};
    const wanted = pod?.spec?.containers.find(({ name }) => name === member.kind)?.image ?? '';
    const isTerminating = pod?.metadata.deletionTimestamp !== undefined;
    return ready && !isTerminating && !/\bpause\b/.test(`${image} ${wanted}`);
  }

  /** Identifies the running server process; undefined while there is none. */
  processOf(member: Member): string | undefined {
    const { state, containerID, restartCount } = this.containerOf(member) ?? {};
    if (state?.running === undefined) return undefined;
    return `${this.podOf(member)?.metadata.uid} ${containerID} ${restartCount}`;
  }

  /** Identifies the pod, whose network outlives its processes; undefined while it is replaced. */
  podIdOf(member: Member): string | undefined {
    const { metadata, status } = this.podOf(member) ?? {};
    const isRunning = status?.phase === 'Running' && metadata?.deletionTimestamp === undefined;
    return isRunning ? metadata?.uid : undefined;
  }

  /** Whether the kubelet is delaying the next restart, by up to five minutes. */
  isBackingOff(member: Member): boolean {
    return this.containerOf(member)?.state?.waiting?.reason === 'CrashLoopBackOff';
  }

  private podOf({ pod }: Member): Pod | undefined {
    return this.pods?.find(({ metadata }) => metadata.name === pod);
  }

  private containerOf(member: Member): V1ContainerStatus | undefined {
    const containers = this.podOf(member)?.status?.containerStatuses;
    return containers?.find(({ name }) => name === member.kind);
  }
}
