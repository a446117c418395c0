/**
 * Shows PD's view to the judge in `checker/healing/`, first as the run has left it. With so few
 * regions, the faults leave an imbalance only by chance, and a scale-out removes its stores again.
 * So it then creates those situations itself.
 */

import { SECOND_US } from '../../../base/time-units.ts';
import type { CheckResult } from '../../../checker/checker.ts';
import { messageOf } from '../../../checker/errors/error-message.ts';
import { HealingJudge } from '../../../checker/healing/judge.ts';
import type { PdSnapshot } from '../../../cluster/inspect/pd-snapshot.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import { type PdApi, PdError } from '../connect/pd-api.ts';
import { PREDICTABLE_BALANCE, readSnapshot, type ViewedPd } from '../connect/pd-snapshot.ts';
import type { AuditedServers } from './data-audit.ts';

const POLL_US = SECOND_US / 2;
const TRANSFERS_US = 15 * SECOND_US;
const SCALING_US = 180 * SECOND_US;
const NOT_FOUND = 404;

export interface HealingServers extends Pick<AuditedServers, 'nodeAt' | 'nowUs' | 'sleep' | 'say'> {
  readonly pd: ViewedPd & Pick<PdApi, 'configure' | 'moveLeader'>;
  readonly hadFaults: boolean;
  /** A further scale-out, if the stores of an earlier one got no peer. */
  readonly scaleOut: ArmedFault | undefined;
  /** A store or PD member that has crashed. Nothing restarts it, and it is a finding already. */
  crashedNode(): string | undefined;
  /** Splits the tables again, if PD has merged their regions. */
  splitTables(): Promise<void>;
}

/** The cluster has not let the audit create the situation that it tests. */
class Untestable extends Error {}

export class HealingAudit {
  private readonly judge = new HealingJudge();
  /** The settings that PD has yet to get. */
  private settings: Readonly<Record<string, unknown>> | undefined = PREDICTABLE_BALANCE;
  private hasSeenView = false;
  private hasMovedLeader = false;

  constructor(private readonly cluster: HealingServers) {}

  async run(): Promise<CheckResult> {
    await this.judge.guard.runAsync(() =>
      this.testAll().catch((thrown: unknown) => this.stop(thrown)),
    );
    return this.judge.result();
  }

  private async testAll(): Promise<void> {
    const { cluster, judge } = this;
    await this.untilDecided();
    if (cluster.hadFaults && !judge.hasFailed) await this.testLeaders();
    if (cluster.scaleOut && !judge.hasFailed) await this.testNewStore(cluster.scaleOut);
  }

  /**
   * The audit may end early without a doubt for two reasons: a crash, which is a finding already,
   * and a PD that is too old to show its view. Any other end makes the check unknown.
   */
  private stop(thrown: unknown): void {
    const { cluster, judge } = this;
    const crashed = cluster.crashedNode();
    if (crashed !== undefined)
      judge.leaveUnchecked('the remaining rules', `${crashed} has crashed`);
    else if (this.lacksApi(thrown)) judge.leaveUnchecked('healing', messageOf(thrown));
    else if (thrown instanceof Untestable) judge.leaveUndecided(thrown.message);
    else throw thrown;
  }

  private lacksApi(thrown: unknown): boolean {
    return !this.hasSeenView && thrown instanceof PdError && thrown.status === NOT_FOUND;
  }

  private async untilDecided(): Promise<void> {
    const { cluster, judge } = this;
    for (let said: string | undefined; ; await cluster.sleep(POLL_US)) {
      const crashed = cluster.crashedNode();
      if (crashed !== undefined) throw new Untestable(`${crashed} has crashed`);
      const snapshot = await this.snapshot().catch((thrown: unknown) => {
        if (this.lacksApi(thrown)) throw thrown;
        return messageOf(thrown);
      });
      if (!judge.observe(snapshot, cluster.nowUs())) return;
      const awaited = typeof snapshot === 'string' ? snapshot : judge.awaited;
      if (awaited !== said) cluster.say(`final audit: waiting, because ${awaited}`);
      said = awaited;
    }
  }

  private async snapshot(): Promise<PdSnapshot> {
    const { pd, nodeAt } = this.cluster;
    if (this.settings) await pd.configure(this.settings);
    this.settings = undefined;
    const snapshot = await readSnapshot(pd, nodeAt);
    this.hasSeenView = true;
    return snapshot;
  }

  /** Gives the store with the most regions all their leaders, which PD must spread again. */
  private async testLeaders(): Promise<void> {
    const { cluster, judge } = this;
    await cluster.splitTables();
    const { stores, regions, balancers } = await this.snapshot();
    const peersOn = (id: number): number =>
      regions.filter(({ voters }) => voters.includes(id)).length;
    const leadersOn = (id: number): number => regions.filter(({ leader }) => leader === id).length;
    const [fullest] = stores
      .filter(({ isBusy }) => !isBusy)
      .sort((a, b) => peersOn(b.id) - peersOn(a.id) || leadersOn(b.id) - leadersOn(a.id));
    if (fullest === undefined || balancers.leaders.whyExempt) return;
    cluster.say(`final audit: moving leaders to ${fullest.name}, for PD to balance`);
    const limit = (await cluster.pd.schedule())['leader-schedule-limit'];
    await cluster.pd.configure({ 'leader-schedule-limit': 0 });
    // The judge needs no particular outcome, so a transfer may fail.
    let refusal: string | undefined;
    const isGathered = await this.within(TRANSFERS_US, () =>
      this.gatherLeaders(fullest.id).catch((thrown: unknown) => {
        refusal = messageOf(thrown);
        return false;
      }),
    );
    judge.repeat('leaders');
    // PD may balance within milliseconds, so the judge sees the imbalance before PD may act.
    judge.observe({ ...(await this.snapshot()), balancers }, cluster.nowUs());
    const isTested = isGathered || this.hasMovedLeader || judge.awaited !== undefined;
    this.settings = { 'leader-schedule-limit': limit };
    await this.untilDecided();
    if (!isTested && refusal !== undefined)
      throw new Untestable(
        `the balance of leaders could not be tested, because PD moved no leader: ${refusal}`,
      );
  }

  /** Resolves to whether the store leads all its regions. Otherwise asks for that. */
  private async gatherLeaders(store: number): Promise<boolean> {
    const { regions, operators } = await this.snapshot();
    const others = regions.filter(
      ({ voters, leader }) => voters.includes(store) && leader !== store,
    );
    for (const { id } of others) {
      if (operators.some(({ region }) => region === id)) continue;
      await this.cluster.pd.moveLeader(id, store);
      this.hasMovedLeader = true;
    }
    return others.length === 0;
  }

  private async testNewStore(scaleOut: ArmedFault): Promise<void> {
    this.cluster.say('final audit: adding a store, because PD gave an earlier one no peer');
    scaleOut.inject();
    if (!(await this.within(SCALING_US, () => scaleOut.isActive())))
      throw new Untestable(
        'the balance of peers could not be tested, because a new store did not start',
      );
    this.judge.repeat('peers');
    await this.untilDecided();
    await this.within(SCALING_US, () => {
      scaleOut.heal();
      return scaleOut.isOver();
    });
  }

  private async within(us: number, isDone: () => boolean | Promise<boolean>): Promise<boolean> {
    const { cluster } = this;
    for (const untilUs = cluster.nowUs() + us; !(await isDone()); await cluster.sleep(POLL_US))
      if (cluster.nowUs() > untilUs) return false;
    return true;
  }
}
