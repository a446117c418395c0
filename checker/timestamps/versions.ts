import { countBefore } from '../../base/binary-search.ts';
import { cached } from '../../base/cached.ts';
import { type Cell, type KeyModel, NEVER, type TimedTransaction } from './transaction.ts';

/** Beyond this many keys, one without a recent write is forgotten, or reduced to its value. */
const KEYS_KEPT = 32_768;

export interface KeyVersion {
  readonly commitTs: bigint;
  readonly value: Cell | undefined;
  readonly writer: TimedTransaction;
}

/** A bound of a commit_ts, and the reader that shows it; no reader if a server has stated it. */
export interface CommitBound {
  readonly ts: bigint;
  readonly reader?: TimedTransaction;
}

/** A transaction that may have committed. Each reader narrows the range of its commit_ts. */
export interface UnknownCommit {
  readonly writer: TimedTransaction;
  absentAt: CommitBound;
  presentAt: CommitBound;
}

export interface UnknownWrite {
  readonly commit: UnknownCommit;
  readonly value: Cell | undefined;
}

export interface KeyHistory {
  /** By commit_ts. A register has one for each transaction, a list one for each element. */
  versions: KeyVersion[];
  unknown: readonly UnknownWrite[];
  /** Whether there were versions before these. */
  hasOlder: 'no' | 'maybe' | 'yes';
  /** The value before these versions, if only that was kept. */
  readonly base?: Cell | undefined;
  /** A read below this timestamp may need a write that was dropped. */
  knownFromTs?: bigint;
}

const NONE: readonly UnknownWrite[] = [];

/** The recent writes of all keys. */
export class RecentWrites {
  private readonly keys = new Map<Cell, KeyHistory>();
  /** The latest values of the idle keys that stay in use. */
  private readonly idle = new Map<Cell, Cell | undefined>();
  /** The highest commit_ts of a key that has left `keys`. */
  private idleTs = 0n;
  private readonly holdsRegisters: boolean;

  constructor(private readonly model: KeyModel) {
    this.holdsRegisters = model.holds === 'register';
  }

  of(key: Cell): KeyHistory {
    return this.keys.get(key) ?? this.empty(key);
  }

  add(writer: TimedTransaction): void {
    const { commitTs, startTs = 0n } = writer;
    let commit: UnknownCommit | undefined;
    for (const access of writer.accesses) {
      if (access.kind !== 'write') continue;
      const { key, value } = access;
      const history = cached(this.keys, key, () => this.empty(key));
      if (commitTs !== undefined) {
        const at = countUpTo(history.versions, commitTs);
        const version = { commitTs, value, writer };
        const isOverwrite = this.holdsRegisters && history.versions[at - 1]?.writer === writer;
        if (isOverwrite) history.versions[at - 1] = version;
        // Most keys get one version, and an array that grows reserves room for seventeen.
        else if (history.versions.length === 0) history.versions = [version];
        else history.versions.splice(at, 0, version);
        continue;
      }
      commit ??= { writer, absentAt: { ts: startTs }, presentAt: { ts: NEVER } };
      const others = history.unknown.filter((one) => !this.holdsRegisters || one.commit !== commit);
      history.unknown = [...others, { commit, value }];
    }
  }

  /** Drops what an old transaction has overwritten. */
  forgetBefore(writer: TimedTransaction): void {
    const commitTs = writer.commitTs ?? writer.maxCommitTs;
    if (commitTs === undefined) return;
    for (const { kind, key } of writer.accesses) {
      const history = kind === 'write' ? this.keys.get(key) : undefined;
      if (history === undefined) continue;
      if (history.unknown.length > 0 && commitTs > (history.knownFromTs ?? 0n))
        history.knownFromTs = commitTs;
      if (writer.commitTs === undefined && !placeAtBound(history, writer, commitTs)) continue;
      const { versions } = history;
      while ((versions[1]?.commitTs ?? NEVER) <= commitTs) {
        versions.shift();
        history.hasOlder = 'yes';
      }
      if (history.unknown.length > 0) {
        history.unknown = history.unknown.filter((write) => !isHiddenBy(writer, write));
        history.hasOlder = 'yes';
      }
      const isIdle = versions.at(-1)?.writer === writer && history.unknown.length === 0;
      if (!isIdle || this.keys.size <= KEYS_KEPT) continue;
      this.keys.delete(key);
      if (this.model.staysInUse?.(key)) this.idle.set(key, versions.at(-1)?.value);
      if (commitTs > this.idleTs) this.idleTs = commitTs;
    }
  }

  private empty(key: Cell): KeyHistory {
    const { idle, idleTs: knownFromTs, model } = this;
    const base = idle.get(key);
    if (base !== undefined)
      return { versions: [], unknown: NONE, hasOlder: 'no', base, knownFromTs };
    const mayBeForgotten = knownFromTs > 0n && !model.staysInUse?.(key);
    return { versions: [], unknown: NONE, hasOlder: mayBeForgotten ? 'maybe' : 'no' };
  }
}

/**
 * Drops what an old write without an exact commit_ts has overwritten. If no other write overlaps
 * it, its bound serves as its commit_ts from then on, and the result is true.
 */
function placeAtBound(history: KeyHistory, writer: TimedTransaction, boundTs: bigint): boolean {
  const { versions } = history;
  const { startTs = 0n } = writer;
  const at = countUpTo(versions, startTs);
  const own = history.unknown.filter(({ commit }) => commit.writer === writer);
  const others = history.unknown.filter((one) => !own.includes(one) && !isHiddenBy(writer, one));
  const isAlone =
    at === countUpTo(versions, boundTs) &&
    others.every(({ commit }) => (commit.writer.startTs ?? 0n) >= boundTs);
  const placed = isAlone ? own.map(({ value }) => ({ commitTs: boundTs, value, writer })) : [];
  history.versions = [...placed, ...versions.slice(at)];
  history.unknown = isAlone ? others : [...own, ...others];
  history.hasOlder = 'yes';
  return isAlone;
}

/**
 * Whether a write has committed before that of `later`, or never will. A COMMIT can be delayed for
 * any time, but then conflicts with `later`. Without a start_ts, the whole transaction may be.
 */
export function isHiddenBy(later: TimedTransaction, { commit: { writer } }: UnknownWrite): boolean {
  const hasBegun = writer.outcome === 'ok' || writer.startTs !== undefined;
  return hasBegun && writer.completedAt < later.invokedAt;
}

/** The number of versions that a read at `ts` sees. */
export function countUpTo(versions: readonly KeyVersion[], ts: bigint): number {
  if ((versions.at(-1)?.commitTs ?? 0n) <= ts) return versions.length;
  return countBefore(versions, ({ commitTs }) => commitTs <= ts);
}
