import { FAILPOINT_PORT } from '../../../../nemesis/faults/client-failpoints.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { integerParameter } from '../../../../nemesis/inject/handler.ts';
import type { ArmedFault, NotNow } from '../../../../nemesis/inject/index.ts';
import { plannedRestart } from '../../../../nemesis/inject/planned-restart.ts';
import type { FaultPlan } from '../../../../nemesis/plan/plan.ts';
import { clockSetterOf } from '../../fault/clocks/clock-tools.ts';
import { ServerClock } from '../../fault/clocks/server-clock.ts';
import { ServerPoints } from '../../fault/failpoints/server-points.ts';
import { keepUpRefusal } from '../../fault/keep-up.ts';
import { armLinkFault, isLinkFault } from '../../fault/network/link-faults.ts';
import { reactionTo } from '../../fault/network/reactions.ts';
import { evictionOf } from '../../fault/pd/evictions.ts';
import { armPdFault } from '../../fault/pd/pd-faults.ts';
import { addressOfMember, PdRoles } from '../../fault/pd/pd-roles.ts';
import { PROCESS_FAULTS } from '../../fault/processes/faults.ts';
import { scaleOut } from '../../fault/processes/scale-out.ts';
import { keepUpLimits } from '../../process/cluster-file.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import type { ServerGroup } from './server-group.ts';

export function isOnClock({ fault }: PlannedFault): boolean {
  return fault === 'skew' || fault === 'strobe';
}

/** Passes each fault on started servers to the mechanism that injects it. */
export class GroupFaults {
  /** Only if the file turns TiDB's failpoints on. */
  readonly points: ServerPoints | undefined;
  private readonly roles: PdRoles;
  /** By server: its clock, or why that cannot be skewed. */
  private readonly clocks = new Map<string, ServerClock | string>();

  constructor(private readonly group: ServerGroup) {
    const { servers, pd } = group;
    const members = servers.filter(({ setup }) => setup.component === 'pd').map(({ name }) => name);
    this.roles = new PdRoles(pd, members, (member) => group.nodeAt(addressOfMember(member)));
    const withPoints = servers.filter(({ setup }) => setup.values.has(FAILPOINT_PORT));
    const storeNamed = (id: number): string | undefined =>
      group.nodeAt(pd?.storeAddresses.get(id) ?? '');
    this.points = withPoints.length > 0 ? new ServerPoints(withPoints, storeNamed) : undefined;
  }

  /** libfaketime slows a server down, so it is loaded only where a skew may come. */
  async prepareClock(server: ServerProcess, plan: FaultPlan | undefined): Promise<void> {
    // A role, or the place of an event, may be any server.
    const mayHit = (planned: PlannedFault): boolean =>
      isOnClock(planned) && (this.group.named(planned.target) ?? server) === server;
    if (server.http === undefined || plan?.faults.some(mayHit) === false) return;
    const setter = await clockSetterOf(server);
    this.clocks.set(
      server.name,
      typeof setter === 'string' ? setter : new ServerClock(server, setter),
    );
  }

  /** The tool that the machine lacks for a fault, and its remedy. */
  missingTool(planned: PlannedFault): string | undefined {
    const clock = isOnClock(planned) && this.clocks.get(planned.target);
    return typeof clock === 'string' ? clock : undefined;
  }

  arm(planned: PlannedFault, regionId?: string): ArmedFault | NotNow {
    const { group, points } = this;
    if (points && planned.fault === 'point') return points.arm(planned);
    if (group.pd && planned.fault === 'scale_out') return scaleOut(planned, group, group.pd);
    const resolved = this.roles.resolve(planned);
    if (typeof resolved === 'string') return resolved;
    if (isOnClock(resolved)) return this.onClock(resolved);
    return armPdFault(group.pd, planned, regionId) ?? this.onServers(resolved);
  }

  private onClock(planned: PlannedFault): ArmedFault | NotNow {
    const clock = this.clocks.get(planned.target) ?? 'its clock was not prepared';
    if (typeof clock === 'string') return clock;
    const periodUs = planned.fault === 'strobe' ? integerParameter(planned, 'periodUs') : undefined;
    return clock.skew(integerParameter(planned, 'offsetUs'), periodUs);
  }

  private onServers(planned: PlannedFault): ArmedFault | NotNow {
    const { group } = this;
    const { network, servers, pd, file } = group;
    const { fault, target } = planned;
    const isUp = (name: string): boolean => group.named(name)?.probe.isHealthy === true;
    const refusal = keepUpRefusal(keepUpLimits(file), target, isUp);
    if (refusal !== undefined) return refusal;
    if (network && isLinkFault(fault)) {
      return armLinkFault(planned, {
        network,
        servers,
        reactionTo: (name) => reactionTo(group.named(name) as ServerProcess, pd),
      });
    }
    const server = group.named(target);
    if (server === undefined || server.probe.isStopped) return `there is no ${target}`;
    const launch = (): void => group.launch(server);
    if (fault === 'restart') {
      const stop = { ...PROCESS_FAULTS.stop(server, launch, planned), hit: target };
      return plannedRestart(stop, evictionOf(server, pd), () => 1000 * performance.now());
    }
    if (!(fault in PROCESS_FAULTS)) throw new Error(`${fault} should have been refused`);
    const arm = PROCESS_FAULTS[fault as keyof typeof PROCESS_FAULTS];
    return { ...arm(server, launch, planned), hit: target };
  }
}
