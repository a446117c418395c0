import { ignoreFailure } from '../../../cases/shared/responses.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import type { ClusterWatch } from '../observe/cluster/cluster-watch.ts';
import type { RealWorld } from '../observe/real-world.ts';
import { type AuditedServers, DataAudit } from './data-audit.ts';
import { HealingAudit } from './healing-audit.ts';

/** Audits a disposable cluster. Its healing comes first, because the data audit stops PD's work. */
export async function auditServers(
  world: RealWorld,
  cluster: ClusterWatch,
  waiting: Pick<AuditedServers, 'nowUs' | 'sleep' | 'say'>,
): Promise<void> {
  const { servers, source } = world;
  const { pd } = servers;
  if (pd === undefined) return;
  cluster.freeze();
  const access = { ...waiting, pd, nodeAt: (address: string) => servers.nodeAt?.(address) };
  const hasCrashed = (name: string): boolean =>
    servers.uptime?.().crashes.some(({ node }) => node === name) ?? false;
  world.healing = await new HealingAudit({
    ...access,
    hadFaults: cluster.faults.size > 0,
    scaleOut: repeatedScaleOut(world, cluster),
    crashedNode: () =>
      world.nodes().find(({ kind, name }) => kind !== 'tidb' && hasCrashed(name))?.name,
    splitTables: () => cluster.tendTables().catch(ignoreFailure),
  }).run();
  let node = 0;
  world.audit = await new DataAudit({
    ...access,
    hasCrashed,
    connect: () => source.connect(node++),
  }).run();
}

/** Hot regions or another fault may have kept peers from a new store, but they cannot now. */
function repeatedScaleOut(
  { servers }: RealWorld,
  { faults }: ClusterWatch,
): ArmedFault | undefined {
  const latest = faults.get('scale_out tikv');
  if (latest?.armed.whyIdle?.() === undefined) return undefined;
  const armed = servers.arm({ ...latest.planned, parameters: { count: 1 } }, 'final audit');
  return typeof armed === 'string' ? undefined : armed;
}
