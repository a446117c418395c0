/** Decides which faults have touched the events of a diagram, and on which lane they acted. */
import { SECOND_US } from '../../base/time-units.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { SequenceEvent, SequenceNote } from '../../reports/model/sequence.ts';
import { faultInWords } from '../../reports/wording/fault-words.ts';
import type { Evidence } from '../../rules/evidence.ts';
import { mayFollowClock } from '../phases/circumstance.ts';
import { lanesOfEvent } from './arrange-sequence.ts';

/** A fault that ended longer than this before the first event is not shown. */
const RECENT_US = 30 * SECOND_US;

/** Between two operations, only these faults can lose what the first has written. */
const RESTARTS: readonly string[] = ['kill', 'power_cut', 'stop', 'restart'];

/** The lanes of faults that act on no single node. */
export const PD_LANE = 'PD';
export const CLUSTER_LANE = 'all nodes';

/** A history has no lanes for single servers. */
export const DATABASE_LANE = 'database';

export interface FaultNotes {
  readonly related: readonly SequenceNote[];
  /** The other faults of that time. */
  readonly folded: readonly SequenceNote[];
}

export function faultNotes(
  faults: readonly FaultRecord[],
  events: readonly SequenceEvent[],
  evidence: Evidence,
): FaultNotes {
  // An election or a split may be hours old.
  const own = events.filter(({ kind }) => kind !== 'leader' && kind !== 'region');
  const times = own.flatMap((one) => [one.atUs, endUsOf(one)]);
  const fromUs = Math.min(...times, ...(evidence.wait ?? []).map(({ sinceUs }) => sinceUs));
  const untilUs = Math.max(...times);
  const lanes = new Set(own.flatMap(lanesOfEvent));
  const changes = events.filter((one) => !own.includes(one));
  const recent = faults.filter(
    (one) => one.tookEffect && one.atUs <= untilUs && one.untilUs >= fromUs - RECENT_US,
  );
  const related = recent.filter((fault) =>
    hasTouched(fault, { evidence, own, lanes, changes, fromUs }),
  );
  const folded = recent.filter((fault) => fault.untilUs >= fromUs && !related.includes(fault));
  const noteOf = (fault: FaultRecord): SequenceNote => {
    const { atUs, untilUs, effect } = fault;
    const places = lanesOf(fault);
    const lane = places.find((name) => lanes.has(name)) ?? places[0] ?? CLUSTER_LANE;
    return {
      kind: 'fault',
      atUs,
      untilUs,
      lane,
      text: faultInWords(fault),
      ...(effect && { detail: effect }),
    };
  };
  return { related: related.map(noteOf), folded: folded.map(noteOf) };
}

interface Subject {
  readonly evidence: Evidence;
  /** Its statements, requests and messages. */
  readonly own: readonly SequenceEvent[];
  readonly lanes: ReadonlySet<string>;
  /** The elections, splits, merges and peer moves of its region. */
  readonly changes: readonly SequenceEvent[];
  readonly fromUs: number;
}

function hasTouched(
  record: FaultRecord,
  { evidence, own, lanes, changes, fromUs }: Subject,
): boolean {
  const { fault, hit, effect, atUs, untilUs } = record;
  const { component, region } = evidence;
  if (lanes.has(DATABASE_LANE)) return untilUs >= fromUs && mayHaveTouched(record, own, evidence);
  const hasChanged = changes.some((change) => change.atUs >= atUs && change.atUs <= untilUs);
  switch (fault) {
    // A replay shows where a point has fired.
    case 'point':
      return false;
    case 'scheduler':
      return component === 'pd' ? region !== undefined && untilUs >= fromUs : hasChanged;
    case 'region_operation':
      return new RegExp(`region ${region}\\b`).test(effect);
    case 'skew':
    case 'strobe':
      return mayFollowClock(evidence) && (evidence.nodes ?? [...lanes]).includes(hit);
    case 'bridge':
      return untilUs >= fromUs && component !== 'memory';
    default: {
      const isOnLane = own.some((event) => hasMet(event, record, evidence));
      if (component === 'memory' || component === 'sql') return isOnLane && untilUs >= fromUs;
      // A former leader takes no part in the events, but its fault caused the election.
      return isOnLane || (hasChanged && changes.some(({ lane }) => lanesOf(record).includes(lane)));
    }
  }
}

/** A history does not name the nodes of an operation, so only time and kind rule a fault out. */
function mayHaveTouched(
  { fault, atUs, untilUs }: FaultRecord,
  events: readonly SequenceEvent[],
  evidence: Evidence,
): boolean {
  if (evidence.component === 'memory' || fault === 'point') return false;
  if (fault === 'skew' || fault === 'strobe') return mayFollowClock(evidence);
  if (evidence.wait !== undefined || RESTARTS.includes(fault)) return true;
  return events.some((event) => atUs <= endUsOf(event) && event.atUs <= untilUs);
}

/** Whether an event was on a node during its fault, or soon after. A wait lasts until its event. */
function hasMet(event: SequenceEvent, fault: FaultRecord, { wait }: Evidence): boolean {
  const nodes = lanesOfEvent(event);
  const isInTime = fault.atUs <= endUsOf(event) && event.atUs <= fault.untilUs + RECENT_US;
  return (isInTime || wait !== undefined) && lanesOf(fault).some((name) => nodes.includes(name));
}

function endUsOf(event: SequenceEvent): number {
  return ('response' in event && event.response?.atUs) || event.atUs;
}

function lanesOf({ fault, hit, effect }: FaultRecord): readonly string[] {
  if (fault === 'scheduler' || fault === 'region_operation') return [PD_LANE];
  if (fault === 'scale_out') return effect.match(/\b\w+-\d+/g) ?? [];
  return fault === 'point' ? [] : hit.split(',');
}
