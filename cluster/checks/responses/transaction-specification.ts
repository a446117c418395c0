/** The rules on the log of a transaction that has ended. */
import type { InvariantId } from '../../../rules/catalogue/index.ts';
import { type Message, say } from '../../../rules/message.ts';
import type { Key } from '../../shared/key.ts';
import { KeyMap } from '../../shared/key-map.ts';
import type { EndedTransaction, ReportedOutcome } from '../../tidb/index.ts';
import type { Assertions } from '../assertions.ts';
import { sameValue } from '../effects.ts';
import { commitTime, keyPart } from '../message-parts.ts';
import { CommitKnowledge } from './commit-knowledge.ts';
import type { TransactionLog } from './transaction-log.ts';

/** The assertions on one transaction. */
export interface ClientAssertions extends Pick<Assertions, 'examined'> {
  /** @param observed a clause about the transaction */
  fail(rule: InvariantId, key: Key, expected: string, observed: Message | string): void;
}

export function checkTransaction(
  log: TransactionLog,
  txn: EndedTransaction,
  reported: ReportedOutcome,
  rules: ClientAssertions,
): void {
  if (txn.pessimistic) checkGranted(log, rules);
  if (reported === 'rolled back') return;
  const known = new CommitKnowledge(log);
  checkProtocol(known, rules);
  checkIssued(log, known, rules);
  checkOutcome(log, known, reported, rules);
  if (reported === 'committed') checkMutations(log, known, txn, rules);
}

/** The client reports a key as locked only after a store has granted the lock. */
function checkGranted(log: TransactionLog, rules: ClientAssertions): void {
  if (log.requirements.length === 0) return;
  const grantedAt = new KeyMap<number>();
  for (const { body, hasSucceeded, endStep } of log.ofKind('pessimistic-lock')) {
    if (!hasSucceeded) continue;
    for (const key of body.keys) if (!grantedAt.has(key)) grantedAt.set(key, endStep);
  }
  for (const { keys, step } of log.requirements) {
    rules.examined['txn.client.locks']++;
    const key = keys.find((one) => (grantedAt.get(one) ?? step) >= step);
    if (key === undefined) continue;
    const observed = say`went on as if it had locked ${keyPart(key)}, but no store had granted that`;
    rules.fail('txn.client.locks', key, 'a successful lock request', observed);
  }
}

function checkProtocol(known: CommitKnowledge, rules: ClientAssertions): void {
  const { prewrites } = known;
  const primary = prewrites[0]?.body.primary;
  if (primary === undefined) return;
  rules.examined['txn.decision.committer']++;
  checkPrimaryLocked(known, primary, rules);
  const sent = new KeyMap<true>();
  for (const { body } of prewrites) {
    const { mutations, txnSize, secondaries } = body;
    if (body.primary.encoded !== primary.encoded) {
      const observed = say`also named ${keyPart(primary)} as its primary key`;
      rules.fail(
        'txn.decision.committer',
        body.primary,
        'all prewrites name the same primary key',
        observed,
      );
    }
    if (body.tryOnePc === true && mutations.length !== txnSize) {
      const observed = `asked for a commit in one phase with ${mutations.length} of its ${txnSize} keys`;
      rules.fail(
        'txn.decision.committer',
        primary,
        'one-phase commit only with all keys in one request',
        observed,
      );
    }
    for (const { key } of mutations) {
      if (sent.set(key, true) === true && !body.isRetry) {
        const observed = 'resent a prewrite without is_retry_request';
        rules.fail(
          'txn.decision.committer',
          key,
          'a resent prewrite asks for the checks of a retry',
          observed,
        );
      }
      const listed = (secondaries?.length ?? txnSize - 1) + 1;
      if (key.encoded !== primary.encoded || listed === txnSize) continue;
      const observed = `has ${txnSize} keys, but the primary lock of its async commit lists ${listed}`;
      rules.fail(
        'txn.decision.committer',
        key,
        'recovery can find every key in the primary lock',
        observed,
      );
    }
  }
  checkSecondPhase(known, primary, rules);
}

/** An existence check leaves no lock, so the other keys would have nothing to follow. */
function checkPrimaryLocked(
  { prewrites }: CommitKnowledge,
  primary: Key,
  rules: ClientAssertions,
): void {
  const has = (matches: (isCheck: boolean, key: Key) => boolean): boolean =>
    prewrites.some(({ body }) =>
      body.mutations.some(({ op, key }) => matches(op === 'check-not-exists', key)),
    );
  if (!has((isCheck, key) => isCheck && key.encoded === primary.encoded)) return;
  if (!has((isCheck) => !isCheck)) return;
  const observed = say`took ${keyPart(primary)} as its primary key, which it only checks`;
  rules.fail('txn.decision.committer', primary, 'the primary key gets a lock', observed);
}

function checkSecondPhase(known: CommitKnowledge, primary: Key, rules: ClientAssertions): void {
  const { commits, prewrites, keys, calculatedTs, isTwoPhase } = known;
  const [first] = commits;
  if (first === undefined) return;
  const txnSize = prewrites[0]?.body.txnSize ?? 0;
  let [prewritten, completeTs] = [0, 0];
  for (const { confirmed } of keys.values()) {
    if (confirmed === undefined || confirmed.endStep > first.step) continue;
    prewritten++;
    completeTs = Math.max(completeTs, confirmed.endTs);
  }
  if (prewritten !== txnSize) {
    const observed = `was committed with ${prewritten} of its ${txnSize} keys prewritten`;
    rules.fail(
      'txn.decision.committer',
      primary,
      'every key is prewritten before any is committed',
      observed,
    );
  }
  for (const { commitTs } of commits.map(({ body }) => body)) {
    if (commitTs === calculatedTs && !isTwoPhase) continue;
    // A retry after a fallback can find the commit of an earlier attempt, and only repeats it.
    if (commitTs > completeTs && (isTwoPhase || !isAsync(known))) continue;
    const committed = say`was committed at ${commitTime(commitTs)}`;
    if (!isTwoPhase) {
      const observed = say`${committed}, which is not the commit_ts that its locks determine`;
      rules.fail('txn.decision.committer', primary, `commit_ts ${calculatedTs}`, observed);
      continue;
    }
    const observed = say`${committed}, which PD had issued before its last prewrite`;
    rules.fail('txn.decision.committer', primary, `a commit_ts above ${completeTs}`, observed);
  }
}

/** A transaction that begins after the commit could not see a commit_ts from the future. */
function checkIssued(log: TransactionLog, known: CommitKnowledge, rules: ClientAssertions): void {
  const reachedTs = Math.max(log.newestTs(), known.calculatedTs);
  const { keys: [key] = [], commitTs = 0 } = known.commits.at(-1)?.body ?? {};
  if (key === undefined || commitTs <= reachedTs) return;
  const observed = say`was committed at ${commitTime(commitTs)}, which PD had not issued`;
  rules.fail('txn.decision.committer', key, `a commit_ts of at most ${reachedTs}`, observed);
}

function isAsync({ prewrites }: CommitKnowledge): boolean {
  return prewrites.every(({ body }) => body.secondaries !== undefined);
}

/** The reported outcome claims no more than the responses prove, and no less. */
function checkOutcome(
  log: TransactionLog,
  known: CommitKnowledge,
  reported: ReportedOutcome,
  rules: ClientAssertions,
): void {
  const key = known.prewrites[0]?.body.primary;
  if (key === undefined) return;
  const { outcome } = known;
  if (reported === 'committed') {
    rules.examined['requests.commit-confirmed']++;
    if (outcome === 'committed') return;
    const missing = known.unconfirmed > 0 ? 'prewrite' : 'commit';
    const observed = `was reported as committed, although no store had confirmed its ${missing}`;
    const expected = 'an error, or an undetermined result';
    rules.fail('requests.commit-confirmed', key, expected, observed);
    return;
  }
  rules.examined['txn.client.outcome']++;
  const rule = 'txn.client.outcome';
  if (reported === 'failed' && outcome !== 'not committed') {
    const isSure = outcome === 'committed';
    const why = isSure
      ? 'the stores had confirmed its commit'
      : 'its deciding request got no response';
    const observed = `was reported as failed, although ${why}`;
    rules.fail(rule, key, isSure ? 'success' : 'an undetermined result', observed);
  }
  if (reported === 'failed') return;
  if (log.ofKind('batch-rollback').length > 0) {
    const observed = 'was rolled back by its client, although it may have committed';
    rules.fail(rule, key, 'its locks are left to the lock resolvers', observed);
    return;
  }
  if (log.exchanges.some(({ isUnknown }) => isUnknown)) return;
  const observed = 'was reported as undetermined, although every request had got its response';
  rules.fail(rule, key, `it is reported as ${outcome}`, observed);
}

/** The prewrites carry every change of the transaction, and every lock that it relies on. */
function checkMutations(
  { requirements, abandoned }: TransactionLog,
  { keys }: CommitKnowledge,
  { buffer, pessimistic }: EndedTransaction,
  rules: ClientAssertions,
): void {
  if (buffer.size > 0 || requirements.length > 0) rules.examined['txn.client.mutations']++;
  const rule = 'txn.client.mutations';
  for (const { key, values } of buffer.all()) {
    const { op = 'lock', value } = keys.get(key)?.mutation ?? {};
    if (op !== 'lock' && sameValue(value, values)) continue;
    const observed = say`committed without its change of ${keyPart(key)}`;
    rules.fail(rule, key, 'a prewrite of the buffered value', observed);
  }
  for (const { keys: required, forUpdateTs } of requirements) {
    if (abandoned.includes(forUpdateTs)) continue;
    for (const key of required) {
      const mutation = keys.get(key)?.mutation;
      if (mutation !== undefined && mutation.pessimisticLock === pessimistic) continue;
      const observed = say`committed without the lock on ${keyPart(key)} that a statement took`;
      rules.fail(rule, key, 'a prewrite that checks the lock', observed);
    }
  }
}
