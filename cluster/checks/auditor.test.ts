import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { AUDIT_CHECKS } from '../../checker/truth/audit-checks.ts';
import type { AuditRuleId } from '../../rules/catalogue/index.ts';
import { Collector } from '../../rules/collector.ts';
import { drain } from '../../runner/run/drain.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { createCluster } from '../cluster.ts';
import { PutWrite } from '../mvcc/engine.ts';
import { type Lock, WRITE_PUT } from '../mvcc/records.ts';
import type { BugName } from '../shared/bugs.ts';
import { makeKey } from '../shared/key.ts';
import type { Peer } from '../tikv/peer.ts';
import { IGNORE_OUTCOME } from '../tikv/proposer.ts';
import type { Auditor } from './auditor.ts';
import { AUDIT_SPACE } from './final/audit-keys.ts';
import { AuditLog } from './state/audit-log.ts';
import { type PdLeader, pdLeaderOf, regionsOf } from './state/audited-cluster.ts';

const KEY = makeKey(AUDIT_SPACE, [0, 0]);
const LOCK: Lock = {
  key: KEY,
  type: 'pessimistic',
  primary: KEY,
  startTs: 1,
  ttlMs: 3000,
  forUpdateTs: 1,
  minCommitTs: 2,
  txnSize: 1,
  value: null,
};
const RECORD = {
  type: WRITE_PUT,
  startTs: 1,
  commitTs: 2,
  overlappedRollback: false,
  protectedRollback: false,
} as const;

/** An idle cluster with one region, which has been audited once without a violation. */
function idleCluster(bugs: readonly BugName[] = []) {
  const shape = { tidb: 1, tikv: 3, pd: 1, profile: 'v8.5.0', scaleDenominator: 1 } as const;
  const cluster = createCluster({ ...shape, seed: '1', bugs, drain });
  const { auditor } = cluster as unknown as { auditor: Auditor };
  cluster.world.scheduler.runUntil(30 * SECOND_US);
  auditor.audit();
  expect(auditor.log.hasViolation).toBe(false);
  const peers = regionsOf(auditor.cluster).current[0]?.map(({ peer }) => peer) ?? [];
  const leader = peers.find((peer) => peer?.isLeader) as Peer;
  const follower = peers.find((peer) => peer !== leader) as Peer;
  const rules = () => cluster.collector.violations.map(({ rule }) => rule);
  return { cluster, auditor, leader, follower, pd: pdLeaderOf(auditor.cluster) as PdLeader, rules };
}

type Damage = readonly [
  state: string,
  rule: AuditRuleId,
  damage: (idle: ReturnType<typeof idleCluster>) => unknown,
];

describe('an audit objects to a wrong state before it has harmed anyone', () => {
  test.each<Damage>([
    [
      'an applied index beyond the log',
      'state.raft.disk',
      ({ follower }) => Object.assign(follower.storage, { applied: 99 }),
    ],
    [
      'a term that differs between memory and disk',
      'state.raft.disk',
      ({ follower: { storage } }) =>
        Object.assign(storage, { hardState: { ...storage.hardState, term: 99 } }),
    ],
    [
      'a forgotten vote',
      'state.raft.monotonic',
      ({ leader: { storage } }) =>
        Object.assign(storage, { hardState: { ...storage.hardState, vote: 0 } }),
    ],
    [
      'a match index beyond the log of a follower',
      'state.raft.progress',
      ({ leader, follower }) =>
        Object.assign(leader.raft.progress(follower.id) ?? {}, { match: 99 }),
    ],
    [
      'a replica with another conf_ver',
      'state.regions.metadata',
      ({ follower: { storage } }) =>
        Object.assign(storage, {
          region: { ...storage.region, epoch: { version: 1, confVer: 2 } },
        }),
    ],
    [
      'a merged replica on a store without the target',
      'state.regions.merged',
      ({ follower }) =>
        Object.assign(follower, { mergedInto: { ...follower.region, id: 99, peers: [] } }),
    ],
    [
      'a write record on one replica',
      'state.regions.data',
      ({ follower }) => follower.store.engine.apply([new PutWrite(KEY, RECORD, [1])]),
    ],
    [
      'an in-memory lock on a follower',
      'state.regions.in-memory-locks',
      ({ follower }) => follower.locks.take([{ kind: 'put-lock', lock: LOCK }]),
    ],
    [
      "a drift in PD's size of a store",
      'state.pd.accounting',
      ({ pd }) => Object.assign(pd.coordinator.cluster.stores[0] ?? {}, { regionBytes: 7 }),
    ],
  ])('%s: %s', (_, rule, damage) => {
    const idle = idleCluster();
    damage(idle);
    idle.auditor.audit();
    expect(idle.rules()).toContain(rule);
  });
});

describe('a state that is wrong only between two audits is found at a step', () => {
  type Idle = ReturnType<typeof idleCluster>;
  const transfer = ({ leader, follower }: Idle) => leader.transferLeader(follower.id);

  test.each<Damage>([
    [
      'a vote on disk that is forgotten for one write',
      'state.raft.monotonic',
      (idle) => {
        const { storage } = idle.leader;
        const { hardState } = storage;
        storage.hardState = { ...hardState, vote: 0 };
        idle.auditor.cluster.invariants.raft.saved(storage);
        storage.hardState = hardState;
      },
    ],
    [
      'an in-memory lock on a follower, which the next entry removes',
      'state.regions.in-memory-locks',
      ({ leader, follower }) => {
        follower.locks.take([{ kind: 'put-lock', lock: LOCK }]);
        const modifies = [{ kind: 'delete-lock', key: KEY }] as const;
        leader.propose({ kind: 'write', epoch: leader.region.epoch, modifies }, IGNORE_OUTCOME);
      },
    ],
    [
      "a leader that PD has not counted, until the region's next heartbeat",
      'state.pd.accounting',
      (idle) => {
        const { leaders } = idle.pd.coordinator.cluster.store(idle.follower.store.node) ?? {};
        Object.assign(leaders ?? {}, { add() {} });
        transfer(idle);
      },
    ],
    [
      'a replica that has other peers at the same epoch',
      'state.regions.metadata',
      (idle) => {
        const { storage, region } = idle.follower;
        storage.region = { ...region, peers: region.peers.toReversed() };
        transfer(idle);
      },
    ],
  ])('%s: %s', (_, rule, damage) => {
    const idle = idleCluster();
    damage(idle);
    idle.cluster.world.scheduler.runUntil(33 * SECOND_US);
    expect(idle.rules()).toContain(rule);
  });
});

describe('an audit objects to a cluster that is stuck although no fault is active', () => {
  test.each<Damage>([
    [
      'a PD member that stays down',
      'liveness.pd.leader',
      ({ cluster, auditor }) => [...auditor.cluster.members.keys()].map((id) => cluster.kill(id)),
    ],
    [
      'a leader that ignores the acknowledgements of its entries',
      'liveness.regions.commit',
      ({ leader: { raft } }) => {
        const step = raft.step.bind(raft);
        raft.step = (message) => (message.kind === 'append-response' ? undefined : step(message));
        raft.propose(undefined as never, 0);
      },
    ],
  ])('%s: %s', (_, rule, damage) => {
    const idle = idleCluster();
    damage(idle);
    for (let minutes = 1; minutes <= 10 && !idle.auditor.log.hasViolation; minutes++) {
      idle.cluster.world.scheduler.runUntil(minutes * 60 * SECOND_US);
      idle.auditor.audit();
    }
    expect(idle.rules()).toEqual([rule]);
  });
});

function rulesAfterIdleHour(bugs: readonly BugName[]) {
  const { cluster, rules } = idleCluster(bugs);
  cluster.world.scheduler.runUntil(3600 * SECOND_US);
  // The violation of an invariant ends the run.
  if (bugs.length > 0) expect(() => cluster.finalAudit()).toThrow();
  else cluster.finalAudit();
  return rules();
}

describe('the final audit finds what no client of the run has met', () => {
  const stores = ({ auditor }: ReturnType<typeof idleCluster>) => [
    ...auditor.cluster.stores.values(),
  ];

  test.each<Damage>([
    [
      'a leader that accepts no proposal',
      'liveness.regions.write',
      ({ leader }) => Object.assign(leader.raft, { propose: () => undefined }),
    ],
    [
      'a latch that is never released',
      'liveness.regions.requests',
      (idle) => stores(idle)[0]?.latches.acquire({ latchKeys: [KEY], missing: 0, start() {} }),
    ],
    [
      'stores that ignore the steps of operators',
      'liveness.pd.effect',
      (idle) => stores(idle).map(({ raft }) => Object.assign(raft.pd, { onResponse() {} })),
    ],
    [
      'deadlocks that are not reported',
      'liveness.transactions.waiters',
      (idle) => stores(idle).map(({ locks }) => Object.assign(locks, { deadlocked() {} })),
    ],
    [
      'resolved timestamps that reach no follower',
      'liveness.regions.safe-ts',
      (idle) => stores(idle).map(({ resolvedTs }) => Object.assign(resolvedTs, { want() {} })),
    ],
  ])('%s: %s', (_, rule, damage) => {
    const idle = idleCluster();
    damage(idle);
    idle.cluster.finalAudit();
    expect(idle.rules()).toEqual([rule]);
  });

  test('a leader transfer has had its effect even if PD soon moves the leader back', () => {
    const idle = idleCluster();
    let undone = 0;
    for (const { raft } of stores(idle)) {
      const onResponse = raft.pd.onResponse.bind(raft.pd);
      raft.pd.onResponse = (response) => {
        onResponse(response);
        const leader = raft.peers.get(response.region);
        if (response.kind !== 'transfer-leader' || leader === undefined) return;
        raft.process.after(SECOND_US / 40, () => {
          undone++;
          for (const store of stores(idle))
            store.raft.peers.get(response.region)?.transferLeader(leader.id);
        });
      };
    }
    idle.cluster.finalAudit();
    expect(undone).toBeGreaterThan(0);
    expect(idle.rules()).toEqual([]);
  });

  test.each([
    ['txn.commitIgnoresMinCommitTs', 'txn.lock.min-commit-ts'],
    ['txn.overlappedRollbackLost', 'txn.lock.rollback'],
    ['txn.primarySwitched', 'txn.decision.status'],
    ['txn.resolvedCachePessimistic', 'txn.decision.rollback'],
    ['txn.staleForceLockCommitted', 'txn.decision.commit'],
    ['txn.ttlManagerStops', 'txn.decision.heartbeat'],
  ] as const)('%s after an idle hour: %s', (defect, rule) => {
    expect(rulesAfterIdleHour([defect])).toEqual([rule]);
  });

  test('it finds nothing after an idle hour without a defect', () => {
    expect(rulesAfterIdleHour([])).toEqual([]);
  });

  test('it examines every component of a valid run, and takes none of its time', async () => {
    const settings = { accounts: 4, concurrency: 1, nemeses: [], runTimeUs: SECOND_US };
    const { result, verdict, ops } = await runInMemory({ ...settings, quotaProbe: 'off' }, drain);
    expect(verdict.verdict).toBe('valid');
    for (const { name } of AUDIT_CHECKS) {
      expect(result.checks.find((check) => check.name === name)?.examined, name).toBeGreaterThan(0);
    }
    expect(result.simulatedUs - (ops.at(-1)?.completedAtUs ?? 0)).toBeLessThan(SECOND_US);
  });
});

test('a transient state is overdue only if it outlasts its bound while no fault is active', () => {
  const time = { nowUs: 0, calmSinceUs: 0 };
  const log = new AuditLog(
    new Collector(),
    () => time.nowUs,
    () => time.calmSinceUs,
  );
  const facts = { expected: 'an election' };
  const isOverdue = (identity: string, nowUs: number): boolean => {
    time.nowUs = nowUs;
    log.beginAudit();
    log.transient(identity, { rule: 'liveness.regions.leader', boundUs: 10, message: [], facts });
    return log.hasViolation;
  };
  expect([isOverdue('term 6', 0), isOverdue('term 7', 20), isOverdue('term 7', 30)]).not.toContain(
    true,
  );
  time.calmSinceUs = 25;
  expect([isOverdue('term 7', 35), isOverdue('term 7', 36)]).toEqual([false, true]);
});

test('replicas that differ in one record of a large region are found in turn', () => {
  const { cluster, auditor, follower, rules } = idleCluster();
  for (const { engine } of auditor.cluster.disks.values()) {
    for (let row = 0; row < 6000; row++) {
      const commitTs = row === 5900 && engine === follower.store.engine ? 3 : 2;
      engine.apply([new PutWrite(makeKey(AUDIT_SPACE, [0, row]), { ...RECORD, commitTs }, [0])]);
    }
  }
  for (let turn = 0; turn < 20; turn++) auditor.audit();
  expect(rules()).toEqual(['state.regions.data']);
  expect(cluster.collector.skipped['state.regions.data']).toBeGreaterThan(0);
});
