import { cutsRunShort } from '../../../rules/catalogue/index.ts';
import { Collector } from '../../../rules/collector.ts';
import { guardMethods } from '../../../rules/guard.ts';
import { say } from '../../../rules/message.ts';
import { type ObservedViolation, violationOf } from '../../../rules/violation.ts';
import { nameOfKey } from '../../inspect/name-of-key.ts';
import { RegionCounters } from '../../inspect/region-counters.ts';
import type { Modify } from '../../mvcc/engine.ts';
import type { Lock } from '../../mvcc/records.ts';
import { isStackOverflow } from '../../shared/errors.ts';
import type { Key } from '../../shared/key.ts';
import { Latest } from '../../shared/latest.ts';
import { LogWindow } from '../../shared/log-window.ts';
import type { ClientObserver, MemoryLeak } from '../../tidb/index.ts';
import type { RaftCommand } from '../../tikv/command.ts';
import type { Decision, Engine, PeerState, StoreObserver } from '../../tikv/index.ts';
import type { RegionInfo, RegionRange } from '../../tikv/request.ts';
import { type Assertions, endsRun, InvariantError, InvariantsFailed } from '../assertions.ts';
import { OwnCauses } from '../causes/own-causes.ts';
import { type Facts, violationFrom } from '../facts.ts';
import { borderChange, duration, held, holderOf, kindOfHolder } from '../message-parts.ts';
import { contains, isOlder } from '../region-predicates.ts';
import { ClientResponses } from '../responses/client-responses.ts';
import type { ResponseContext } from '../responses/response-context.ts';
import { Sampler } from '../responses/sampler.ts';
import { classOfCommand, StoreResponses } from '../responses/store-responses.ts';
import type { LoggedRequest, TransactionLog } from '../responses/transaction-log.ts';
import { CollectionRules } from './collection-rules.ts';
import { CommandRules } from './command-rules.ts';
import { LogRules } from './log-rules.ts';
import { checkCalculatedTs } from './max-ts-rules.ts';
import { PdRules } from './pd-rules.ts';
import { checkPostconditions } from './postconditions.ts';
import { RaftRules } from './raft-rules.ts';
import { ReadRules, RegionReads } from './read-rules.ts';
import {
  checkDisjoint,
  checkEpochs,
  checkMerge,
  checkPeers,
  checkRead,
  checkWrite,
  type RegionChange,
  sameRange,
} from './region-rules.ts';
import { RowRules } from './row-rules.ts';
import { SafePointRules } from './safe-point-rules.ts';
import type { ChangeListener } from './state-change.ts';
import { TransactionRules } from './transaction-rules.ts';
import { needsWriteLocks } from './write-locks.ts';

/** Characters of a statement that a headline quotes. */
const SQL_SHOWN = 120;
const LOCKS_NAMED = 3;
/** Terms of a region that are remembered. */
const TERMS_KEPT = 16;
/** Acknowledged commits remembered, to check the reads that hit their remaining locks. */
const COMMITS_KEPT = 4096;

/** The remembered state of one region. */
class RegionState {
  readonly leaders = new Map<number, number>();
  readonly log = new LogWindow();
  appliedTerm = 0;
  /** The region as it was last checked for overlaps. */
  compared: RegionInfo | undefined = undefined;
  readonly reads = new RegionReads();
  /** PD's newest timestamp when the current leader was elected. */
  electedTs = 0;
  /** The store that was elected in the highest term. */
  leader = 0;
  constructor(public region: RegionInfo) {}

  /** Whether a store has led the region, but another has been elected since. */
  isDeposed(store: number): boolean {
    if (store === this.leader) return false;
    return [...this.leaders.values()].includes(store);
  }
}

/** Observes the stores and PD. Every method may throw an {@link InvariantError}. */
export class Invariants extends RegionCounters implements StoreObserver {
  static {
    guardMethods(Invariants, ({ rules }, error) => rules.abort(error));
  }

  /** Called within the step that ends the run. */
  onViolation: (() => void) | undefined = undefined;
  onChange: ChangeListener = () => {};
  /** Selects the violations that are only collected. */
  tolerates: (violation: ObservedViolation) => boolean = () => false;
  /** Shared with the other checks of the cluster. */
  readonly collector = new Collector();
  /** The event budget reports an overflow of the call stack as a livelock. */
  private readonly guard = this.collector.guard(
    ['cluster.invariants'],
    (error) => endsRun(error) || isStackOverflow(error),
  );
  readonly raft: RaftRules;
  readonly pd: PdRules;
  readonly responses: StoreResponses;
  readonly sampler: Sampler;
  readonly transactions: TransactionRules;
  readonly garbage: SafePointRules;
  /** Since when no fault has been active, apart from mild ones. */
  calmSinceUs = 0;
  readonly ownCauses = new OwnCauses(() => this.nowUs(), this.leaders);
  private readonly rows: RowRules;
  private readonly reads: ReadRules;
  private readonly commands: CommandRules;
  private readonly entries: LogRules;
  private readonly collections: CollectionRules;
  readonly rules: Assertions = this.assertions(() => ({}));
  private readonly inRegion: Assertions = this.assertions(() => ({ region: this.activeRegion }));
  private readonly context: ResponseContext;
  private violated: InvariantError | InvariantsFailed | undefined = undefined;
  /**
   * The last entry of each region that any peer has applied. Merged regions are kept too, because
   * their last peers may still have to apply old entries.
   */
  private readonly appliedIndex = new Map<number, number>();
  private readonly regions = new Map<number, RegionState>();
  /** The regions that the entry being applied has changed. */
  private readonly changedRegions: number[] = [];
  /** The region of the event that is being checked. */
  private activeRegion = 0;
  prewriteBlockedUntilUs = 0;

  /** @param activeNode the node on which the current event happens; by default the violator */
  constructor(
    nowUs: () => number,
    readonly nameOf: (node: number) => string,
    private readonly activeNode: () => number = () => 0,
  ) {
    super(nowUs);
    const { rules, inRegion } = this;
    const onChange: ChangeListener = (change) => this.onChange(change);
    const appliedTermOf = (region: RegionInfo): number => this.stateOf(region).appliedTerm;
    this.raft = new RaftRules(nameOf, nowUs, rules, appliedTermOf, onChange);
    const leads = (node: number): void => this.onTrigger('pd-leader', node);
    this.sampler = new Sampler(nowUs);
    this.context = {
      rules,
      sampler: this.sampler,
      acknowledgedUs: new Latest(COMMITS_KEPT),
      nowUs,
      newestTs: () => this.pd.newestTs,
      activeNode,
      activeName: () => say`${{ node: nameOf(activeNode()) }}`,
    };
    this.pd = new PdRules(nameOf, this.context, leads, onChange);
    this.responses = new StoreResponses(this.context);
    this.transactions = new TransactionRules(inRegion);
    this.garbage = new SafePointRules(this, inRegion, (lock) => this.rows.stillHas(lock));
    this.rows = new RowRules(inRegion);
    this.reads = new ReadRules(inRegion);
    this.commands = new CommandRules(this, inRegion);
    this.entries = new LogRules(inRegion);
    this.collections = new CollectionRules(inRegion, nowUs);
  }

  /** @param place the facts that a violation has unless it states others */
  private assertions(place: () => Pick<Facts, 'region'>): Assertions {
    const { collector } = this;
    const fail: Assertions['fail'] = (rule, message, facts) => {
      if (this.violated instanceof InvariantsFailed) throw this.violated;
      const nodes = [this.nameOf(this.activeNode())];
      const stated = violationFrom(message, { nodes, ...place(), ...facts });
      const atUs = this.nowUs();
      collector.report(rule, atUs, () => stated);
      const violation = violationOf(rule, atUs, stated);
      if (!cutsRunShort(rule) && this.tolerates(violation)) return;
      const error = new InvariantError(violation);
      if (this.violated === undefined) this.onViolation?.();
      this.violated ??= error;
      throw error;
    };
    const abort: Assertions['abort'] = (error) => {
      this.guard.caught(error);
      this.violated ??= new InvariantsFailed(this.guard.failure);
      throw this.violated;
    };
    return { examined: collector.examined, skipped: collector.skipped, fail, abort };
  }

  override elected(region: RegionInfo, term: number, store: number): void {
    super.elected(region, term, store);
    const state = this.stateOf(region);
    const { leaders } = state;
    if (term >= Math.max(...leaders.keys())) {
      state.electedTs = this.newestTs;
      state.leader = store;
    }
    this.rules.examined['raft.one-leader']++;
    const other = leaders.get(term);
    if (other !== undefined && other !== store) {
      const both = say`${{ node: this.nameOf(other) }} and ${{ node: this.nameOf(store) }}`;
      const message = say`${both} both became leader of region ${region.id} in term ${term}`;
      this.inRegion.fail('raft.one-leader', message, {
        kind: 'symptom',
        expected: `one leader in term ${term}`,
        observed: both,
        nodes: [store, other].map(this.nameOf),
      });
    }
    leaders.set(term, store);
    if (leaders.size > TERMS_KEPT) leaders.delete(Math.min(...leaders.keys()));
  }

  applied(
    region: RegionInfo,
    index: number,
    term: number,
    store: number,
    command: RaftCommand | undefined,
    leads: boolean,
  ): void {
    const state = this.stateOf(region);
    const known = state.log.termAt(index);
    if (known !== undefined) this.rules.examined['raft.same-log']++;
    if (known !== undefined && known !== term) {
      const entries = `an entry of term ${term}, but another peer applied one of term ${known}`;
      const where = `at index ${index} of region ${region.id}`;
      this.inRegion.fail(
        'raft.same-log',
        say`${where} ${{ node: this.nameOf(store) }} applied ${entries}`,
        {
          kind: 'symptom',
          expected: `entry ${index} of term ${known}`,
          observed: `entry ${index} of term ${term}`,
        },
      );
    }
    if (known === undefined) state.log.applied(index, term);
    if (term > state.appliedTerm) state.appliedTerm = term;
    if (command !== undefined) this.checkBorders(region, store, command, known === undefined);
    if (index > (this.appliedIndex.get(region.id) ?? 0)) {
      this.appliedIndex.set(region.id, index);
      this.entries.applied(region, index, command);
      if (command?.kind === 'batch-split' || command?.kind === 'prepare-merge') {
        state.reads.gaveAwayKeys(index, this.nowUs());
      }
      if (command?.kind === 'gc') this.collections.collected(region, command.safePoint);
      if (command?.kind === 'write') {
        this.responses.applied(region.id, command.modifies);
        this.rows.applied(command.modifies, this.garbage.safePoint);
        this.commands.applied(command.modifies);
        this.transactions.applied(command.modifies, this.garbage.safePoint);
        // On the first peer to apply it: a follower may serve it before a slow leader has.
        this.reads.committed(state.reads, command.modifies);
        state.reads.changed(index, command.modifies);
      } else if (command?.kind === 'gc') this.garbage.collected(region, command.safePoint);
    }
    if (leads) state.log.led(index, this.nowUs());
    if (command?.kind === 'write')
      this.onChange({ kind: 'write', region: region.id, store, modifies: command.modifies });
    else if (command?.kind === 'prepare-merge' || command?.kind === 'rollback-merge')
      this.onChange({ kind: 'region', region: region.id });
    else
      for (const id of this.changedRegions.splice(0)) this.onChange({ kind: 'region', region: id });
  }

  collecting({ region, applied }: PeerState, engine: Engine): void {
    const isFirst = applied === this.appliedIndex.get(region.id);
    if (isFirst) this.collections.collecting(engine, region, this.sampler.isUnlimited);
  }

  read(region: RegionInfo, store: number, applied: number, requestedUs: number): void {
    const state = this.stateOf(region);
    this.responses.leadershipConfirmed(region.id, store);
    this.rules.examined['raft.fresh-read']++;
    const { handOver } = state.reads;
    // Another region may serve the keys as soon as any peer has applied such an entry.
    const hasLostKeys = handOver.index > applied && handOver.atUs < requestedUs;
    const next = hasLostKeys ? handOver.index : applied + 1;
    const appliedUs = hasLostKeys ? handOver.atUs : state.log.ledAt(next);
    if (appliedUs === undefined || appliedUs >= requestedUs) return;
    const read = say`${{ node: this.nameOf(store) }} served a read of region ${region.id}`;
    const earlier = `${duration(requestedUs - appliedUs)} before the read began`;
    const message = say`${read} without entry ${next}, which was applied ${earlier}`;
    this.inRegion.fail('raft.fresh-read', message, {
      kind: 'symptom',
      expected: `an applied index of at least ${next}`,
      observed: `applied index ${applied}`,
    });
  }

  scanned({ region, applied }: PeerState, start: string, end: string, readTs: number): void {
    this.reads.scanned(this.stateOf(region).reads, applied, start, end, readTs);
    checkRead(region, start, end, this.inRegion);
  }

  readRow({ region, applied }: PeerState, key: Key, readTs: number): void {
    this.reads.readRow(this.stateOf(region).reads, applied, key, readTs);
    if (contains(region, key.encoded)) this.rules.examined['region.key-range']++;
    else checkRead(region, key.encoded, `${key.encoded}\0`, this.inRegion);
  }

  resolved({ region, applied }: PeerState, resolvedTs: number): void {
    this.stateOf(region).reads.resolved(applied, resolvedTs);
    // Locks from entries that only other peers have applied do not concern this one.
    if (applied < (this.appliedIndex.get(region.id) ?? 0))
      this.rules.skipped['txn.lock.resolved-ts']++;
    else this.rows.resolved(region, resolvedTs, this.newestTs);
  }

  safeTsAdvanced({ region, applied }: PeerState, ts: number): void {
    const { reads } = this.stateOf(region);
    if (!reads.remembers(ts)) {
      this.rules.skipped['txn.snapshot.safe-ts']++;
      return;
    }
    this.rules.examined['txn.snapshot.safe-ts']++;
    if (reads.isResolved(applied, ts)) return;
    const replica = say`${{ node: this.nameOf(this.activeNode()) }} advanced the safe_ts of region ${region.id}`;
    const early = `it had applied only entry ${applied}, less than the leader had for that timestamp`;
    this.inRegion.fail('txn.snapshot.safe-ts', say`${replica} to ${ts}, but ${early}`, {
      expected: 'safe_ts waits for the applied index that the leader sent with it',
      observed: `safe_ts ${ts} at applied index ${applied}`,
    });
  }

  leaves({ id }: RegionInfo, unproposed: readonly Modify[]): void {
    this.rules.examined['txn.lock.in-memory']++;
    const locks = unproposed.length;
    if (locks === 0) return;
    const keys = unproposed.flatMap((one) =>
      one.kind === 'put-lock' ? nameOfKey(one.lock.key) : [],
    );
    const named = keys.slice(0, LOCKS_NAMED).join(', ') + (locks > LOCKS_NAMED ? ', …' : '');
    const lost = say`region ${id} lost ${{ count: locks, unit: 'in-memory pessimistic lock' }}`;
    this.rules.fail('txn.lock.in-memory', say`${lost} in a leader transfer or a merge`, {
      expected: 'all in-memory locks are proposed first',
      observed: `only the old leader had locked ${named}`,
      region: id,
    });
  }

  locksScanned(range: RegionRange, maxVersion: number, stored: readonly Lock[]): void {
    this.garbage.scanned(range, maxVersion, stored);
  }

  heartbeatArrived(startTs: number): void {
    this.commands.ttls.heartbeat(startTs);
  }

  /** The newest timestamp that PD has issued. */
  get newestTs(): number {
    return this.pd.newestTs;
  }

  /** For how long no fault has been active, ms. */
  get calmMs(): number {
    return (this.nowUs() - this.calmSinceUs) / 1000;
  }

  /** How long ago a timestamp was issued, ms. */
  ageMs(ts: number): number {
    return this.pd.ageMs(ts);
  }

  override decided(region: RegionInfo, decision: Decision): void {
    super.decided(region, decision);
    this.responses.decided(region.id, decision);
    this.ownCauses.decided(decision);
    if (this.garbage.isForgotten(decision.body)) {
      this.rules.skipped['txn.decision']++;
      return;
    }
    const { memoryLocks } = decision.executed;
    const state = this.stateOf(region);
    const { reads, electedTs } = state;
    const { kind } = decision.body;
    // A confirmation that was delayed lets a deposed leader grant locks, which can never persist.
    const isVoid =
      (kind === 'prewrite' || kind === 'pessimistic-lock') && state.isDeposed(this.activeNode());
    if (memoryLocks.length > 0 && !isVoid) {
      const { maxTs } = decision;
      const bounds = { maxTs, electedTs, newestTs: this.newestTs, readTs: reads.readTs };
      for (const lock of memoryLocks) checkCalculatedTs(lock, bounds, this.inRegion);
    }
    if (isVoid) this.rules.skipped['txn.decision']++;
    else this.commands.decided(decision);
    checkWrite(region, decision, this.inRegion);
    if (this.sampler.takes(classOfCommand(decision))) {
      checkPostconditions(decision, this.inRegion);
      return;
    }
    this.rules.skipped['txn.decision.postcondition']++;
    if (needsWriteLocks(decision)) this.rules.skipped['txn.client.write-locks']++;
  }

  override storeDied(store: number): void {
    super.storeDied(store);
    this.responses.lockWaits.storeDied(store);
  }

  /** An observer for the transaction client of a TiDB process. */
  clientObserver(causeOf: ClientObserver['causeOf'] = () => undefined): ClientObserver {
    return new ClientResponses(this.context, {
      causeOf,
      refused: (log, request) => this.refused(log, request),
      heartbeatSent: () => this.onChange({ kind: 'lock-heartbeat' }),
      heartbeatBegan: (startTs) => this.commands.ttls.heartbeatBegan(startTs),
      prewriteBlocked: (untilUs) => {
        this.prewriteBlockedUntilUs = Math.max(this.prewriteBlockedUntilUs, untilUs);
      },
    });
  }

  private refused(log: TransactionLog, request: LoggedRequest): void {
    this.ownCauses.refused(log, request);
  }

  /** A node may take a violation for one of its own errors, and continue. This ends the run. */
  throwIfViolated(): void {
    if (this.violated !== undefined) throw this.violated;
  }

  /** Whether no peer of the region has applied more, not even one that has been removed since. */
  isUpToDate({ region, applied }: PeerState): boolean {
    return applied >= (this.appliedIndex.get(region.id) ?? 0);
  }

  commitTsOf(startTs: number): number | undefined {
    return this.transactions.commitTsOf(startTs);
  }

  override split(before: RegionInfo, after: readonly RegionInfo[], leads: boolean): void {
    super.split(before, after, leads);
    const { reads, region: known } = this.stateOf(before);
    for (const region of after) {
      this.changed(region, 'a split');
      const state = this.stateOf(region);
      // A lagging peer reports the split late, when the parent has been read without these keys.
      if (known.epoch.version <= before.epoch.version) state.reads.readUpTo(reads.readTs);
    }
  }

  override merged(target: RegionInfo, source: RegionInfo, leads: boolean, missing: number): void {
    super.merged(target, source, leads, missing);
    checkMerge(target, source, missing, this.rules);
    const state = this.stateOf(target);
    const gone = this.regions.get(source.id);
    // Each peer of the target reports the same merge.
    if (gone !== undefined && isOlder(state.region.epoch, target.epoch)) {
      state.reads.readUpTo(gone.reads.readTs);
      // Another store may have led the source, so the leader must sync its max_ts again.
      if (leads) state.electedTs = this.newestTs;
    }
    this.regions.delete(source.id);
    this.changed(target, 'a merge');
  }

  override membersChanged(before: RegionInfo, after: RegionInfo, leads: boolean): void {
    super.membersChanged(before, after, leads);
    if (leads) this.leaders.peersChanged(before, after, this.nowUs());
    this.changed(after, 'a membership change');
    checkPeers(after, this.rules);
  }

  private changed(region: RegionInfo, change: RegionChange): void {
    const state = this.stateOf(region);
    const was = state.region;
    this.changedRegions.push(region.id);
    checkEpochs(was, region, change, this.rules);
    if (isOlder(region.epoch, was.epoch)) return; // A lagging peer.
    if (region.epoch.version !== was.epoch.version) state.reads.scanTs = 0;
    state.region = region;
    // Each peer of a region reports the same change.
    if (state.compared !== undefined && sameRange(state.compared, region)) return;
    state.compared = region;
    for (const other of this.regions.values())
      checkDisjoint(region, other.region, change, this.rules);
  }

  /** Checks that a write is applied in the epoch in which it was proposed. */
  private checkBorders(
    region: RegionInfo,
    store: number,
    command: RaftCommand,
    first: boolean,
  ): void {
    const change = first ? borderChange(command) : undefined;
    if (change !== undefined) this.leaders.bordersChanged(region.id, change, this.nowUs());
    if (command.kind !== 'write') return;
    if (first) this.rules.examined['region.stale-write']++;
    if (command.epoch.version === region.epoch.version) return;
    const since = this.leaders.bordersOf(region.id).at(-1)?.text ?? 'changed its key range';
    const applied = say`${{ node: this.nameOf(store) }} applied a write to region ${region.id}`;
    const message = say`${applied}, which had ${since} since the write was proposed`;
    this.inRegion.fail('region.stale-write', message, {
      expected: 'EpochNotMatch',
      observed: `a write proposed at version ${command.epoch.version} was applied at version ${region.epoch.version}`,
    });
  }

  /** A TiDB node found tracked memory or a file of a finished statement. */
  leaked({ node, connection, sql, beganUs, memory, disk, operators }: MemoryLeak): void {
    const left = [held(memory, 'of memory', operators), held(disk, 'on disk', operators)].filter(
      (part) => part !== '',
    );
    const detail = say`: ${sql.length > SQL_SHOWN ? `${sql.slice(0, SQL_SHOWN)}…` : sql}`;
    const ended = say`after this statement of connection ${connection} had ended${{ detail }}`;
    this.rules.fail(
      'memory.baseline',
      say`${{ node }} still tracked ${left.join(' and ')} ${ended}`,
      {
        expected: '0 bytes tracked after the statement',
        observed: left.join(' and '),
        site: kindOfHolder(holderOf(memory.consumed === 0 ? disk : memory, operators)),
        nodes: [node],
        statement: { sql, node, connection, beganUs },
      },
    );
  }

  private stateOf(region: RegionInfo): RegionState {
    this.activeRegion = region.id;
    let state = this.regions.get(region.id);
    if (state === undefined) {
      state = new RegionState(region);
      this.regions.set(region.id, state);
    }
    return state;
  }
}
