import { expect, test } from 'vitest';
import { Disk, SimWorld } from '../sim/index.ts';
import { EtcdMember, type EtcdMessage, EtcdStorage, LEASE_US } from './etcd.ts';

const NODE = 1;

test('an expired lease is not renewed while its revocation waits for the disk', () => {
  const world = new SimWorld('1', { minUs: 80, tailUs: 20 });
  const disk = new Disk(world, NODE, { minUs: 250, tailUs: 100 });
  const etcd = new EtcdMember(world.start(NODE, 'pd-0'), new EtcdStorage(), disk, [NODE]);
  const pass = (us: number): void => void world.scheduler.runUntil(world.nowUs + us);
  const renewals: boolean[] = [];
  pass(LEASE_US);
  etcd.transact({ kind: 'campaign', member: NODE }, () => {});
  pass(LEASE_US / 2);
  etcd.keepAlive((kept) => renewals.push(kept));
  disk.impose('stall', { kind: 'stall' });
  pass(2 * LEASE_US);
  expect(etcd.holdsKey()).toBe(true);
  etcd.keepAlive((kept) => renewals.push(kept));
  expect(renewals).toEqual([true, false]);
});

test('a member that leads again before its next tick restarts the lease', () => {
  const world = new SimWorld('1', { minUs: 80, tailUs: 20 });
  const nodes = [1, 2, 3];
  const [first, second] = nodes.map((node) => {
    const process = world.start(node, `pd-${node}`);
    const disk = new Disk(world, node, { minUs: 250, tailUs: 100 });
    const etcd = new EtcdMember(process, new EtcdStorage(), disk, nodes);
    process.handle({ onCall() {}, onMessage: (_, sent) => etcd.onMessage(sent as EtcdMessage) });
    return etcd;
  }) as [EtcdMember, EtcdMember, EtcdMember];
  const pass = (us: number): void => void world.scheduler.runUntil(world.nowUs + us);
  pass(LEASE_US);
  first.transact({ kind: 'campaign', member: 1 }, () => {});
  pass(LEASE_US / 2);
  first.transferLeader(2);
  pass(5000);
  expect(second.isLeader).toBe(true);
  second.transferLeader(1);
  pass(LEASE_US - 100_000);
  expect(first.holdsKey()).toBe(true);
  pass(LEASE_US / 2);
  expect(first.holdsKey()).toBe(false);
});
