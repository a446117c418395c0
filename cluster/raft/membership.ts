/**
 * Members of a group, and how they may change (thesis §4.1 and §4.3). Pure: a configuration and a
 * change give the next configuration.
 */

/** The members of a group. All lists are sorted and hold peer ids. */
export interface ConfState {
  /** Peers that vote and count. */
  readonly voters: readonly number[];
  /** In a joint configuration, the voters before the change, which also vote; otherwise empty. */
  readonly outgoing: readonly number[];
  /** Peers that receive the log but do not vote. */
  readonly learners: readonly number[];
  /** Outgoing voters that become learners when the joint phase ends. */
  readonly learnersNext: readonly number[];
  /** Whether the leader leaves the joint state automatically once it has been applied. */
  readonly autoLeave: boolean;
}

/** Change of one peer. `add-learner` demotes a voter, `add-voter` promotes a learner. */
export interface PeerChange {
  readonly kind: 'add-voter' | 'add-learner' | 'remove';
  readonly id: number;
}

/** A step from one configuration to the next (raft-rs `ConfChangeV2`). */
export type ConfChange =
  | { readonly kind: 'simple'; readonly change: PeerChange }
  | {
      readonly kind: 'enter-joint';
      readonly changes: readonly PeerChange[];
      readonly leave: 'auto' | 'explicit';
    }
  | { readonly kind: 'leave-joint' };

/** Configuration of a new peer, which knows no members yet. */
export const NO_MEMBERS: ConfState = {
  voters: [],
  outgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

/** A configuration that is not joint. */
export function confOf(voters: readonly number[], learners: readonly number[] = []): ConfState {
  return { ...NO_MEMBERS, voters: sorted(voters), learners: sorted(learners) };
}

/** Whether two majorities are needed at present. */
export function isJoint(conf: ConfState): boolean {
  return conf.outgoing.length > 0;
}

/** Whether the peer has a vote in either half. */
export function isVoter(conf: ConfState, id: number): boolean {
  return conf.voters.includes(id) || conf.outgoing.includes(id);
}

/** Every peer that the leader must replicate to, itself included; sorted. */
export function members({ voters, outgoing, learners }: ConfState): number[] {
  return sorted(new Set([...voters, ...outgoing, ...learners]));
}

/**
 * The configuration after a change. Undefined if the change is invalid: it nests joint states,
 * leaves one that was not entered, or removes the last voter.
 */
export function changed(conf: ConfState, change: ConfChange): ConfState | undefined {
  if (change.kind === 'leave-joint') {
    const { voters, learners, learnersNext } = conf;
    return isJoint(conf) ? confOf(voters, [...learners, ...learnersNext]) : undefined;
  }
  if (isJoint(conf)) return undefined;
  const next =
    change.kind === 'simple'
      ? withChanges(conf, [change.change])
      : enterJoint(conf, change.changes, change.leave === 'auto');
  return next.voters.length === 0 ? undefined : next;
}

function enterJoint(
  conf: ConfState,
  changes: readonly PeerChange[],
  autoLeave: boolean,
): ConfState {
  const target = withChanges(conf, changes);
  // A voter that is being demoted still votes in the outgoing half, so it is not a learner yet.
  const demoted = target.learners.filter((id) => conf.voters.includes(id));
  return {
    voters: target.voters,
    outgoing: conf.voters,
    learners: target.learners.filter((id) => !demoted.includes(id)),
    learnersNext: demoted,
    autoLeave,
  };
}

function withChanges(conf: ConfState, changes: readonly PeerChange[]): ConfState {
  const voters = new Set(conf.voters);
  const learners = new Set(conf.learners);
  for (const { kind, id } of changes) {
    voters.delete(id);
    learners.delete(id);
    if (kind === 'add-voter') voters.add(id);
    if (kind === 'add-learner') learners.add(id);
  }
  return confOf([...voters], [...learners]);
}

function sorted(ids: Iterable<number>): number[] {
  return [...ids].sort((a, b) => a - b);
}
