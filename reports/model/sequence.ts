/** The events that led to a violation, as a sequence diagram draws them. Times are in µs. */
export interface Sequence {
  /** From left to right: clients, then SQL servers, stores and PD members. */
  readonly lanes: readonly SequenceLane[];
  /** In order of `atUs`; a few dozen at most. Exactly one is marked as violating. */
  readonly events: readonly SequenceEvent[];
  /** Number of related events that were left out to keep the diagram short. */
  readonly omitted: number;
  /** The same diagram with those events, up to several hundred; absent if none were left out. */
  readonly whole?: Sequence;
}

/** A client or node that takes part in at least one event. */
export interface SequenceLane {
  /** Unique: `client 3`, `tikv-0`. */
  readonly name: string;
  /** `server` is a real database server, or the cluster as a whole. */
  readonly kind: 'client' | 'server' | 'tidb' | 'tikv' | 'pd';
}

/** An arrow between two lanes, or a note on one. */
export type SequenceEvent = SequenceArrow | SequenceNote;

interface EventBase {
  /** When it happened; for an arrow, when the request was sent. */
  readonly atUs: number;
  /** The lane on which it happened; for an arrow, that of the sender. */
  readonly lane: string;
  /** One short line: the SQL, `prewrite accounts(7)`, `became leader of region 1 in term 7`. */
  readonly text: string;
  /** Further facts: timestamps, log indexes. */
  readonly detail?: string;
  /** Its transaction, by the name that it has in the evidence. */
  readonly transaction?: string;
  /** Number of identical consecutive events that it stands for; absent: one. */
  readonly repeats?: number;
  /** Marks the event that violated the rule. */
  readonly violating?: true;
}

/**
 * `operation`: a whole operation of the history, if its statements are not known. `message`: a
 * one-way message, such as one of Raft.
 */
export interface SequenceArrow extends EventBase {
  readonly kind: 'operation' | 'statement' | 'rpc' | 'message';
  /** The lane of the receiver. */
  readonly to: string;
  /** Marks a message that never arrived. */
  readonly lost?: true;
  /** Absent for a message, and for a request that was still open at the end of the diagram. */
  readonly response?: SequenceResponse;
}

export interface SequenceResponse {
  /** When the sender received it, or gave up. */
  readonly atUs: number;
  /** `lost`: no response arrived, so the sender does not know whether the request was executed. */
  readonly outcome: 'ok' | 'error' | 'lost';
  /** The rows, the error, or why it was lost. */
  readonly text: string;
}

/** `region`: a split, merge or membership change. `violation`: one that is no other event. */
export interface SequenceNote extends EventBase {
  readonly kind:
    | 'lock'
    | 'commit'
    | 'rollback'
    | 'leader'
    | 'region'
    | 'memory'
    | 'fault'
    | 'violation';
  /** End of a fault; it may be later than the last event. */
  readonly untilUs?: number;
}
