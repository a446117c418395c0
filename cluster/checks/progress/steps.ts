/** Describes an event of the simulation as a step of a loop. */

import type { Component } from '../../../rules/evidence.ts';
import { hasRaftRejection, raftMessagesIn } from '../../inspect/raft-messages.ts';
import { blockingLockOf, keysOf, rejectionOf, subjectOf } from '../../inspect/store-requests.ts';
import type { PdReply, PdRequest } from '../../pd/request.ts';
import { HEALTH_CHECK } from '../../shared/health-check.ts';
import type { Key } from '../../shared/key.ts';
import { Call, Delivery, type FiredEvent, isRpcError } from '../../sim/index.ts';
import type { ClientReply, ClientRequest } from '../../tidb/index.ts';
import type { KvReply, KvRequest } from '../../tikv/request.ts';

export type NameOf = (node: number) => string;

export interface LoopStep {
  readonly node: string;
  readonly component: Component;
  /** The kind of request or message. */
  readonly request: string;
  /** Its receiver; undefined for a timer. */
  readonly peer?: string;
  /** The rows or the region that it is about. */
  readonly key?: string;
  readonly keys?: readonly Key[];
  readonly region?: number;
  readonly error?: string | undefined;
  /** Identifies whatever would retry it. Many clients that each back off are no loop. */
  readonly sender?: unknown;
  /** The lock or log entry that it failed at. Failing at another one is progress. */
  readonly obstacle?: string | undefined;
}

export function stepOf({ node, target, payload }: FiredEvent, nameOf: NameOf): LoopStep {
  if (target instanceof Call) return responseStep(target, payload, nameOf);
  const ofMessage = target instanceof Delivery ? messageStep(target, nameOf) : undefined;
  const request = payload instanceof Call ? 'a request handler' : 'a timer';
  return ofMessage ?? { node: nameOf(node), component: 'unknown', request };
}

/** Whether the step of an event has an error. This costs far less than the step. */
export function hasFailed({ target, payload }: FiredEvent): boolean {
  if (target instanceof Call) return errorOf(target, payload) !== undefined;
  return target instanceof Delivery && hasRaftRejection(target.message);
}

/** The task that has received a response. */
export function receiverOf({ target }: FiredEvent): unknown {
  return target instanceof Call ? target.task : undefined;
}

function errorOf(call: Call, reply: unknown): string | undefined {
  if (isRpcError(reply)) return reply.reason;
  if (call.request === HEALTH_CHECK) return undefined;
  const request = call.request as KvRequest | PdRequest | ClientRequest;
  if (!('body' in request)) return errorIn(reply as PdReply | ClientReply);
  return rejectionOf({ response: { atUs: 0, reply: reply as KvReply } });
}

function responseStep(call: Call, reply: unknown, nameOf: NameOf): LoopStep {
  const route = { node: nameOf(call.caller.node), peer: nameOf(call.to), sender: call.task };
  const request = call.request as KvRequest | PdRequest | ClientRequest;
  const error = errorOf(call, reply);
  if (call.request === HEALTH_CHECK)
    return { ...route, component: 'transaction', request: HEALTH_CHECK.kind, error };
  if (!('body' in request)) {
    if (!('connection' in request))
      return { ...route, component: 'pd', request: request.kind, error };
    return { ...route, component: 'client', request: request.kind, error };
  }
  const response = !isRpcError(reply) && { response: { atUs: 0, reply: reply as KvReply } };
  const exchange = { from: route.node, to: route.peer, atUs: 0, request, ...response };
  return {
    ...route,
    component: 'transaction',
    request: request.body.kind,
    key: subjectOf(exchange),
    keys: keysOf(exchange).slice(0, 1),
    region: request.region,
    error,
    obstacle: blockingLockOf(exchange)?.key.encoded,
  };
}

function errorIn(reply: PdReply | ClientReply | undefined): string | undefined {
  if (reply?.kind === 'not-leader') return 'not leader';
  if (reply?.kind !== 'error') return undefined;
  return 'message' in reply ? reply.message : `error ${reply.error.code}`;
}

/** A batch is represented by a rejection, or else by its first message. */
function messageStep({ from, to, message: sent }: Delivery, nameOf: NameOf): LoopStep | undefined {
  const messages = raftMessagesIn(sent);
  const one = messages.find(({ message }) => message.reject) ?? messages[0];
  if (one === undefined) return undefined;
  const { region, message } = one;
  const subject = region === undefined ? {} : { key: `region ${region}`, region };
  const step = { component: 'raft', ...subject } as const;
  const [sender, receiver] = [nameOf(from.node), nameOf(to)];
  if (!message.reject) return { ...step, node: sender, peer: receiver, request: message.kind };
  return {
    ...step,
    node: receiver,
    peer: sender,
    request: message.kind.replace('-response', ''),
    error: 'a rejection',
    sender: `${to} ${from.node}`,
    obstacle: `${message.term} ${message.index}`,
  };
}
