import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { throwingContext } from '../../../testing/txn/assertions.ts';
import type { RegionHeartbeat } from '../../pd/heartbeat.ts';
import type { BasicCluster } from '../../pd/inventory/basic-cluster.ts';
import { OperatorKind, RegionOperator } from '../../pd/operators/operator.ts';
import { mergeRegion } from '../../pd/operators/steps.ts';
import { scheduleConfig } from '../../pd/schedule-config.ts';
import { PdRules } from './pd-rules.ts';

/** PD's invariants, with the clock fixed at `nowUs`. */
function rulesAt(nowUs: number): PdRules {
  return new PdRules(
    (node) => `pd-${node}`,
    throwingContext(() => nowUs),
    () => {},
  );
}

function heartbeat(confVer: number): RegionHeartbeat {
  const region = { id: 1, startKey: '', endKey: '', peers: [], epoch: { version: 1, confVer } };
  const stats = { approximateSizeBytes: 1, approximateKeys: 1, downPeers: [], pendingPeers: [] };
  return { region, leader: 1, ...stats } as unknown as RegionHeartbeat;
}

/** One operator of a merge; `twin` is the other. */
function merge(kind: number, twin?: RegionOperator): RegionOperator {
  const region = heartbeat(1);
  const steps = [mergeRegion(region.region, region.region, true)];
  const operator = new RegionOperator(
    { description: 'merge', kind },
    region,
    steps,
    0,
    scheduleConfig(),
  );
  operator.start(0);
  operator.twin = twin;
  return operator;
}

function checked(operator: RegionOperator, confVer = 1): () => void {
  const cluster = { region: () => heartbeat(confVer) } as unknown as BasicCluster;
  return () => rulesAt(0).scheduled([operator], cluster, 1);
}

test('an operator ends with its merge twin, and when its region has changed', () => {
  const ended = merge(OperatorKind.merge);
  expect(checked(merge(OperatorKind.merge, ended))).not.toThrow();
  expect(checked(merge(OperatorKind.merge), 2)).toThrow(
    /another operation had changed the membership$/,
  );
  ended.status = 'cancelled';
  expect(checked(merge(OperatorKind.merge, ended))).toThrow(
    /the other operator of the merge had ended$/,
  );
  expect(checked(merge(OperatorKind.region))).toThrow(
    /it was not counted against the merge limit$/,
  );
});

test('a lease is renewed only with a quorum', () => {
  const rules = rulesAt(5 * SECOND_US);
  expect(() => rules.leased(1, 8 * SECOND_US, 3)).toThrow(
    /without a quorum: 1 of 3 members had confirmed its leadership$/,
  );
  rules.heard(2, 1);
  expect(() => rules.leased(2, 7 * SECOND_US, 3)).not.toThrow();
});

test('a renewal that is confirmed after its lease has expired makes no second leader', () => {
  const rules = rulesAt(100 * SECOND_US);
  rules.leased(0, 102 * SECOND_US, 1);
  expect(() => rules.leased(1, 60 * SECOND_US, 1)).not.toThrow();
  expect(() => rules.leased(1, 103 * SECOND_US, 1)).toThrow(/^pd.one-leader/);
});

test('a renewal must extend the lease', () => {
  const rules = rulesAt(100 * SECOND_US);
  rules.leased(0, 102 * SECOND_US, 1);
  expect(() => rules.leased(0, 102 * SECOND_US, 1)).toThrow('ends at least 1.0 s early');
});
