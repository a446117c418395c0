/**
 * Rules that guard one mechanism at its successive steps. The first violation of an invariant ends
 * a run, so one defect breaks one of them in some seeds, and another in the rest, but never both.
 * Leaks are not among them: two leaks have different owners.
 */
import { isRuleId, RULES, type RuleId } from './catalogue/index.ts';

const MECHANISMS: Readonly<Record<string, readonly RuleId[]>> = {
  'Raft election': ['raft.vote', 'raft.term', 'raft.one-leader', 'state.raft.monotonic'],
  'Raft replication': [
    'raft',
    'raft.append',
    'raft.quorum',
    'raft.same-log',
    'state.raft.progress',
  ],
  'Raft persistence': ['raft.durable', 'state.raft.disk'],
  'Raft membership': ['raft.members', 'state.raft.membership'],
  'leader lease': ['raft.lease', 'raft.fresh-read'],
  'region epoch': ['region.serving', 'region.stale-write', 'region.key-range'],
  'region metadata': [
    'region.disjoint',
    'region.epoch',
    'state.regions.ranges',
    'state.regions.metadata',
  ],
  'replica data': ['state.regions.data', 'state.regions.locks', 'truth.replicas'],
  'PD leadership': [
    'pd.lease',
    'pd.one-leader',
    'pd.serving',
    'pd.deposed',
    'pd.etcd',
    'state.pd.follower',
  ],
  'PD operators': ['pd.operators', 'pd.steps'],
  'fresh timestamps': ['tso.fresh', 'requests.fresh-snapshot'],
  'timestamp window': ['tso.increasing', 'tso.saved', 'tso.window'],
  commit_ts: [
    'txn.order',
    'txn.max-ts.commit-ts',
    'txn.max-ts.read',
    'txn.max-ts.sync',
    'txn.lock.min-commit-ts',
    'truth.order',
  ],
  'pessimistic locking': [
    'txn.client.locks',
    'txn.client.write-locks',
    'state.locks.written',
    'state.locks.selected',
    'requests.for-update-locks',
  ],
  'conflict check': ['txn.decision.write-conflict', 'txn.decision.lost-lock'],
  'records of a command': [
    'txn.decision.postcondition',
    'txn.decision.prewrite-response',
    'txn.lock.write-record',
  ],
  'mutations of a commit': ['txn.client.mutations', 'requests.rows-sent'],
  rollback: ['txn.lock.rollback', 'txn.decision.rollback'],
  'lock TTL': ['txn.client.ttl', 'txn.decision.lock-ttl', 'txn.decision.heartbeat'],
  'commit outcome': ['txn.client.outcome', 'requests.commit-confirmed', 'truth.outcomes'],
  'GC safe point': ['txn.garbage.lifetime', 'txn.garbage.safe-point'],
  'GC of locks': ['txn.garbage', 'txn.garbage.locks'],
  'memory tracking': ['quota.audit.held', 'quota.audit.tree'],
  'quota actions': [
    'quota.audit.chain',
    'quota.audit.trigger',
    'quota.order.no-action',
    'quota.order.rate-limit',
    'quota.order.cancel-last',
    'quota.overshoot',
  ],
};

const BY_RULE = new Map<string, string>(
  Object.entries(MECHANISMS).flatMap(([name, rules]) => rules.map((rule) => [rule, name] as const)),
);

/** Undefined for a rule that stands alone, and for a symptom, which has many causes. */
export function mechanismOf(rule: string): string | undefined {
  return BY_RULE.get(rule);
}

/**
 * Whether a rule only judges what clients saw, so that its violation does not locate the defect.
 * That includes every rule that is not in the catalogue, such as those of a case.
 */
export function isSymptom(rule: string): boolean {
  if (!isRuleId(rule)) return true;
  return RULES[rule].component === 'unknown' && !BY_RULE.has(rule);
}
