import type { Subject } from '../../cluster/sim/points.ts';
import type { FaultHost } from './handler.ts';

/** The place of an event, at which a waiting fault may aim. */
export interface EventPlace {
  readonly node: string;
  /** The store that leads its region; `node` if it has no region, or PD does not know it. */
  readonly regionLeader: string;
  /** A key of its region, if it has one. On real servers, the id of the region. */
  readonly key: string | undefined;
}

/** Undefined for an event outside the nodes, as on the client machine. */
export function placeOf(host: FaultHost, id: number, subject?: Subject): EventPlace | undefined {
  const nameOf = (wanted?: number) => host.nodes().find((node) => node.id === wanted)?.name;
  const { regions = [] } = host.pdControl.view() ?? {};
  const found = regions.findLast(({ region }) =>
    typeof subject === 'string' ? region.startKey <= subject : region.id === subject,
  );
  const leader = nameOf(found?.region.peers.find((peer) => peer.id === found.leader)?.store);
  const node = nameOf(id) ?? leader;
  const key = typeof subject === 'string' ? subject : found?.region.startKey;
  return node === undefined ? undefined : { node, regionLeader: leader ?? node, key };
}
