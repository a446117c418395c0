import type { MessageType, MessageTypes } from '../shared/disturbed-handler.ts';
import type { EtcdMessage } from './etcd.ts';
import type { PdRequest } from './request.ts';

const REQUESTS: Readonly<Record<PdRequest['kind'], MessageType | undefined>> = {
  tso: 'pd.tso',
  'get-region': 'pd.route',
  'get-region-by-id': 'pd.route',
  'scan-regions': 'pd.route',
  'store-heartbeat': 'pd.heartbeat',
  'region-heartbeat': 'pd.heartbeat',
  'load-safe-point': undefined,
  'alloc-id': undefined,
  'ask-batch-split': undefined,
};

/** The fault points that apply to the messages of a PD member. */
export const PD_MESSAGE_TYPES: MessageTypes = {
  ofRequest: (request) => REQUESTS[(request as PdRequest).kind],
  ofMessage: (message) => ((message as EtcdMessage).kind === 'etcd-raft' ? 'pd.etcd' : undefined),
};
