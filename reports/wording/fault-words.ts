import { span } from '../../base/virtual-time.ts';
import type { FaultRecord, PlannedFault } from '../../nemesis/faults/fault.ts';

/** A fault with its parameters: `clock skew offset=-145 ms`, `shuffle-leader-scheduler`. */
export function describeFault(kind: string, parameters: PlannedFault['parameters'] = {}): string {
  // `pick` only selects the node, which a table has in a column of its own.
  const { [kind]: name = nounOfFault(kind), pick: _, ...others } = parameters;
  const values = Object.entries(others).map(([key, value]) =>
    key.endsWith('Us') && typeof value === 'number'
      ? `${key.slice(0, -2)}=${value < 0 ? '-' : ''}${span(Math.abs(value))}`
      : `${key}=${value}`,
  );
  return [name, ...values].join(' ');
}

/** A fault that waits for an event has no node until that event occurs. */
export function describeTarget({ target, after }: Pick<PlannedFault, 'target' | 'after'>): string {
  return target === 'there' && after ? `the node or region of the event ${after.event}` : target;
}

const NOUNS: Readonly<Record<string, string>> = {
  kill: 'kill of',
  stop: 'stop of',
  restart: 'restart of',
  pause: 'pause of',
  partition: 'partition of',
  bridge: 'partial partition around',
  loss: 'packet loss at',
  corrupt: 'packet corruption at',
  duplicate: 'duplicated messages from',
  reorder: 'reordered messages from',
  reset: 'connection resets at',
  delay: 'network delay at',
  region_operation: 'region change of',
  scale_out: 'scale-out of',
  cut: 'broken connections of',
  black_hole: 'silent connections of',
  deadlock: 'deadlock errors in',
  quota_cancel: 'quota errors in',
  power_cut: 'power cut of',
  skew: 'clock skew of',
  strobe: 'clock strobe of',
  clog: 'network stall of',
  slow_disk: 'slow disk of',
  stall_disk: 'disk stall of',
  schema_change: 'schema change of',
  point: 'fault point',
};

/** `kill`, `clock skew`. */
export function nounOfFault(kind: string): string {
  return NOUNS[kind]?.replace(/ (?:of|at|from|in|around)$/, '') ?? kind;
}

/** `kill of tikv-1`, `clock skew of pd-0`, `split of region 7`, `scale-out that added tikv-3`. */
export function faultInWords({
  fault,
  hit,
  effect,
}: Pick<FaultRecord, 'fault' | 'hit' | 'effect'>): string {
  if (fault === 'scheduler') return hit;
  if (fault === 'schema_change' && effect) return effect;
  if (fault === 'region_operation') return effect.split(':')[0] || 'an operation on a region';
  if (fault === 'scale_out') return effect ? `scale-out that ${effect}` : `scale-out of ${hit}`;
  return `${NOUNS[fault] ?? fault} ${hit}`;
}
