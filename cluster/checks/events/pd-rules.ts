import { guardMethods } from '../../../rules/guard.ts';
import { say } from '../../../rules/message.ts';
import type { RegionHeartbeat } from '../../pd/heartbeat.ts';
import type { BasicCluster } from '../../pd/inventory/basic-cluster.ts';
import type { PdObserver } from '../../pd/observer.ts';
import { OperatorKind, type RegionOperator } from '../../pd/operators/operator.ts';
import { physicalMs } from '../../shared/timestamp.ts';
import type { Assertions } from '../assertions.ts';
import { duration, older } from '../message-parts.ts';
import { PdResponses } from '../responses/pd-responses.ts';
import type { ResponseContext } from '../responses/response-context.ts';
import { HeartbeatRules } from './heartbeat-rules.ts';
import type { ChangeListener } from './state-change.ts';

/**
 * PD's `lease`. The value is copied here, not imported, so that a longer lease in the simulated PD
 * fails the check.
 */
const LEASE_US = 3_000_000;

/** Smaller differences are not clock jumps, because the oracle reads its clock only every 50 ms. */
const JUMP_MS = 100;

/** Invariants of PD's timestamps, leadership and operators. */
export class PdRules implements PdObserver {
  static {
    guardMethods(PdRules, ({ rules }, error) => rules.abort(error));
  }

  readonly responses: PdResponses;
  /** The newest timestamp that was issued, and when. */
  newestTs = 0;
  issuedUs = 0;
  /** How often a member has taken or renewed the leader lease. */
  leases = 0;
  /** The last member that issued timestamps, and the end of its window. */
  private issuer = -1;
  private savedMs = 0;
  private pdLeader = -1;
  private pdLeaseUntilUs = 0;
  /** How far the oracle was behind true time, from each of these timestamps on. */
  private readonly jumps: { readonly ts: number; readonly behindMs: number }[] = [];
  /** When a member last received a message from another, by the ids of both. */
  private readonly heardUs = new Map<number, Map<number, number>>();
  /** When each member last got a lease. */
  private readonly leasedUs = new Map<number, number>();
  private readonly heartbeats: HeartbeatRules;
  /** The inventory by which each member last scheduled, and those of leaderships that ended. */
  private readonly inventories = new Map<number, BasicCluster>();
  private readonly deposed = new WeakSet<BasicCluster>();
  private hasDeposed = false;
  private isChanging = false;
  private readonly nowUs: () => number;
  private readonly rules: Assertions;

  constructor(
    private readonly nameOf: (node: number) => string,
    context: ResponseContext,
    private readonly onLeader: (node: number) => void,
    private readonly onChange: ChangeListener = () => {},
  ) {
    this.nowUs = context.nowUs;
    this.rules = context.rules;
    this.heartbeats = new HeartbeatRules(context.rules);
    this.responses = new PdResponses(context, (node) => this.holdsLease(node));
  }

  holdsLease(node: number): boolean {
    return node === this.pdLeader && this.nowUs() < this.pdLeaseUntilUs;
  }

  granted(ts: number, count: number, savedMs: number, node: number): void {
    const first = ts - count + 1;
    this.rules.examined['pd.lease']++;
    this.rules.examined['tso.saved']++;
    this.rules.examined['tso.increasing']++;
    if (!this.holdsLease(node)) this.withoutLease(node);
    if (node !== this.issuer && physicalMs(first) <= this.savedMs) {
      const issued = say`${{ node: this.nameOf(node) }} issued a timestamp`;
      this.rules.fail('tso.saved', say`${issued} from the window of the previous leader`, {
        expected: `a physical time above ${this.savedMs} ms, the end of that window`,
        observed: `physical time ${physicalMs(first)} ms`,
        nodes: [node, this.issuer].filter((id) => id >= 0).map(this.nameOf),
      });
    }
    this.issuer = node;
    this.savedMs = savedMs;
    if (first <= this.newestTs) {
      const issued = say`${{ node: this.nameOf(node) }} issued a timestamp ${older(first, this.newestTs)}`;
      this.rules.fail('tso.increasing', say`${issued} one already issued`, {
        expected: `a timestamp above ${this.newestTs}`,
        observed: `timestamp ${first}`,
      });
    }
    if (physicalMs(ts) > savedMs) {
      const beyond = duration((physicalMs(ts) - savedMs) * 1000);
      const issued = say`${{ node: this.nameOf(node) }} issued a timestamp ${beyond} beyond the window it had persisted`;
      this.rules.fail('tso.saved', say`${issued}: the next leader may issue it again`, {
        expected: `a physical time of at most ${savedMs} ms, the end of the persisted window`,
        observed: `physical time ${physicalMs(ts)} ms`,
      });
    }
    // After a tolerated violation, the timestamp can be older than one that was issued before.
    if (ts <= this.newestTs) return;
    this.newestTs = ts;
    this.issuedUs = this.nowUs();
    const behindMs = this.nowUs() / 1000 - physicalMs(ts);
    if (Math.abs(behindMs - (this.jumps.at(-1)?.behindMs ?? Number.POSITIVE_INFINITY)) < JUMP_MS)
      return;
    this.jumps.push({ ts: first, behindMs });
  }

  heard(node: number, from: number): void {
    const heard = this.heardUs.get(node) ?? new Map<number, number>();
    this.heardUs.set(node, heard.set(from, this.nowUs()));
  }

  leased(node: number, untilUs: number, members: number): void {
    this.checkExtended(node, untilUs);
    const lengthUs = untilUs - this.nowUs();
    // A member that was paused gets the confirmation of a renewal after that lease has expired.
    if (lengthUs <= 0) return;
    this.rules.examined['pd.lease']++;
    if (node !== this.pdLeader && this.pdLeader >= 0) this.rules.examined['pd.one-leader']++;
    if (lengthUs > LEASE_US) {
      const lease = `a lease of ${duration(lengthUs)} (expected at most ${duration(LEASE_US)})`;
      this.rules.fail('pd.lease', say`${{ node: this.nameOf(node) }} assumed ${lease}`, {
        expected: `a lease of at most ${duration(LEASE_US)}`,
        observed: `a lease of ${duration(lengthUs)}`,
      });
    }
    const requestedUs = untilUs - LEASE_US;
    let agree = 1;
    for (const atUs of this.heardUs.get(node)?.values() ?? []) if (atUs > requestedUs) agree++;
    if (agree * 2 <= members) {
      const alone = `without a quorum: ${agree} of ${members} members had confirmed its leadership`;
      this.rules.fail('pd.lease', say`${{ node: this.nameOf(node) }} renewed its lease ${alone}`, {
        expected: `confirmation by at least ${Math.floor(members / 2) + 1} of ${members} members`,
        observed: `confirmation by ${agree} of ${members}`,
      });
    }
    if (node !== this.pdLeader && this.pdLeaseUntilUs > this.nowUs()) {
      const both = say`${{ node: this.nameOf(this.pdLeader) }} and ${{ node: this.nameOf(node) }}`;
      this.rules.fail('pd.one-leader', say`${both} held the PD leader lease at the same time`, {
        kind: 'symptom',
        expected: 'one lease at a time',
        observed: `the earlier lease had ${duration(this.pdLeaseUntilUs - this.nowUs())} left`,
        nodes: [node, this.pdLeader].map(this.nameOf),
      });
    }
    if (node !== this.pdLeader) this.onLeader(node);
    this.pdLeader = node;
    this.pdLeaseUntilUs = untilUs;
    this.leases++;
  }

  /** A lease counts from its request, which a member makes after it has got the previous one. */
  private checkExtended(node: number, untilUs: number): void {
    const previousUs = this.leasedUs.get(node);
    this.leasedUs.set(node, this.nowUs());
    if (previousUs === undefined || untilUs >= previousUs + LEASE_US) return;
    const observed = `a lease that ends at least ${duration(previousUs + LEASE_US - untilUs)} early`;
    this.rules.fail('pd.lease', say`${{ node: this.nameOf(node) }} assumed ${observed}`, {
      expected: `a lease of ${duration(LEASE_US)} from its request`,
      observed,
    });
  }

  released(node: number): void {
    if (node === this.pdLeader) this.pdLeaseUntilUs = 0;
    const inventory = this.inventories.get(node);
    if (inventory === undefined) return;
    this.deposed.add(inventory);
    this.hasDeposed = true;
  }

  /** How long ago a timestamp was issued in true time; the oracle's clock may have been skewed. */
  ageMs(ts: number): number {
    const jump = this.jumps.findLast((one) => one.ts <= ts);
    return this.nowUs() / 1000 - physicalMs(ts) - (jump?.behindMs ?? 0);
  }

  reported(heartbeats: readonly RegionHeartbeat[], cluster: BasicCluster): void {
    this.heartbeats.received(heartbeats, cluster);
    this.isChanging = heartbeats.some(({ region, leader }) => {
      const known = cluster.region(region.id);
      return known?.region !== region || known.leader !== leader;
    });
  }

  scheduled(operators: Iterable<RegionOperator>, cluster: BasicCluster, node: number): void {
    this.heartbeats.handled(cluster);
    if (this.isChanging) this.onChange({ kind: 'inventory' });
    this.isChanging = false;
    this.inventories.set(node, cluster);
    if (this.hasDeposed) this.rules.examined['pd.deposed']++;
    if (this.deposed.has(cluster)) {
      this.rules.fail(
        'pd.deposed',
        say`${{ node: this.nameOf(node) }} kept scheduling after it had resigned`,
        {
          expected: 'schedulers and operators stop with the leadership that started them',
          observed: 'the coordinator of an earlier leadership was still running',
          nodes: [this.nameOf(node)],
        },
      );
    }
    for (const operator of operators) {
      this.rules.examined['pd.operators']++;
      const problem = problemOf(operator, cluster);
      if (problem === undefined) continue;
      const { description, region } = operator;
      const message = say`${description} of region ${region} kept running although ${problem}`;
      this.rules.fail('pd.operators', message, {
        expected: `${description} is cancelled or refused`,
        observed: `it kept running although ${problem}`,
        region,
      });
    }
  }

  private withoutLease(node: number): void {
    const [issuer, leader] = [this.nameOf(node), this.nameOf(this.pdLeader)];
    const isReplaced = node !== this.pdLeader && this.pdLeader >= 0;
    this.rules.fail(
      'pd.lease',
      say`${{ node: issuer }} issued a timestamp after its leader lease had expired`,
      {
        expected: 'the request is rejected with "not leader"',
        observed: `a timestamp was issued ${isReplaced ? `after ${leader} had taken over` : 'without a lease'}`,
        nodes: isReplaced ? [issuer, leader] : [issuer],
      },
    );
  }
}

function problemOf(operator: RegionOperator, cluster: BasicCluster): string | undefined {
  const { twin, steps, epoch } = operator;
  if (twin !== undefined && twin.status !== 'started' && twin.status !== 'finished') {
    return 'the other operator of the merge had ended';
  }
  const merges = steps.some((step) => step.merges);
  if (merges && !operator.is(OperatorKind.merge))
    return 'it was not counted against the merge limit';
  const region = cluster.region(operator.region);
  if (region === undefined) return undefined;
  const foreign = region.region.epoch.confVer - epoch.confVer - operator.confVerChanged(region);
  return foreign > 0 ? 'another operation had changed the membership' : undefined;
}
