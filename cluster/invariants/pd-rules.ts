import { LEASE_US } from '../pd/etcd.ts';
import type { BasicCluster } from '../pd/inventory/basic-cluster.ts';
import { type Operator, OperatorKind } from '../pd/operators/operator.ts';
import type { PdWitness } from '../pd/witness.ts';
import { physicalMs } from '../shared/timestamp.ts';
import type { Fail } from './invariant-names.ts';
import { duration, older } from './invariant-words.ts';

/** Timestamps are taken from a clock that is read every 50 ms. */
const LEAP_MS = 100;

/** Promises of PD about its timestamps, its leadership, and the operators that it gives out. */
export class PdRules implements PdWitness {
  /** The newest timestamp that was issued. */
  newestTs = 0;
  /** The last member that issued timestamps, and the end of its window. */
  private issuer = -1;
  private savedMs = 0;
  private pdLeader = -1;
  private pdLeaseUntilUs = 0;
  /** By how much the clock of timestamps was behind the world's, from each on. */
  private readonly leaps: { readonly ts: number; readonly behindMs: number }[] = [];
  /** When a member last heard of another, by the numbers of both. */
  private readonly heardUs = new Map<number, Map<number, number>>();

  constructor(
    private readonly nameOf: (node: number) => string,
    private readonly nowUs: () => number,
    private readonly fail: Fail,
    private readonly onLeader: (node: number) => void,
  ) {}

  granted(ts: number, count: number, savedMs: number, node: number): void {
    const first = ts - count + 1;
    if (node !== this.pdLeader || this.nowUs() >= this.pdLeaseUntilUs) {
      this.fail('pd.lease', `${this.nameOf(node)} issued a timestamp after its lease was over`);
    }
    if (node !== this.issuer && physicalMs(first) <= this.savedMs) {
      const within = 'within the window of the leader before it';
      this.fail('tso.saved', `${this.nameOf(node)} issued a timestamp ${within}`);
    }
    this.issuer = node;
    this.savedMs = savedMs;
    if (first <= this.newestTs) {
      const age = older(first, this.newestTs);
      this.fail(
        'tso.increasing',
        `${this.nameOf(node)} issued a timestamp ${age} one already issued`,
      );
    }
    if (physicalMs(ts) > savedMs) {
      const beyond = duration((physicalMs(ts) - savedMs) * 1000);
      const issued = `${this.nameOf(node)} issued a timestamp ${beyond} beyond the window it had saved`;
      this.fail('tso.saved', `${issued}: the next leader may issue it again`);
    }
    this.newestTs = ts;
    const behindMs = this.nowUs() / 1000 - physicalMs(ts);
    if (Math.abs(behindMs - (this.leaps.at(-1)?.behindMs ?? Number.POSITIVE_INFINITY)) < LEAP_MS)
      return;
    this.leaps.push({ ts: first, behindMs });
  }

  heard(node: number, from: number): void {
    const heard = this.heardUs.get(node) ?? new Map<number, number>();
    this.heardUs.set(node, heard.set(from, this.nowUs()));
  }

  leased(node: number, untilUs: number, members: number): void {
    const lengthUs = untilUs - this.nowUs();
    if (lengthUs > LEASE_US) {
      this.fail('pd.lease', `${this.nameOf(node)} trusted in its lease for ${duration(lengthUs)}`);
    }
    const askedUs = untilUs - LEASE_US;
    let agree = 1;
    for (const atUs of this.heardUs.get(node)?.values() ?? []) if (atUs > askedUs) agree++;
    if (agree * 2 <= members) {
      const alone = `when ${agree} of ${members} members were known to agree`;
      this.fail('pd.lease', `${this.nameOf(node)} prolonged its lease ${alone}`);
    }
    if (node !== this.pdLeader && this.pdLeaseUntilUs > this.nowUs()) {
      const both = `${this.nameOf(this.pdLeader)} and ${this.nameOf(node)}`;
      this.fail('pd.one-leader', `${both} both held the lease of PD's leader`);
    }
    if (node !== this.pdLeader) this.onLeader(node);
    this.pdLeader = node;
    this.pdLeaseUntilUs = untilUs;
  }

  released(node: number): void {
    if (node === this.pdLeader) this.pdLeaseUntilUs = 0;
  }

  /** How long ago a timestamp was issued: the clock that it was taken from may have been set. */
  ageMs(ts: number): number {
    const leap = this.leaps.findLast((one) => one.ts <= ts);
    return this.nowUs() / 1000 - physicalMs(ts) - (leap?.behindMs ?? 0);
  }

  scheduled(operators: Iterable<Operator>, cluster: BasicCluster): void {
    for (const operator of operators) {
      const problem = problemOf(operator, cluster);
      if (problem === undefined) continue;
      const { description, region } = operator;
      this.fail('pd.operators', `${description} of region ${region} went on though ${problem}`);
    }
  }
}

function problemOf(operator: Operator, cluster: BasicCluster): string | undefined {
  const { twin, steps, epoch } = operator;
  if (twin !== undefined && twin.status !== 'started' && twin.status !== 'finished') {
    return 'the other half of the merge had ended';
  }
  const merges = steps.some((step) => step.merges);
  if (merges && !operator.is(OperatorKind.merge)) return 'it was not counted as a merge';
  const region = cluster.region(operator.region);
  if (region === undefined) return undefined;
  const foreign = region.region.epoch.confVer - epoch.confVer - operator.confVerChanged(region);
  return foreign > 0 ? 'somebody else had changed its members' : undefined;
}
