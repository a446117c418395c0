/**
 * Assertions that are on in every run: cheap, asked where something happens, and outside of the
 * simulated machines, so that no seeded defect can argue with them. A violated one ends the run at
 * that event.
 */

import { RegionCounters } from '../inspect/region-counters.ts';
import { MAX_TS } from '../mvcc/engine.ts';
import type { Lock } from '../mvcc/records.ts';
import type { Key } from '../shared/key.ts';
import { LogWindow } from '../shared/log-window.ts';
import { physicalMs } from '../shared/timestamp.ts';
import type { MemoryLeak } from '../tidb/index.ts';
import type { RaftCommand } from '../tikv/command.ts';
import type { Decision, PeerState, Witness } from '../tikv/index.ts';
import { isOlder, overlaps } from '../tikv/region/epoch.ts';
import type { RegionInfo } from '../tikv/request.ts';
import { CommandRules } from './command-rules.ts';
import { type InvariantName, InvariantViolation } from './invariant-names.ts';
import { borderChange, duration, held, nameOfKey, older } from './invariant-words.ts';
import { PdRules } from './pd-rules.ts';
import { RaftRules } from './raft-rules.ts';
import { ReadRules, RegionReads } from './read-rules.ts';
import { RowRules } from './row-rules.ts';
import { TransactionRules } from './transaction-rules.ts';

/** Characters of a statement that a headline quotes. */
const SQL_SHOWN = 120;
/** Terms of a region that are remembered. */
const TERMS_KEPT = 16;

/** The remembered state of one region. */
class RegionMemory {
  readonly leaders = new Map<number, number>();
  readonly log = new LogWindow();
  appliedTerm = 0;
  /** As it was compared with all others. */
  compared: RegionInfo | undefined = undefined;
  readonly reads = new RegionReads();
  /** Locks of transactions that began by then have been looked for. */
  lockedTs = 0;
  /** The newest timestamp of PD when the present leader was elected. */
  electedTs = 0;
  constructor(public region: RegionInfo) {}
}

/** Watches the stores and PD. Every method throws an {@link InvariantViolation}. */
export class Invariants extends RegionCounters implements Witness {
  readonly raft: RaftRules;
  readonly pd: PdRules;
  readonly transactions: TransactionRules;
  /** Since when no fault has been in force. */
  calmSinceUs = 0;
  private readonly rows: RowRules;
  private readonly reads: ReadRules;
  private readonly commands: CommandRules;
  /**
   * The last entry of each region that any peer has applied. Also of regions that were merged:
   * their last peers may still have to apply what others have long gone beyond.
   */
  private readonly appliedIndex = new Map<number, number>();
  private readonly regions = new Map<number, RegionMemory>();

  constructor(
    nowUs: () => number,
    readonly nameOf: (node: number) => string,
  ) {
    super(nowUs);
    const fail = (invariant: InvariantName, message: string) => this.fail(invariant, message);
    this.raft = new RaftRules(nameOf, nowUs, fail, (region) => this.memory(region).appliedTerm);
    const leads = (node: number): void => this.onMoment('pd-leader', node);
    this.pd = new PdRules(nameOf, nowUs, fail, leads);
    this.transactions = new TransactionRules(fail);
    this.rows = new RowRules(fail);
    this.reads = new ReadRules(fail);
    this.commands = new CommandRules(this, fail);
  }

  override elected(region: RegionInfo, term: number, store: number): void {
    super.elected(region, term, store);
    const memory = this.memory(region);
    const { leaders } = memory;
    memory.electedTs = this.newestTs;
    const other = leaders.get(term);
    if (other !== undefined && other !== store) {
      const both = `${this.nameOf(other)} and ${this.nameOf(store)}`;
      this.fail(
        'raft.one-leader',
        `${both} both became leader of region ${region.id} in term ${term}`,
      );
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
    const memory = this.memory(region);
    const known = memory.log.termAt(index);
    if (known !== undefined && known !== term) {
      const entries = `the entry of term ${term}, another peer that of term ${known}`;
      const where = `at index ${index} of region ${region.id}`;
      this.fail('raft.same-log', `${where} ${this.nameOf(store)} applied ${entries}`);
    }
    if (known === undefined) memory.log.applied(index, term);
    if (term > memory.appliedTerm) memory.appliedTerm = term;
    if (command !== undefined) this.checkBorders(region, store, command, known === undefined);
    if (index > (this.appliedIndex.get(region.id) ?? 0)) {
      this.appliedIndex.set(region.id, index);
      if (command?.kind === 'write') {
        this.rows.applied(command.modifies);
        this.commands.applied(command.modifies);
        this.transactions.applied(command.modifies);
        memory.reads.changed(index, command.modifies);
      } else if (command?.kind === 'gc' && command.safePoint > memory.lockedTs) {
        const dropped = `region ${region.id} dropped garbage`;
        this.fail('txn.garbage', `${dropped} before its old locks had been looked for`);
      }
    }
    // A later leader may apply again an entry that an earlier one applied and others have read.
    if (!leads || !memory.log.led(index, this.nowUs())) return;
    if (command?.kind === 'write') this.reads.committed(memory.reads, command.modifies);
  }

  read(region: RegionInfo, store: number, applied: number, askedUs: number): void {
    const memory = this.memory(region);
    const next = applied + 1;
    const appliedUs = memory.log.ledAt(next);
    if (appliedUs === undefined || appliedUs >= askedUs) return;
    const read = `${this.nameOf(store)} served a read of region ${region.id}`;
    const missed = `entry ${next}, applied ${duration(askedUs - appliedUs)} before the read began`;
    this.fail('raft.fresh-read', `${read} without ${missed}`);
  }

  scanned({ region, applied }: PeerState, start: string, end: string, readTs: number): void {
    this.reads.scanned(this.memory(region).reads, applied, start, end, readTs);
  }

  readRow({ region, applied }: PeerState, key: Key, readTs: number): void {
    this.reads.readRow(this.memory(region).reads, applied, key, readTs);
  }

  letRead({ id }: RegionInfo, readTs: number, maxTs: number): void {
    if (readTs <= maxTs || readTs === MAX_TS) return;
    const replica = `a replica of region ${id} was let read at a timestamp`;
    this.fail('txn.max-ts', `${replica} below which its leader may still calculate commits`);
  }

  resolved({ region, applied }: PeerState, resolvedTs: number): void {
    this.memory(region).reads.resolved(applied, resolvedTs);
    // Entries that other peers have applied since do not concern it.
    if (applied < (this.appliedIndex.get(region.id) ?? 0)) return;
    this.rows.resolved(region, resolvedTs);
  }

  trusts({ region, applied }: PeerState, ts: number): void {
    if (this.memory(region).reads.isSettled(applied, ts)) return;
    const reads = `a replica of region ${region.id} serves reads of the past`;
    this.fail('txn.snapshot', `${reads} before it has what its leader had by then`);
  }

  leaves({ id }: RegionInfo, locks: number): void {
    if (locks === 0) return;
    this.fail(
      'txn.lock',
      `region ${id} was handed over with ${locks} locks that its leader alone knew`,
    );
  }

  locksScanned(region: RegionInfo, maxVersion: number): void {
    const memory = this.memory(region);
    memory.lockedTs = Math.max(memory.lockedTs, maxVersion);
  }

  /** The newest timestamp that PD has issued. */
  get newestTs(): number {
    return this.pd.newestTs;
  }

  /** For how long no fault has been in force, ms. */
  get calmMs(): number {
    return (this.nowUs() - this.calmSinceUs) / 1000;
  }

  /** How long ago a timestamp was issued, ms. */
  ageMs(ts: number): number {
    return this.pd.ageMs(ts);
  }

  override decided(region: RegionInfo, decision: Decision): void {
    super.decided(region, decision);
    const { memoryLocks } = decision.executed;
    const { reads, electedTs } = this.memory(region);
    const { readTs } = reads;
    for (let i = 0; i < memoryLocks.length; i++) {
      const { key, startTs, minCommitTs, ttlMs, secondaries } = memoryLocks[i] as Lock;
      if (secondaries !== undefined && physicalMs(minCommitTs) > physicalMs(startTs) + ttlMs) {
        const late = 'at a calculated timestamp at which its lock has expired';
        this.fail('txn.max-ts', `transaction ${startTs} may commit ${nameOfKey(key)} ${late}`);
      }
      if (decision.maxTs <= electedTs) {
        const early = 'at a timestamp that a new leader calculated before it had asked PD';
        this.fail('txn.max-ts', `transaction ${startTs} may commit ${nameOfKey(key)} ${early}`);
      }
      if (minCommitTs > readTs && physicalMs(minCommitTs) <= physicalMs(this.newestTs) + 1)
        continue;
      const is = minCommitTs > readTs ? 'ahead of PD' : `${older(minCommitTs, readTs)} a read`;
      const calculated = `transaction ${startTs} may commit ${nameOfKey(key)} at a calculated timestamp`;
      this.fail('txn.max-ts', `${calculated} ${is}`);
    }
    this.commands.decided(decision);
  }

  commitTsOf(startTs: number): number | undefined {
    return this.transactions.commitTsOf(startTs);
  }

  override split(before: RegionInfo, after: readonly RegionInfo[], leads: boolean): void {
    super.split(before, after, leads);
    const { reads, lockedTs } = this.memory(before);
    for (const region of after) {
      this.changed(region);
      const memory = this.memory(region);
      memory.reads.readUpTo(reads.readTs);
      memory.lockedTs = Math.max(memory.lockedTs, lockedTs);
    }
  }

  override merged(target: RegionInfo, source: RegionInfo, leads: boolean, missing: number): void {
    super.merged(target, source, leads, missing);
    if (missing > 0) {
      const both = `region ${target.id} took in region ${source.id}`;
      this.fail('region.merge', `${both} on a store that lacked ${missing} of its entries`);
    }
    const memory = this.memory(target);
    const gone = this.regions.get(source.id);
    // The peers of the target tell of the same merge one after the other.
    if (gone !== undefined && isOlder(memory.region.epoch, target.epoch)) {
      memory.reads.readUpTo(gone.reads.readTs);
      memory.lockedTs = Math.min(memory.lockedTs, gone.lockedTs);
    }
    this.regions.delete(source.id);
    this.changed(target);
  }

  override membersChanged(before: RegionInfo, after: RegionInfo, leads: boolean): void {
    super.membersChanged(before, after, leads);
    this.changed(after);
    if (new Set(after.peers.map(({ store }) => store)).size === after.peers.length) return;
    this.fail('region.members', `region ${after.id} has two peers on one store`);
  }

  private changed(region: RegionInfo): void {
    const memory = this.memory(region);
    const was = memory.region;
    if (isOlder(region.epoch, was.epoch)) {
      if (!isOlder(was.epoch, region.epoch)) return; // A peer that lags.
      const both = `${epochOf(was)} and ${epochOf(region)}`;
      this.fail('region.epoch', `region ${region.id} exists as ${both}: neither is the later one`);
    }
    if (region.epoch.version !== was.epoch.version) memory.reads.scanTs = 0;
    memory.region = region;
    // The peers of a region tell of the same change one after the other.
    if (memory.compared !== undefined && sameRange(memory.compared, region)) return;
    memory.compared = region;
    for (const { region: other } of this.regions.values()) {
      if (other.id === region.id || other.epoch.version !== region.epoch.version) continue;
      if (overlaps(other, region)) {
        const both = `region ${region.id} and region ${other.id}`;
        this.fail(
          'region.disjoint',
          `${both} have keys in common, both in version ${region.epoch.version}`,
        );
      }
    }
  }

  /** Is a write applied to the region that it was proposed for? */
  private checkBorders(
    region: RegionInfo,
    store: number,
    command: RaftCommand,
    first: boolean,
  ): void {
    const change = first ? borderChange(command) : undefined;
    if (change !== undefined) this.leaders.bordersChanged(region.id, change, this.nowUs());
    if (command.kind !== 'write' || command.epoch.version === region.epoch.version) return;
    const since = this.leaders.bordersOf(region.id).at(-1)?.text ?? 'changed its borders';
    const applied = `${this.nameOf(store)} applied a write to region ${region.id}`;
    this.fail('region.stale-write', `${applied}, which had ${since} since the write was proposed`);
  }

  /** A TiDB node found something left of a statement. */
  leaked({ node, connection, sql, memory, disk, operators }: MemoryLeak): never {
    const left = [held(memory, 'of memory', operators), held(disk, 'on disk', operators)].filter(
      (part) => part !== '',
    );
    const statement = sql.length > SQL_SHOWN ? `${sql.slice(0, SQL_SHOWN)}…` : sql;
    const ended = `after this statement of connection ${connection} had ended: ${statement}`;
    this.fail('memory.baseline', `${node} still charged ${left.join(' and ')} ${ended}`);
  }

  private memory(region: RegionInfo): RegionMemory {
    let memory = this.regions.get(region.id);
    if (memory === undefined) {
      memory = new RegionMemory(region);
      this.regions.set(region.id, memory);
    }
    return memory;
  }

  private fail(invariant: InvariantName, message: string): never {
    throw new InvariantViolation(invariant, this.nowUs(), message);
  }
}

function sameRange(a: RegionInfo, b: RegionInfo): boolean {
  const sameVersion = a.epoch.version === b.epoch.version;
  return sameVersion && a.startKey === b.startKey && a.endKey === b.endKey;
}

function epochOf({ epoch }: RegionInfo): string {
  return `version ${epoch.version}, conf_ver ${epoch.confVer}`;
}
