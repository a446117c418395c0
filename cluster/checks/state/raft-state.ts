import type { AuditRuleId } from '../../../rules/catalogue/index.ts';
import { type Message, say } from '../../../rules/message.ts';
import type { ConfState, HardState } from '../../raft/index.ts';
import type { PeerStorage } from '../../tikv/index.ts';
import type { Peer } from '../../tikv/peer.ts';
import type { PeerRole, RegionInfo } from '../../tikv/request.ts';
import { isOlder } from '../region-predicates.ts';
import type { AuditLog } from './audit-log.ts';
import type { Replica, Replicas } from './audited-cluster.ts';

/** A peer's disk at the previous audit. */
interface Earlier {
  readonly hardState: HardState;
  readonly applied: number;
  readonly region: RegionInfo;
}

/** A violated rule, what it expects, and what the peer has instead. */
type PeerViolation =
  | readonly [rule: AuditRuleId, expected: Message | string, observed: Message | string]
  | undefined;

/** Audits the Raft state of each peer. Most of these states do harm only after a restart. */
export class RaftState {
  private readonly earlier = new WeakMap<PeerStorage, Earlier>();

  constructor(private readonly log: AuditLog) {}

  audit(replicas: Replicas): void {
    for (const { storage, peer, name } of replicas) {
      this.log.examined['state.raft']++;
      this.log.examined['state.raft.disk']++;
      this.log.examined['state.raft.membership']++;
      const problem =
        logProblem(storage) ??
        this.regression(storage) ??
        confProblem(storage.conf, storage.region, 'on disk') ??
        (peer && (memoryProblem(peer) ?? progressProblem(this.log, peer, replicas)));
      if (problem === undefined) continue;
      const [rule, expected, observed] = problem;
      const region = storage.region.id;
      const message = say`the peer of region ${region} on ${{ node: name }} has ${observed}`;
      this.log.report(rule, message, { expected, observed, nodes: [name], region });
    }
  }

  private regression(storage: PeerStorage): PeerViolation {
    const { hardState, applied, region } = storage;
    const was = this.earlier.get(storage);
    if (was?.hardState === hardState && was.applied === applied && was.region === region) return;
    this.earlier.set(storage, { hardState, applied, region });
    if (was === undefined) return undefined;
    this.log.examined['state.raft.monotonic']++;
    const { term, vote } = was.hardState;
    const keepsVote = hardState.term > term || vote === 0 || hardState.vote === vote;
    const isLater = applied >= was.applied && !isOlder(region.epoch, was.region.epoch);
    if (hardState.term >= term && keepsVote && isLater) return undefined;
    const observed = `gone back from ${describeDisk(was)} to ${describeDisk(storage)}`;
    return ['state.raft.monotonic', `at least ${describeDisk(was)}`, observed];
  }
}

function describeDisk({ hardState: { term, vote }, applied, region: { epoch } }: Earlier): string {
  const { version, confVer } = epoch;
  return `(term ${term}, vote ${vote}, applied ${applied}, version ${version}, conf_ver ${confVer})`;
}

function logProblem({ log, applied, appliedTerm, hardState }: PeerStorage): PeerViolation {
  const term = log.term(applied);
  if (term !== appliedTerm) {
    const found = term === undefined ? 'outside of its log' : `of term ${term} in its log`;
    const observed = `applied entry ${applied} of term ${appliedTerm}, which is ${found}`;
    return ['state.raft.disk', 'the applied entry is in the log on disk', observed];
  }
  if (hardState.term >= log.lastTerm) return undefined;
  const observed = `term ${hardState.term} on disk, but an entry of term ${log.lastTerm}`;
  return ['state.raft.disk', `a term of at least ${log.lastTerm} on disk`, observed];
}

/** The roles of the peers in each list of a configuration. */
const INCOMING: readonly PeerRole[] = ['voter', 'incoming-voter'];
const OUTGOING: readonly PeerRole[] = ['voter', 'demoting-voter'];
const LEARNERS: readonly PeerRole[] = ['learner'];

function confProblem(conf: ConfState, region: RegionInfo, where: string): PeerViolation {
  const { voters, outgoing, learners } = conf;
  const isJoint = region.peers.some(({ role }) => role !== 'voter' && role !== 'learner');
  const matches =
    lists(voters, region, INCOMING) &&
    lists(learners, region, LEARNERS) &&
    (isJoint ? lists(outgoing, region, OUTGOING) : outgoing.length === 0);
  if (matches) return undefined;
  const peers = region.peers.map(({ id, role }) => `${role} ${id}`).join(', ');
  const members = `voters [${voters}], outgoing voters [${outgoing}] and learners [${learners}]`;
  const observed = `${members} ${where}, but its region has ${peers}`;
  return ['state.raft.membership', `a configuration of ${peers}`, observed];
}

function lists(ids: readonly number[], { peers }: RegionInfo, roles: readonly PeerRole[]): boolean {
  let listed = 0;
  for (const { id, role } of peers) {
    if (!roles.includes(role)) continue;
    if (!ids.includes(id)) return false;
    listed++;
  }
  return listed === ids.length;
}

function memoryProblem(peer: Peer): PeerViolation {
  const { raft, storage, region, store } = peer;
  const role = peer.peerById(peer.id)?.role;
  if (role === undefined || (role === 'learner' && peer.isLeader)) {
    const observed = role === undefined ? 'outlived its removal' : 'the leadership as a learner';
    return ['state.raft.membership', 'a peer is a member, and a leader is a voter', observed];
  }
  // Until then a write or a snapshot may be on its way to the disk.
  if (!store.isIdle || raft.hasReady()) return undefined;
  const { hardState, log } = storage;
  const isSaved =
    raft.term === hardState.term &&
    raft.vote === hardState.vote &&
    raft.lastIndex === log.lastIndex &&
    raft.log.lastTerm === log.lastTerm &&
    raft.applied === storage.applied;
  if (isSaved) return confProblem(raft.conf, region, 'in memory');
  const inMemory = describeRaft(raft, raft.log, raft.applied);
  const observed = `${inMemory} in memory, but ${describeRaft(hardState, log, storage.applied)}`;
  return ['state.raft.disk', `${inMemory} on disk`, `${observed} on disk, with no write pending`];
}

function describeRaft(
  { term, vote }: Pick<HardState, 'term' | 'vote'>,
  { lastIndex, lastTerm }: { readonly lastIndex: number; readonly lastTerm: number },
  applied: number,
): string {
  const last = `last entry ${lastIndex} of term ${lastTerm}`;
  return `(term ${term}, vote ${vote}, ${last}, applied ${applied})`;
}

function progressProblem(
  { examined }: AuditLog,
  { raft, isLeader }: Peer,
  replicas: readonly Replica[],
): PeerViolation {
  if (!isLeader) return undefined;
  for (const { storage, name } of replicas) {
    const { log, hardState, peer } = storage;
    const match = raft.progress(peer)?.match ?? 0;
    // A later leader may have replaced the entries.
    if (hardState.term > raft.term || match <= log.truncatedIndex) continue;
    if (peer !== raft.id) examined['state.raft.progress']++;
    const term = log.term(match);
    if (term !== undefined && term === (raft.log.term(match) ?? term)) continue;
    const observed = say`counted entry ${match} as replicated to ${{ node: name }}, which does not have it`;
    return ['state.raft.progress', say`entry ${match} on the disk of ${{ node: name }}`, observed];
  }
  return undefined;
}
