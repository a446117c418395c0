import { groupBy } from '../../../base/group-by.ts';
import type { PointFiring } from '../../../cluster/inspect/traffic.ts';
import { FAULT_POINTS, isFaultPoint } from '../../../cluster/shared/fault-points.ts';
import type { SequenceEvent, SequenceNote } from '../../../reports/model/sequence.ts';
import type { Evidence } from '../../../rules/evidence.ts';
import type { OperationTrace } from './recorder.ts';

const POINTS_SHOWN = 4;

/**
 * The fault points that fired in the traced statements and their requests, or amid the messages of
 * their region.
 */
export function pointEvents(
  firings: readonly PointFiring[],
  traces: readonly OperationTrace[],
  events: readonly SequenceEvent[],
  { region, nodes = [], component }: Evidence,
): SequenceNote[] {
  const statements = new Set(traces.flatMap((trace) => trace.statements));
  const requests = [...statements].flatMap((statement) => statement.requests);
  const served = new Set(
    requests.flatMap(({ to, acceptedUs, response }) => [
      `${to} ${acceptedUs}`,
      `${to} ${response?.atUs}`,
    ]),
  );
  const fromUs = Math.min(
    ...events.filter(({ kind }) => kind === 'message').map(({ atUs }) => atUs),
  );
  const hasTouched = ({ statement, node, atUs, subject, point }: PointFiring): boolean => {
    if (statement !== undefined) return statements.has(statement);
    const isOfSubject =
      component === 'pd'
        ? point.startsWith('pd.')
        : subject === region && !/^(?:txn|copr)\./.test(point);
    // After a pause, a node handles all its requests and messages at one time.
    const isOfRequest = served.has(`${node} ${atUs}`) && !point.startsWith('raft.');
    return isOfRequest || (isOfSubject && atUs >= fromUs && nodes.includes(node));
  };
  const groups = groupBy(
    firings.filter(hasTouched).reverse(),
    ({ point, node }) => `${point} ${node}`,
  );
  return [...groups.values()]
    .slice(0, POINTS_SHOWN)
    .map(({ 0: { point, node, atUs }, length }) => ({
      kind: 'fault',
      atUs,
      lane: node,
      text: isFaultPoint(point) ? FAULT_POINTS[point].summary : point,
      detail: `fault point ${point}`,
      ...(length > 1 && { repeats: length }),
    }));
}
