import { type Message, say, txn } from '../../../rules/message.ts';
import type { Lock } from '../../mvcc/records.ts';
import type { PrewriteRequest } from '../../mvcc/request.ts';
import type { Key } from '../../shared/key.ts';
import { Latest } from '../../shared/latest.ts';
import type { Decision } from '../../tikv/index.ts';
import { commitTime, keyPart } from '../message-parts.ts';
import type { Assertions } from './assertions.ts';
import { type ClusterFacts, TRANSACTIONS_KEPT } from './cluster-facts.ts';

/** The prewrite of one transaction, over all stores. */
class Prewrites {
  /** For each key that was prewritten: the request that did not say it was a retry, if any. */
  readonly keys = new Map<string, PrewriteRequest | undefined>();
  /** PD's newest timestamp when the last key was prewritten. */
  completeTs = 0;
  /** The secondaries that the primary lock lists. */
  secondaries: number | undefined = undefined;

  constructor(readonly first: PrewriteRequest) {}
}

/**
 * The client's side of the commit protocol, as the stores see it. A store cannot check it, because
 * it sees only its own keys. It must be shown all decisions from the start of the run.
 */
export class CommitterRules {
  /** Transactions that have not been committed. */
  private readonly open = new Map<number, Prewrites>();
  /** Those with a commit that is decided, but may not be applied yet, or ever. */
  private readonly committing = new Latest<true>(TRANSACTIONS_KEPT);

  constructor(
    private readonly facts: ClusterFacts,
    private readonly rules: Assertions,
  ) {}

  decided({ body, executed: { reply, modifies }, reader }: Decision): void {
    if (body.kind === 'prewrite') {
      if (reply.kind === 'prewrite' && reply.errors.length === 0) this.prewritten(body, reply);
      return;
    }
    const commits = body.kind === 'commit' || (body.kind === 'resolve-lock' && body.commitTs > 0);
    const record = commits ? modifies.find(({ kind }) => kind === 'put-write') : undefined;
    const lock = record?.kind === 'put-write' ? reader.lock(record.key) : undefined;
    if (commits && lock !== undefined) this.committed(lock, body.commitTs);
  }

  private prewritten(request: PrewriteRequest, reply: { readonly onePcCommitTs: number }): void {
    const { startTs, primary, mutations, txnSize, isRetry } = request;
    if (this.facts.commitTsOf(startTs) !== undefined || this.committing.get(startTs)) return;
    this.rules.examined['txn.decision.committer']++;
    if (reply.onePcCommitTs > 0 && mutations.length !== txnSize) {
      const observed = `was committed in one phase with ${mutations.length} of its ${txnSize} keys`;
      this.blame(startTs, primary, 'one-phase commit only with all keys in one request', observed);
    }
    const known = this.open.get(startTs) ?? new Prewrites(request);
    if (reply.onePcCommitTs > 0) this.open.delete(startTs);
    else this.open.set(startTs, known);
    if (known.first.primary.encoded !== primary.encoded) {
      const observed = say`also named ${keyPart(known.first.primary)} as its primary key`;
      this.blame(startTs, primary, 'all prewrites name the same primary key', observed);
    }
    for (const { key } of mutations) {
      const original = known.keys.get(key.encoded);
      // A message that the network duplicates is the same object.
      if (!isRetry && original !== undefined && original !== request) {
        const observed = 'resent a prewrite without is_retry_request';
        this.blame(startTs, key, 'a resent prewrite asks for the checks of a retry', observed);
      }
      if (key.encoded === primary.encoded) known.secondaries ??= request.secondaries?.length;
      if (!known.keys.has(key.encoded)) known.completeTs = this.facts.newestTs;
      known.keys.set(key.encoded, isRetry ? original : request);
    }
  }

  /** The first commit of any key decides the transaction. */
  private committed({ startTs, key, secondaries }: Lock, commitTs: number): void {
    const known = this.open.get(startTs);
    if (known === undefined) return;
    this.open.delete(startTs);
    this.committing.set(startTs, true);
    this.rules.examined['txn.decision.committer']++;
    const { first, keys, completeTs } = known;
    const { size } = keys;
    if (size !== first.txnSize) {
      const observed = `was committed with ${size} of its ${first.txnSize} keys prewritten`;
      this.blame(startTs, key, 'every key is prewritten before any is committed', observed);
    }
    const listed = (known.secondaries ?? 0) + 1;
    if (secondaries !== undefined && listed !== size) {
      const observed = `has ${size} keys, but the primary lock of its async commit lists ${listed}`;
      this.blame(startTs, key, 'recovery can find every key in the primary lock', observed);
    }
    if (secondaries !== undefined || commitTs > completeTs) return;
    const observed = say`was committed at ${commitTime(commitTs)}, which PD had issued before its last prewrite`;
    this.blame(startTs, key, `a commit_ts above ${completeTs}`, observed);
  }

  /** The store that receives the request is not at fault, so the evidence names no node. */
  private blame(startTs: number, key: Key, expected: string, observed: Message | string): never {
    this.rules.fail('txn.decision.committer', say`${txn(startTs)} ${observed}`, {
      expected,
      observed: say`it ${observed}`,
      nodes: [],
      keys: [key],
      transactions: [{ startTs, role: 'broke the commit protocol' }],
    });
  }
}
