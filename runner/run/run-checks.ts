import { type CheckResult, unknown, valid } from '../../checker/checker.ts';
import type { HeldRows } from '../../cluster/inspect/held-rows.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import { InvariantViolation } from '../../cluster/invariants/invariant-names.ts';
import { RaftInvariantError } from '../../cluster/raft/index.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import { formatDuration } from '../settings/duration.ts';
import { withCircumstance } from './circumstance.ts';

/**
 * Checks of every run, independent of its case: did it test what it says it tested? A failure here
 * is `unknown`, not `invalid`, because the database is not to blame.
 */
export const RUN_CHECKS = {
  'run.complete': 'the run went through setup, safety and liveness',
  'cluster.invariants': 'no invariant of the cluster was violated',
  'truth.outcomes': 'the cluster committed exactly the transactions whose clients were told so',
  'truth.rows':
    'the last read of the ledger returned the rows that every replica holds at its timestamp',
  'truth.order':
    'a transaction commits later than every timestamp that was issued before it began to commit',
  'truth.replicas': 'all replicas of a table hold the same rows at the end',
  'truth.at-rest': 'no worker of a statement goes on after all clients have ended',
  'faults.took-effect': 'every fault affected its target, unless another fault prevented it',
  'faults.healed': 'every fault was seen to be over after its heal',
} as const;

/** Whether the run came to its end; `why` says why not, and is empty if it did. */
export function completeness(why: string): CheckResult {
  const name: keyof typeof RUN_CHECKS = 'run.complete';
  return why === '' ? valid(name) : unknown(name, why);
}

/** The violated invariant of the cluster that ended the run at once, if there is one. */
export function invariantCheck(
  violation: Violation | undefined,
  faults: readonly FaultRecord[],
): CheckResult {
  const name: keyof typeof RUN_CHECKS = 'cluster.invariants';
  if (violation === undefined) return valid(name);
  const { rule, message, atUs } = violation;
  const cause = `${rule}: ${withCircumstance(message, faults, atUs)}`;
  return { name, verdict: 'invalid', cause, ops: [], atUs };
}

/** The assertion that a check was about: its cause begins with it. Empty for all other checks. */
export function ruleIn(check: string, cause: string): string {
  const name: keyof typeof RUN_CHECKS = 'cluster.invariants';
  return check === name ? (cause.split(':')[0] ?? '') : '';
}

/** The violated assertion in an error, if there is one. */
export function violationIn(error: unknown, nowUs: number): Violation | undefined {
  if (error instanceof InvariantViolation) {
    return { rule: error.invariant, message: error.message, atUs: error.atUs };
  }
  if (!(error instanceof RaftInvariantError)) return undefined;
  return { rule: 'raft', message: error.message, atUs: nowUs };
}

/** A violated invariant, and when. */
export interface Violation {
  readonly rule: string;
  readonly message: string;
  readonly atUs: number;
}

/** Whether commits came in the order of real time. */
export function orderCheck(truth: Truth): CheckResult {
  const name: keyof typeof RUN_CHECKS = 'truth.order';
  const found = truth.misorder();
  if (found === undefined) return valid(name);
  const { startTs, askedUs: atUs, commitTs, issuedTs } = found;
  const cause =
    `transaction ${startTs} was committed at ${commitTs}, though others had been given ` +
    `${issuedTs} before it began to commit`;
  return { name, verdict: 'invalid', cause, ops: [], atUs };
}

/** Whether the replicas of each table agree, once the cluster is at rest. */
export function replicaCheck(truth: Truth): CheckResult {
  const name: keyof typeof RUN_CHECKS = 'truth.replicas';
  const cause = differingReplica(truth);
  return cause === undefined ? valid(name) : { name, verdict: 'invalid', cause, ops: [] };
}

/** Whether the statements have taken all of their workers along. */
export function restCheck(truth: Truth): CheckResult {
  const name: keyof typeof RUN_CHECKS = 'truth.at-rest';
  const found = truth.stranded();
  if (found === undefined) return valid(name);
  const cause = `${found.workers} workers of ${found.node} go on though all statements have ended`;
  return { name, verdict: 'invalid', cause, ops: [] };
}

/** Whether the faults that began took effect, and were healed. */
export function faultChecks(records: readonly FaultRecord[]): CheckResult[] {
  return [
    check(
      'faults.took-effect',
      records.find(({ tookEffect, crowdedOut }) => !tookEffect && !crowdedOut),
    ),
    check(
      'faults.healed',
      records.find((record) => !record.healed),
    ),
  ];
}

function check(name: keyof typeof RUN_CHECKS, culprit: FaultRecord | undefined): CheckResult {
  if (culprit === undefined) return valid(name);
  const { nemesis, fault, hit, atUs, note } = culprit;
  return unknown(name, `${nemesis}: ${fault} ${hit} at ${formatDuration(atUs)}: ${note}`);
}

/**
 * The first replica that holds other rows of a table than the one that has applied the most, as a
 * sentence. For a cluster at rest: what a replica has not applied yet is left out.
 */
function differingReplica(truth: Truth): string | undefined {
  for (const { name, columns } of truth.tables()) {
    for (const { id, replicas } of truth.held(name)) {
      const [latest, ...others] = replicas;
      for (const other of others) {
        const { completeTs } = other;
        const [due, has] = [latest, other].map((each) => digestOf(each, columns, completeTs));
        if (has === due) continue;
        return `${other.store} holds other rows of ${name} than ${latest.store}, in region ${id}`;
      }
    }
  }
  return undefined;
}

function digestOf(held: HeldRows, names: readonly string[], readTs: number): string {
  let [rows, sum] = [0, 0];
  held.each(names, readTs, (columns, row) => {
    let hash = 0;
    for (const column of columns) {
      for (const char of `${column.get(row)};`) {
        hash = (Math.imul(hash, 31) + (char.codePointAt(0) as number)) | 0;
      }
    }
    rows++;
    sum = (sum + Math.imul(hash ^ (hash >>> 15), 0x9e3779b1)) | 0;
  });
  return `${rows} ${sum}`;
}
