/** The traffic between clients and nodes, as the replay of a failure records it. Times are µs. */
import type { PdReply, PdRequest } from '../pd/request.ts';
import type { RaftMessage } from '../raft/index.ts';
import type { Parameter } from '../shared/datum.ts';
import type { RpcError } from '../sim/index.ts';
import type { ClientReply } from '../tidb/index.ts';
import type { KvReply, KvRequest } from '../tikv/request.ts';
import type { LeaderTerm } from './leadership.ts';

/** A request. It is reported when it is sent, and completed in place as it proceeds. */
export interface Exchange<Reply> {
  readonly from: string;
  readonly to: string;
  readonly atUs: number;
  /** When it reached its server. */
  acceptedUs?: number;
  /** The response that the server sent, which may still have been lost. */
  response?: { readonly atUs: number; readonly reply: Reply };
  /** When the caller got the response, or gave up with an error. */
  end?: { readonly atUs: number; readonly error: RpcError['reason'] | undefined };
}

export interface SentStatement extends Exchange<ClientReply> {
  readonly connection: number;
  readonly sql: string;
  readonly params?: readonly Parameter[];
  /** PD's newest timestamp when it was sent, and when it ended. */
  readonly issuedTs: number;
  endTs?: number;
  /** Made by its own task and by the tasks that it started, also after its response. */
  readonly requests: StoreRequest[];
}

export interface StoreRequest extends Exchange<KvReply> {
  readonly request: KvRequest;
  /** The state of its region when the store responded. */
  replica?: ReplicaState;
}

export interface ReplicaState {
  /** The region's applied index on this store, and the highest on any store. */
  readonly applied: number;
  readonly latest: number;
  /** The region's latest leader. */
  readonly leader: LeaderTerm | undefined;
}

export interface PdCall extends Exchange<PdReply> {
  readonly request: PdRequest;
}

/** A message of a region's Raft group, or of PD's. */
export interface PeerMessage {
  readonly from: string;
  readonly to: string;
  readonly atUs: number;
  /** Undefined for PD's group. */
  readonly region: number | undefined;
  readonly message: RaftMessage<unknown>;
  /** None if it was lost or is on its way; two if it was duplicated. */
  readonly arrivalsUs: number[];
}

/** A fault point has fired. */
export interface PointFiring {
  readonly point: string;
  readonly node: string;
  readonly atUs: number;
  /** The id of its region or its encoded key, if the code names one. */
  readonly subject: number | string | undefined;
  /** The statement in whose task it fired. */
  readonly statement: SentStatement | undefined;
}

export interface TrafficListener {
  /** Raft messages are reported only from this time on. */
  readonly messagesFromUs: number;
  statement(statement: SentStatement): void;
  storeRequest(request: StoreRequest): void;
  pdCall(call: PdCall): void;
  message(message: PeerMessage): void;
  pointFired?(firing: PointFiring): void;
  /** An invariant was violated while a node worked for this statement. */
  violatedBy?(statement: SentStatement): void;
}
