/** The end of a wait for PD or for a region, both of which only their leader can serve. */

import { clockMs, span } from '../../../base/virtual-time.ts';
import { rejectionOf, subjectOf } from '../../../cluster/inspect/store-requests.ts';
import type { PdCall, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { SimulatedCluster } from '../../../cluster/surface.ts';
import type { Evidence, WaitLink } from '../../../rules/evidence.ts';
import type { NamedTrace, Recorder } from './recorder.ts';

/** With this many attempts, a client should have found the leader. */
const ATTEMPTS_TO_FIND = 5;

export interface WaitContext {
  readonly recorder: Recorder;
  readonly cluster: SimulatedCluster;
}

/** The end of a wait, and the links that lead there. */
export interface Blocker extends Omit<Evidence, 'wait'> {
  readonly text: string;
  readonly wait: readonly WaitLink[];
  readonly traces?: readonly NamedTrace[];
}

/** The calls of a node since PD last served one. PD may serve regions, and yet no timestamps. */
export function failingCalls(calls: readonly PdCall[]): readonly PdCall[] {
  const ofAll = sinceLastSuccess(calls);
  const ofTimestamps = sinceLastSuccess(calls.filter(({ request }) => request.kind === 'tso'));
  return ofTimestamps.length > ofAll.length ? ofTimestamps : ofAll;
}

function sinceLastSuccess(calls: readonly PdCall[]): readonly PdCall[] {
  const failed = (call: PdCall): boolean =>
    call.end === undefined || errorOfCall(call) !== undefined;
  return calls.slice(calls.findLastIndex((call) => !failed(call)) + 1);
}

export function errorOfCall({ response, end }: PdCall): string | undefined {
  if (end?.error !== undefined) return end.error;
  if (response?.reply.kind === 'error') return response.reply.message;
  return response?.reply.kind === 'not-leader' ? 'not leader' : undefined;
}

export function errorOfRequest(request: StoreRequest): string | undefined {
  return request.end?.error ?? rejectionOf(request);
}

export function linkOf(
  first: PdCall | StoreRequest,
  all: readonly (PdCall | StoreRequest)[],
  waitsFor: string,
  lastError: string,
): WaitLink {
  const { from: waiter, atUs: sinceUs } = first;
  const on = [...new Set(all.map(({ to }) => to))].join(', ');
  return { waiter, waitsFor, on, sinceUs, attempts: all.length, lastError };
}

export function blockedByPd(
  first: PdCall,
  calls: readonly PdCall[],
  { cluster }: WaitContext,
): Blocker {
  const wantsTs = calls.some(({ request }) => request.kind === 'tso');
  const error = calls.map(errorOfCall).findLast(Boolean) ?? 'no response';
  const link = linkOf(first, calls, wantsTs ? 'a timestamp' : first.request.kind, error);
  const leader = cluster.nodes().find(({ id }) => id === cluster.pdLeader())?.name;
  const sinceUs = cluster.leadership(0).leases.findLast(({ node }) => node === leader)?.fromUs;
  const led = leader === undefined || sinceUs === undefined ? undefined : { node: leader, sinceUs };
  const verdict = judge(link, calls, 'PD', led, cluster.nowUs());
  return { ...verdict, component: 'pd' };
}

export function blockedByStore(
  first: StoreRequest,
  requests: readonly StoreRequest[],
  { cluster }: WaitContext,
): Blocker {
  const { region, body } = (requests.at(-1) ?? first).request;
  const error = requests.map(errorOfRequest).findLast(Boolean) ?? 'no response';
  const link = linkOf(first, requests, `${body.kind} of ${subjectOf(first)}`, error);
  const { leaders } = cluster.leadership(region);
  const term = leaders.findLast(({ untilUs }) => untilUs > cluster.nowUs());
  const led = term && { node: term.node, sinceUs: term.fromUs };
  const verdict = judge(link, requests, `region ${region}`, led, cluster.nowUs());
  const isOfKey = requests.at(-1)?.response?.reply.body !== undefined;
  const component = isOfKey ? 'transaction' : 'region';
  return { ...verdict, component: led === undefined ? 'raft' : component, region };
}

/** Either the group has no leader, or the waiter does not ask it, or the leader does not serve. */
function judge(
  link: WaitLink,
  attempts: readonly (PdCall | StoreRequest)[],
  group: string,
  leader: { readonly node: string; readonly sinceUs: number } | undefined,
  nowUs: number,
): Omit<Blocker, 'component'> {
  const { waiter, waitsFor, lastError, sinceUs } = link;
  const failing = `${waiter} has waited ${span(nowUs - sinceUs)} for ${waitsFor}`;
  const symptom = { kind: 'symptom', wait: [link] } as const;
  if (leader === undefined) {
    const observed = `${group} has no leader`;
    const expected = `${group} elects a leader after the faults are healed`;
    return { ...symptom, text: `${observed}, and ${failing}`, expected, observed, nodes: [waiter] };
  }
  const { node } = leader;
  const later = attempts.filter(({ atUs }) => atUs > leader.sinceUs);
  const asked = [...new Set(later.map(({ to }) => to))];
  if (later.length < ATTEMPTS_TO_FIND || asked.includes(node)) {
    const observed = `${node}, the leader of ${group}, does not serve it (${lastError})`;
    const expected = `${node} serves the request`;
    return {
      ...symptom,
      text: `${failing}; ${observed}`,
      expected,
      observed,
      nodes: [node, waiter],
    };
  }
  const since = `${node} has been the leader of ${group} since ${clockMs(leader.sinceUs)}`;
  return {
    kind: 'cause',
    text: `${waiter} keeps requesting ${waitsFor} from ${asked.join(', ')} (${lastError}), although ${since}`,
    expected: `${waiter} switches to the leader, ${node}`,
    observed: `all ${later.length} attempts since then went to ${asked.join(', ')}`,
    nodes: [waiter, ...asked, node],
    wait: [link],
  };
}
