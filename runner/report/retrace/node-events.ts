/** The traffic and the leader changes of the node that violated a rule, for a sequence diagram. */

import { span } from '../../../base/virtual-time.ts';
import type { PdCall, PeerMessage, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { SimulatedCluster } from '../../../cluster/surface.ts';
import type {
  SequenceArrow,
  SequenceEvent,
  SequenceNote,
} from '../../../reports/model/sequence.ts';
import type { Evidence } from '../../../rules/evidence.ts';
import type { Recorder } from './recorder.ts';
import { requestArrow } from './transaction-events.ts';
import { errorOfCall } from './wait-for-leader.ts';

/** The latest events of each kind that are shown. */
const MESSAGES = 8;
const REQUESTS = 2;
const LEADERS = 3;
/** A message that took longer than this is pointed out; µs. */
const DELAYED_US = 5000;
/** One that has not arrived after this long is shown as lost; µs. */
const LOST_US = 1_000_000;
/** An election this long before a transaction may still have affected it; µs. */
const RECENT_US = 100_000;

/** The changes of a region or of a leader that is the subject are shown for this long; µs. */
const HISTORY_US = 120_000_000;

/** The Raft messages and the requests that the first node of the evidence got just before. */
export function nodeEvents(recorder: Recorder, evidence: Evidence, atUs: number): SequenceEvent[] {
  const { nodes: [node] = [], component, transactions = [], wait } = evidence;
  const hasArrived = ({ acceptedUs = Infinity }): boolean => acceptedUs <= atUs;
  const calls = [...recorder.pdCalls.values()].flat().sort((a, b) => a.atUs - b.atUs);
  const isRelevant = (call: PdCall): boolean =>
    hasArrived(call) &&
    (wait
      ? call.from === wait.at(-1)?.waiter
      : (call.to === node || call.from === node) &&
        (call.request.kind === 'tso' || call.acceptedUs === atUs));
  // The open requests show what the node was serving. Those of a transaction are shown with it.
  const isShown = ({ request }: StoreRequest): boolean =>
    transactions.length === 0 || request.body.kind === 'read-index';
  const open = recorder.received.filter((one) => hasArrived(one) && one.response === undefined);
  // Rows that differ were not caused by the latest messages.
  const sent = evidence.rows === undefined ? recorder.messages : [];
  const messages = sent
    .flatMap((one) => messageArrows(one, atUs))
    .filter((one) => one.atUs <= atUs);
  const latest = messages.sort((a, b) => a.atUs - b.atUs).slice(-MESSAGES);
  // A snapshot replaces the whole state of a replica, so the latest one matters however old it is.
  const snapshots = recorder.snapshots
    .flatMap((one) => messageArrows(one, atUs))
    .filter((one) => one.atUs <= atUs && !one.lost)
    .slice(-1)
    .filter((one) => !latest.some((shown) => shown.atUs === one.atUs));
  return [
    ...snapshots,
    ...latest,
    ...(component === 'pd' ? calls.filter(isRelevant).slice(-REQUESTS).map(callArrow) : []),
    ...open
      .filter(isShown)
      .slice(-REQUESTS)
      .map((one) => requestArrow(one)),
  ];
}

/** The latest requests for ids that the first node of the evidence got. */
export function idEvents(
  recorder: Recorder,
  { nodes = [] }: Evidence,
  atUs: number,
): SequenceEvent[] {
  const calls = [...recorder.pdCalls.values()]
    .flat()
    .filter(
      ({ request, to, acceptedUs = Infinity }) =>
        request.kind === 'alloc-id' && to === nodes[0] && acceptedUs <= atUs,
    )
    .sort((a, b) => a.atUs - b.atUs)
    .slice(-REQUESTS);
  return calls.flatMap(({ from, to, atUs: sentUs, response }, at): SequenceEvent[] => {
    const name = `request ${at + 1}`;
    const arrow = { kind: 'rpc', lane: from, to, atUs: sentUs, text: `${name} for ids` } as const;
    if (response?.reply.kind !== 'id') return [arrow];
    // The violation ends the run, so the response may never arrive.
    const text = `allocated id ${response.reply.first} to ${name}`;
    return [arrow, { kind: 'commit', lane: to, atUs: response.atUs, text }];
  });
}

/** A message is shown when it arrived, because the receiver's order is what matters. */
function messageArrows(sent: PeerMessage, endUs: number): SequenceArrow[] {
  const { from: lane, to, atUs, arrivalsUs, message } = sent;
  const arrow = {
    kind: 'message',
    lane,
    to,
    detail: `term ${message.term}, commit index ${message.commit}`,
  } as const;
  const text = messageText(sent);
  if (arrivalsUs.length === 0) {
    if (endUs - atUs <= DELAYED_US) return [];
    const fate =
      endUs - atUs > LOST_US
        ? { text, lost: true as const }
        : { text: `${text} (not yet delivered)` };
    return [{ ...arrow, atUs, ...fate }];
  }
  return arrivalsUs.map((arrivalUs, copy) => {
    const delay = arrivalUs - atUs > DELAYED_US && `sent ${span(arrivalUs - atUs)} earlier`;
    const remarks = [copy > 0 && 'duplicate', delay].filter(Boolean).join(', ');
    return { ...arrow, atUs: arrivalUs, text: remarks === '' ? text : `${text} (${remarks})` };
  });
}

function messageText({
  message: { kind, term, index, entries, reject, mark },
}: PeerMessage): string {
  if (reject) return `${kind}: rejected`;
  const [first, last] = [entries[0]?.index, entries.at(-1)?.index];
  if (kind === 'append' && first !== undefined) {
    return first === last ? `append entry ${first}` : `append entries ${first} to ${last}`;
  }
  if (kind === 'append-response') return `acknowledge entry ${index}`;
  if (kind === 'vote' || kind === 'pre-vote')
    return `request ${kind} for term ${term}, last index ${index}`;
  if (kind === 'vote-response' || kind === 'pre-vote-response')
    return `${kind}: granted for term ${term}`;
  return mark === 'none' ? kind : `${kind} (${mark})`;
}

function callArrow(call: PdCall): SequenceArrow {
  const { from: lane, to, atUs, request, response, end } = call;
  const arrow = {
    kind: 'rpc',
    lane,
    to,
    atUs,
    text: request.kind === 'tso' ? 'request a timestamp' : request.kind,
  } as const;
  if (end === undefined) return arrow;
  const error = errorOfCall(call);
  const failure = end.error === undefined ? 'error' : 'lost';
  const text = error || (response?.reply.kind === 'tso' ? `ts ${response.reply.ts}` : 'ok');
  return {
    ...arrow,
    response: { atUs: end.atUs, outcome: error === undefined ? 'ok' : failure, text },
  };
}

/** The latest elections, splits and merges of the evidence's region or of PD, within a period. */
export function leaderEvents(
  cluster: Pick<SimulatedCluster, 'leadership'>,
  { component, region, nodes = [] }: Evidence,
  fromUs: number,
  untilUs: number,
): SequenceNote[] {
  const { leaders, leases, borders, moves } = cluster.leadership(region ?? 0);
  const terms = (component === 'pd' ? leases : leaders).filter((term) => term.fromUs <= untilUs);
  const elections = terms.map(({ node: lane, fromUs: atUs, term }): SequenceNote => {
    const of = term === undefined ? 'PD' : `region ${region} in term ${term}`;
    return { kind: 'leader', atUs, lane, text: `became leader of ${of}` };
  });
  const sinceUs = component === 'region' || component === 'raft' ? fromUs - HISTORY_US : fromUs;
  const moved = moves
    .filter(({ node, atUs }) => atUs >= sinceUs && atUs <= untilUs && nodes.includes(node))
    .map(
      ({ node: lane, atUs, isAdded }): SequenceNote => ({
        kind: 'region',
        atUs,
        lane,
        text: `${isAdded ? 'gets a' : 'loses its'} peer of region ${region}`,
      }),
    );
  const changes = borders.flatMap(({ atUs, text }): SequenceNote[] => {
    const lane = terms.findLast((term) => term.fromUs <= atUs)?.node;
    const isShown = lane !== undefined && atUs <= untilUs && atUs >= sinceUs;
    return isShown ? [{ kind: 'region', atUs, lane, text: `region ${region} has ${text}` }] : [];
  });
  // Leadership is the subject of these components, however old the last election is.
  const isSubject = ['raft', 'region', 'pd'].includes(component);
  const shown = elections.filter(
    ({ atUs }) =>
      atUs >= fromUs - (isSubject ? HISTORY_US : RECENT_US) ||
      (isSubject && atUs === terms.at(-1)?.fromUs),
  );
  return [...shown.slice(-LEADERS), ...changes.slice(-LEADERS), ...moved.slice(-LEADERS)];
}
