import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { throwingAssertions } from '../../../testing/txn/assertions.ts';
import { draft, type MessageKind, type RaftMessage } from '../../raft/message.ts';
import type { ObservedPeer, RaftStatus } from '../../tikv/index.ts';
import { RaftRules } from './raft-rules.ts';

const BEFORE: RaftStatus = {
  term: 6,
  vote: 0,
  leader: 1,
  commit: 5,
  hibernated: false,
  lastIndex: 7,
  lastTerm: 5,
};

/** Peer 2 of three, in term 6; entry 7 of its log is of term 5. */
function peer(raft: object = {}): ObservedPeer {
  const conf = { voters: [1, 2, 3], outgoing: [] };
  const log = { lastIndex: 8, term: (index: number) => (index === 8 ? 6 : 5) };
  const lease = { isValid: () => true };
  const standing = { ...BEFORE, conf, log, transferee: 0, committedInTerm: true, ...raft };
  const region = { id: 1, peers: [] };
  return { id: 2, isLeader: true, region, store: { node: 2 }, lease, raft: standing } as never;
}

function rulesAt(clock: { us: number }): RaftRules {
  const assertions = throwingAssertions();
  return new RaftRules(
    (node) => `tikv-${node}`,
    () => clock.us,
    assertions,
    () => 6,
  );
}

function message(kind: MessageKind, rest: Partial<RaftMessage<never>>): RaftMessage<never> {
  return { ...draft<never>(kind, 1, 2, 6), ...rest };
}

test('a lease lasts 9 s from when a quorum responded', () => {
  const clock = { us: 20 * SECOND_US };
  const rules = rulesAt(clock);
  rules.stepped(peer(), BEFORE, message('heartbeat-response', {}));
  clock.us += 8 * SECOND_US;
  expect(() => rules.readLocally(peer())).not.toThrow();
  expect(() => rules.readConfirmed(peer(), clock.us)).toThrow(
    /without confirming its leadership with a quorum/,
  );
  clock.us += 2 * SECOND_US;
  expect(() => rules.readLocally(peer())).toThrow(
    /^raft\.lease: .* a lease read after its lease had expired/,
  );
});

test('entries are appended only after a matching entry', () => {
  const entries = [{ index: 8, term: 6 }] as never;
  const append = (logTerm: number) => () =>
    rulesAt({ us: 0 }).stepped(peer(), BEFORE, message('append', { index: 7, logTerm, entries }));
  expect(append(5)).not.toThrow();
  expect(append(6)).toThrow(
    /^raft\.append: tikv-2 appended entries after index 7, which has term 5 in its log, but term 6/,
  );
});

test('a duplicate of an old append does not truncate later entries', () => {
  const before = { ...BEFORE, lastIndex: 9, lastTerm: 6 };
  const entries = [{ index: 8, term: 6 }] as never;
  const append = message('append', { index: 7, logTerm: 5, entries });
  expect(() => rulesAt({ us: 0 }).stepped(peer(), before, append)).toThrow(
    /^raft\.append: tikv-2 truncated its Raft log after index 8, dropping entries from the current leader/,
  );
});

test('a peer hibernates once per hibernate message, unless it has restarted since', () => {
  const rules = rulesAt({ us: 0 });
  let follower = peer({ hibernated: true });
  const hibernate = (context: number) => () =>
    rules.stepped(follower, BEFORE, message('heartbeat', { context }));
  expect(hibernate(1)).not.toThrow();
  expect(hibernate(2)).not.toThrow();
  expect(hibernate(2)).toThrow(/^raft\.sleep: /);
  follower = peer({ hibernated: true });
  expect(hibernate(2)).not.toThrow();
});

test('a heartbeat of the leader blocks votes, but its late response does not', () => {
  const voter = peer({ term: 7, vote: 3, log: { isUpToDate: () => true } });
  const voteAfter = (kind: MessageKind) => () => {
    const rules = rulesAt({ us: 0 });
    rules.stepped(peer(), BEFORE, message(kind, {}));
    rules.stepped(voter, BEFORE, message('vote', { from: 3, term: 7 }));
  };
  expect(voteAfter('heartbeat')).toThrow(/^raft\.vote: .* after hearing from its leader/);
  expect(voteAfter('append-response')).not.toThrow();
});
