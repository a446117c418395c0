import { expect, test } from 'vitest';
import { say } from '../../../rules/message.ts';
import { throwingAssertions } from '../../../testing/txn/assertions.ts';
import type { RegionHeartbeat } from '../../pd/heartbeat.ts';
import type { BasicCluster } from '../../pd/inventory/basic-cluster.ts';
import type { RaftCommand } from '../../tikv/command.ts';
import type { ObservedPeer } from '../../tikv/index.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import { ElectionRules } from './election-rules.ts';
import { HeartbeatRules } from './heartbeat-rules.ts';
import { LogRules } from './log-rules.ts';

const assertions = throwingAssertions();

function region(version: number, id = 1): RegionInfo {
  const peers = [{ id: id + 1, store: 4, role: 'voter' }] as const;
  return { id, startKey: '', endKey: '', epoch: { version, confVer: 1 }, peers };
}

/** Region 1 applies commands from version 1 on; each comes with the version that it leads to. */
function apply(...entries: (readonly [RaftCommand, version: number])[]): () => void {
  const rules = new LogRules(assertions);
  rules.applied(region(1), 6, undefined);
  return () => {
    for (const [at, [command, version]] of entries.entries()) {
      rules.applied(region(version), 7 + at, command);
    }
  };
}

function split(version: number, id: number): RaftCommand {
  const ids = [{ region: id, peers: [id + 1] }];
  return { kind: 'batch-split', epoch: region(version).epoch, keys: ['m'], ids };
}

test('a split needs the epoch in which it was proposed, raises it, and uses new ids', () => {
  expect(apply([split(1, 10), 2], [split(2, 20), 3])).not.toThrow();
  expect(apply([split(1, 10), 2], [split(1, 20), 3])).toThrow('region.stale-write');
  expect(apply([split(1, 10), 1])).toThrow('without raising its epoch');
  expect(apply([split(1, 10), 2], [split(2, 10), 3])).toThrow('pd.ids');
});

test('the source of a merge applies no write until it has rolled the merge back', () => {
  const { epoch } = region(1);
  const prepare = { kind: 'prepare-merge', epoch, target: region(1, 10), minIndex: 7 } as const;
  const rollback = { kind: 'rollback-merge', epoch: region(2).epoch, commit: 7 } as const;
  const write = (version: number) =>
    [{ kind: 'write', epoch: region(version).epoch, modifies: [] }, version] as const;
  expect(apply([prepare, 2], [rollback, 3], write(3))).not.toThrow();
  expect(apply([prepare, 2], write(2))).toThrow('it was frozen for a merge');
});

test('PD must not accept the heartbeat of a deposed leader', () => {
  const heartbeat = (term: number) => ({ region: region(1), term }) as RegionHeartbeat;
  const knowing = (known: RegionHeartbeat) => ({ region: () => known }) as unknown as BasicCluster;
  const [stale, newer] = [heartbeat(6), heartbeat(7)];
  const rules = new HeartbeatRules(assertions);
  rules.received([stale], knowing(newer));
  expect(() => rules.handled(knowing(newer))).not.toThrow();
  rules.received([stale], knowing(newer));
  expect(() => rules.handled(knowing(stale))).toThrow('pd.heartbeats');
});

test('a leader needs the votes of both halves of a joint configuration, each given once', () => {
  const rules = new ElectionRules(assertions, (_, rule, what, facts) =>
    assertions.fail(rule, say`${what}`, facts),
  );
  const conf = { voters: [1, 2, 3], outgoing: [1, 4, 5] };
  const peer = (id: number) => ({ id, raft: { term: 7, conf } }) as unknown as ObservedPeer;
  for (const voter of [1, 2]) rules.granted(peer(voter), 7, 1);
  expect(() => rules.won(peer(1))).toThrow('with the votes of 1 of 3 voters');
  rules.granted(peer(4), 7, 1);
  expect(() => rules.won(peer(1))).not.toThrow();
  expect(() => rules.granted(peer(4), 7, 5)).toThrow('voted twice in term 7');
});
