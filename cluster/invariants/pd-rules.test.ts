import { expect, test } from 'vitest';
import type { RegionHeartbeat } from '../pd/heartbeat.ts';
import type { BasicCluster } from '../pd/inventory/basic-cluster.ts';
import { Operator, OperatorKind } from '../pd/operators/operator.ts';
import { mergeRegion } from '../pd/operators/steps.ts';
import { scheduleConfig } from '../pd/schedule-config.ts';
import { PdRules } from './pd-rules.ts';

const SECOND_US = 1_000_000;

/** Rules of PD on a clock that stands at `nowUs`. */
function rulesAt(nowUs: number): PdRules {
  const fail = (invariant: string, message: string): never => {
    throw new Error(`${invariant}: ${message}`);
  };
  return new PdRules(
    (node) => `pd-${node}`,
    () => nowUs,
    fail,
    () => {},
  );
}

function heartbeat(confVer: number): RegionHeartbeat {
  const region = { id: 1, startKey: '', endKey: '', peers: [], epoch: { version: 1, confVer } };
  const stats = { approximateSizeBytes: 1, approximateKeys: 1, downPeers: [], pendingPeers: [] };
  return { region, leader: 1, ...stats } as unknown as RegionHeartbeat;
}

/** Half a merge of the region, at the other half of which stands `twin`. */
function merge(kind: number, twin?: Operator): Operator {
  const region = heartbeat(1);
  const steps = [mergeRegion(region.region, region.region, true)];
  const operator = new Operator({ description: 'merge', kind }, region, steps, 0, scheduleConfig());
  operator.start(0);
  operator.twin = twin;
  return operator;
}

function judged(operator: Operator, confVer = 1): () => void {
  const cluster = { region: () => heartbeat(confVer) } as unknown as BasicCluster;
  return () => rulesAt(0).scheduled([operator], cluster);
}

test('an operator ends with the other half of its merge, and when its region has changed', () => {
  const ended = merge(OperatorKind.merge);
  expect(judged(merge(OperatorKind.merge, ended))).not.toThrow();
  expect(judged(merge(OperatorKind.merge), 2)).toThrow(/somebody else had changed its members$/);
  ended.status = 'cancelled';
  expect(judged(merge(OperatorKind.merge, ended))).toThrow(
    /the other half of the merge had ended$/,
  );
  expect(judged(merge(OperatorKind.region))).toThrow(/it was not counted as a merge$/);
});

test('a lease is prolonged only by a majority', () => {
  const rules = rulesAt(5 * SECOND_US);
  expect(() => rules.leased(1, 8 * SECOND_US, 3)).toThrow(
    /when 1 of 3 members were known to agree$/,
  );
  rules.heard(1, 2);
  expect(() => rules.leased(1, 7 * SECOND_US, 3)).not.toThrow();
});
