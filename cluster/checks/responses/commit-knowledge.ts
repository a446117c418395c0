import type { Mutation, PrewriteRequest } from '../../mvcc/request.ts';
import { KeyMap } from '../../shared/key-map.ts';
import type { LoggedRequest, TransactionLog } from './transaction-log.ts';

/** The prewrite of one key, as the responses show it to the client. */
export interface KnownPrewrite {
  readonly mutation: Mutation;
  /** Its first successful prewrite. */
  confirmed: LoggedRequest<PrewriteRequest> | undefined;
  /** An attempt whose outcome is unknown may have let the store calculate a commit_ts. */
  mayBeCalculated: boolean;
}

/** The conclusions that a client can draw about its commit from the responses to it. */
export class CommitKnowledge {
  readonly prewrites: readonly LoggedRequest<PrewriteRequest>[];
  readonly commits;
  readonly keys = new KeyMap<KnownPrewrite>();
  /** The greatest commit_ts that a store has calculated. */
  calculatedTs = 0;
  /** A store has prewritten a key for two-phase commit. */
  isTwoPhase = false;

  constructor(log: TransactionLog) {
    this.prewrites = log.ofKind('prewrite');
    this.commits = log.ofKind('commit');
    for (const prewrite of this.prewrites) this.learn(prewrite);
  }

  /** Number of keys that have no successful prewrite, including those that were never sent. */
  get unconfirmed(): number {
    const confirmed = this.keys.values().filter((key) => key.confirmed !== undefined);
    return (this.prewrites[0]?.body.txnSize ?? 0) - confirmed.length;
  }

  /** `unknown`: it may have committed, or may still commit. */
  get outcome(): 'committed' | 'not committed' | 'unknown' {
    const keys = this.keys.values();
    if (keys.length < (this.prewrites[0]?.body.txnSize ?? 0)) return 'not committed';
    if (this.unconfirmed === 0) {
      const writes = keys.some(({ mutation }) => mutation.op !== 'check-not-exists');
      return this.isTwoPhase && writes ? this.outcomeOfPrimary() : 'committed';
    }
    const mayBeComplete = keys.every((key) => key.confirmed !== undefined || key.mayBeCalculated);
    return mayBeComplete && !this.isTwoPhase ? 'unknown' : 'not committed';
  }

  private outcomeOfPrimary(): CommitKnowledge['outcome'] {
    const primary = this.prewrites[0]?.body.primary.encoded;
    let outcome: CommitKnowledge['outcome'] = 'not committed';
    for (const commit of this.commits) {
      if (!commit.body.keys.some(({ encoded }) => encoded === primary)) continue;
      if (commit.hasSucceeded) return 'committed';
      if (commit.isUnknown) outcome = 'unknown';
      else if (commit.reply !== undefined) outcome = 'not committed';
    }
    return outcome;
  }

  private learn(prewrite: LoggedRequest<PrewriteRequest>): void {
    const { body, reply, hasSucceeded, isUnknown, errors } = prewrite;
    if (hasSucceeded && reply?.kind === 'prewrite') {
      const commitTs = reply.onePcCommitTs || reply.minCommitTs;
      this.calculatedTs = Math.max(this.calculatedTs, commitTs);
      this.isTwoPhase ||= commitTs === 0;
    }
    const calculates = body.tryOnePc === true || body.secondaries !== undefined;
    const isRefused = errors.some(({ kind }) => kind !== 'KeyIsLocked');
    for (const mutation of body.mutations) {
      let known = this.keys.get(mutation.key);
      if (known === undefined) {
        known = { mutation, confirmed: undefined, mayBeCalculated: false };
        this.keys.set(mutation.key, known);
      }
      if (hasSucceeded) known.confirmed ??= prewrite;
      known.mayBeCalculated = !isRefused && (known.mayBeCalculated || (isUnknown && calculates));
    }
  }
}
