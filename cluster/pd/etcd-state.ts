import { DEFAULT_SCHEDULERS } from './schedule-config.ts';

export interface EtcdState {
  /** Upper bound of issued timestamps, ms. */
  readonly savedMs: number;
  /** Node that holds the leader key; undefined while it is free. */
  readonly leader: number | undefined;
  /** Incremented whenever the key is acquired, so that a revocation can name its lease. */
  readonly lease: number;
  readonly nextId: number;
  readonly schedulers: readonly string[];
}

export const INITIAL_STATE: EtcdState = {
  savedMs: 0,
  leader: undefined,
  lease: 0,
  nextId: 100,
  schedulers: DEFAULT_SCHEDULERS,
};

/** A PD transaction on etcd. A leader's transactions fail once it has lost the leader key. */
export type EtcdCommand =
  /** Takes the leader key if it is free. */
  | { readonly kind: 'campaign'; readonly member: number }
  /** Frees the key, if it is still held by that lease. */
  | { readonly kind: 'revoke'; readonly lease: number }
  | { readonly kind: 'save-timestamp'; readonly member: number; readonly savedMs: number }
  | { readonly kind: 'allocate-ids'; readonly count: number }
  | { readonly kind: 'set-schedulers'; readonly member: number; readonly names: readonly string[] };

/** The state after a command, and whether its condition held. */
export interface EtcdResult {
  readonly state: EtcdState;
  readonly ok: boolean;
}

/** Applies one transaction. Deterministic, so that every member reaches the same state. */
export function applyEtcd(state: EtcdState, command: EtcdCommand): EtcdResult {
  switch (command.kind) {
    case 'campaign':
      if (state.leader !== undefined) return { state, ok: false };
      return { state: { ...state, leader: command.member, lease: state.lease + 1 }, ok: true };
    case 'revoke':
      if (state.lease !== command.lease) return { state, ok: false };
      return { state: { ...state, leader: undefined }, ok: true };
    case 'save-timestamp':
      if (state.leader !== command.member) return { state, ok: false };
      // A save that timed out can be applied after a later one. Source: PD `SaveTimestamp`.
      return { state: { ...state, savedMs: Math.max(state.savedMs, command.savedMs) }, ok: true };
    case 'allocate-ids':
      return { state: { ...state, nextId: state.nextId + command.count }, ok: true };
    case 'set-schedulers':
      if (state.leader !== command.member) return { state, ok: false };
      return { state: { ...state, schedulers: command.names }, ok: true };
  }
}
