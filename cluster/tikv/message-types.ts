import type { MessageKind } from '../raft/index.ts';
import type { MessageType, MessageTypes } from '../shared/disturbed-handler.ts';
import { HEALTH_CHECK } from '../shared/health-check.ts';
import type { KvRequest, KvRequestBody } from './request.ts';
import type { StoreMessage } from './store.ts';

const REQUESTS: Readonly<Record<KvRequestBody['kind'], MessageType | undefined>> = {
  prewrite: 'txn.prewrite',
  commit: 'txn.commit',
  'pessimistic-lock': 'txn.lock',
  'pessimistic-rollback': 'txn.rollback',
  'batch-rollback': 'txn.rollback',
  'check-txn-status': 'txn.resolve',
  'check-secondary-locks': 'txn.resolve',
  'resolve-lock': 'txn.resolve',
  'txn-heart-beat': 'txn.heartbeat',
  get: 'tikv.read',
  'batch-get': 'tikv.read',
  cop: 'tikv.read',
  'scan-lock': 'tikv.read',
  'read-index': 'tikv.read-index',
  'split-region': undefined,
  gc: undefined,
  ingest: undefined,
};

const RAFT_MESSAGES: Readonly<Partial<Record<MessageKind, MessageType>>> = {
  append: 'raft.append',
  'append-response': 'raft.append-response',
  heartbeat: 'raft.heartbeat',
  'heartbeat-response': 'raft.heartbeat',
  'pre-vote': 'raft.vote',
  'pre-vote-response': 'raft.vote',
  vote: 'raft.vote',
  'vote-response': 'raft.vote',
  snapshot: 'raft.snapshot',
  'timeout-now': 'raft.timeout-now',
};

const OTHER_MESSAGES: Readonly<Partial<Record<StoreMessage['kind'], MessageType>>> = {
  'operator-step': 'pd.operator-step',
  'read-state': 'tikv.resolved-ts',
  detect: 'tikv.detector',
  'clean-up': 'tikv.detector',
  deadlock: 'tikv.detector',
};

/** The fault points that apply to the messages of a store. */
export const STORE_MESSAGE_TYPES: MessageTypes = {
  ofRequest: (request) =>
    request === HEALTH_CHECK ? undefined : REQUESTS[(request as KvRequest).body.kind],
  ofMessage(message) {
    const received = message as StoreMessage;
    if (received.kind !== 'batch-raft') return OTHER_MESSAGES[received.kind];
    const [only] = received.messages;
    return only?.kind === 'raft' ? RAFT_MESSAGES[only.message.kind] : undefined;
  },
  regionOf(received) {
    const known = received as KvRequest | StoreMessage;
    if ('body' in known) return known.region;
    if (known.kind === 'operator-step') return known.step.region;
    const [first] = known.kind === 'batch-raft' ? known.messages : [];
    return first?.kind === 'raft' ? first.region.id : undefined;
  },
  split(message) {
    const received = message as StoreMessage;
    if (received.kind !== 'batch-raft' || received.messages.length === 1) return [received];
    return received.messages.map((one) => ({ kind: received.kind, messages: [one] }));
  },
};
