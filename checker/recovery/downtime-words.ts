import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { FaultName } from '../../nemesis/faults/fault-kinds.ts';
import type { Target } from '../../nemesis/faults/targets.ts';

export function describeDowntime(seconds: number): string {
  return seconds === 0 ? 'under 0.1 s' : span(seconds * SECOND_US);
}

const COMPONENT_NAMES: Readonly<Record<string, string>> = {
  tidb: 'TiDB',
  tikv: 'TiKV',
  pd: 'PD',
};

const STATES: Readonly<Partial<Record<FaultName, string>>> = {
  kill: 'was killed',
  power_cut: 'lost power',
  stop: 'was stopped',
  restart: 'was restarted',
  pause: 'was paused',
  partition: 'was partitioned',
  bridge: 'was the only link across a partition',
  clog: 'had a stalled network',
  loss: 'lost packets',
  corrupt: 'sent corrupt packets',
  duplicate: 'sent messages twice',
  reorder: 'sent messages out of order',
  reset: 'had its connections reset',
  delay: 'had a slow network',
  slow_disk: 'had a slow disk',
  stall_disk: 'had a stalled disk',
  skew: 'had a skewed clock',
  strobe: 'had a jumping clock',
};

const EVENTS: Readonly<Partial<Record<FaultName, string>>> = {
  scheduler: 'while PD shuffled regions',
  region_operation: 'when PD split, merged or moved a region',
  scale_out: 'when nodes joined or left',
  schema_change: 'during a schema change',
};

/** `pause pd`, or only `pause` unless it hit nodes of one component. */
export function kindOfFault({ fault, hit }: FaultRecord, nodes: readonly Target[]): string {
  const hitNodes = nodes.filter(({ name }) => hit.split(',').includes(name));
  const [component, ...others] = new Set(hitNodes.map(({ kind }) => kind));
  return component === undefined || others.length > 0 ? fault : `${fault} ${component}`;
}

/** `pause pd` as `when PD was paused`. */
export function describeFaultKind(kind: string): string {
  const [fault = '', node] = kind.split(' ');
  const component = node === undefined ? undefined : (COMPONENT_NAMES[node] ?? `a ${node}`);
  const state = STATES[fault as FaultName];
  if (state !== undefined) return `when ${component ?? 'a part of the cluster'} ${state}`;
  return EVENTS[fault as FaultName] ?? `during the fault "${fault}"`;
}
