import type { RaftMessage } from '../raft/index.ts';
import type { BatchRaftMessage } from '../tikv/raft-message.ts';
import type { PeerMessage } from './traffic.ts';

type OneWayMessage =
  | BatchRaftMessage
  | { readonly kind: 'etcd-raft'; readonly message: RaftMessage<unknown> };

/** The Raft messages in a one-way message between two nodes. */
export function raftMessagesIn(payload: unknown): Pick<PeerMessage, 'region' | 'message'>[] {
  const sent = payload as OneWayMessage;
  if (sent.kind === 'etcd-raft') return [{ region: undefined, message: sent.message }];
  if (sent.kind !== 'batch-raft') return [];
  return sent.messages.flatMap((one) =>
    one.kind === 'raft' ? { region: one.region.id, message: one.message } : [],
  );
}

/** Whether any of those messages is a rejection. It allocates nothing. */
export function hasRaftRejection(payload: unknown): boolean {
  const sent = payload as OneWayMessage;
  if (sent.kind === 'etcd-raft') return sent.message.reject === true;
  return sent.kind === 'batch-raft' && sent.messages.some(isRejection);
}

function isRejection(one: BatchRaftMessage['messages'][number]): boolean {
  return one.kind === 'raft' && one.message.reject === true;
}
