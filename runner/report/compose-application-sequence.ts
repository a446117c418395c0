import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { Sequence, SequenceEvent, SequenceLane } from '../../reports/model/sequence.ts';
import { arrangeSequence } from './arrange-sequence.ts';

/** The diagram of an application's failure: its statements, and the faults that they met. */
export function composeApplicationSequence(
  events: readonly SequenceEvent[],
  faults: readonly FaultRecord[],
): Sequence | undefined {
  if (events.length === 0) return undefined;
  const involved = events.flatMap((event) =>
    'to' in event ? [event.lane, event.to] : [event.lane],
  );
  const isMet = ({ atUs, untilUs }: FaultRecord): boolean =>
    events.some((event) => {
      const endUs = 'to' in event ? (event.response?.atUs ?? untilUs) : event.atUs;
      return atUs <= endUs && event.atUs <= untilUs;
    });
  const notes = faults
    .filter((fault) => fault.tookEffect && isMet(fault))
    .filter(({ hit }) => !hit.startsWith('app-') || involved.includes(hit))
    .map(({ fault, hit, atUs, untilUs, effect }): SequenceEvent => {
      const [lane = hit] = hit.split(',');
      return { kind: 'fault', atUs, untilUs, lane, text: fault, ...(effect && { detail: effect }) };
    });
  const names = [...involved, ...notes.map(({ lane }) => lane)].sort();
  return arrangeSequence(names.map(laneOf), [...notes, ...events]);
}

function laneOf(name: string): SequenceLane {
  const kind = (['tidb', 'tikv', 'pd'] as const).find((each) => name.startsWith(each));
  return {
    name,
    kind: kind ?? (name.startsWith('app-') || name === 'setup' ? 'client' : 'server'),
  };
}
