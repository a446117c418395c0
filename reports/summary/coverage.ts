import { count, counted } from '../../base/counted.ts';
import {
  type BreachCounts,
  describeOutcomes,
  outcomesWithoutPanic,
} from '../../checker/quota/breach-counts.ts';
import type { Coverage } from '../model/coverage.ts';

/**
 * The evidence behind a valid verdict: `12,832 transfers under 31 faults; money conserved in 203
 * verifications; 41 quota breaches: 28 spilled, 13 cancelled, no panic`. Only for valid runs, or a
 * sum of them, because it claims that the verifications found the right total.
 *
 * @param isConserved false if an expected violation concerns the money
 */
export function describeCoverage(coverage: Coverage, isConserved = true): string {
  const { transfers, operations, faults, verifications, breaches, unknownCommits } = coverage;
  const work = [];
  if (transfers > 0) work.push(counted(transfers, 'transfer'));
  if (operations > 0 || transfers === 0) {
    work.push(counted(operations, transfers > 0 ? 'other operation' : 'operation'));
  }
  const conditions = faults === 0 ? 'without faults' : `under ${counted(faults, 'fault')}`;
  const parts = [`${work.join(' and ')} ${conditions}`];
  if (unknownCommits !== undefined && (faults > 0 || unknownCommits > 0)) {
    const commits = unknownCommits === 0 ? 'no commit' : counted(unknownCommits, 'commit');
    parts.push(`${commits} with an unknown outcome`);
  }
  if (verifications > 0 && isConserved)
    parts.push(`money conserved in ${counted(verifications, 'verification')}`);
  if (verifications > 0 || breaches.total > 0) {
    // In a valid run, every panic is one that `--known-panic=expect` accepts.
    parts.push(describeBreaches(coverage, 'expected panic'));
  }
  return parts.join('; ');
}

/** `41 quota breaches: 28 spilled, 13 cancelled, no panic`, and for the ledger what caused them. */
function describeBreaches(
  { breaches, verificationBreaches }: Pick<Coverage, 'breaches' | 'verificationBreaches'>,
  panic = 'panic',
): string {
  const { total, panicked } = breaches;
  if (total === 0) return 'no quota breach';
  const outcomes = outcomesWithoutPanic(breaches);
  outcomes.push(panicked === 0 ? 'no panic' : counted(panicked, panic));
  const causes = verificationBreaches ? `; ${describeCauses(total, verificationBreaches)}` : '';
  return `${counted(total, 'quota breach')}: ${outcomes.join(', ')}${causes}`;
}

function describeCauses(total: number, own: BreachCounts): string {
  if (own.total === 0) return 'none from the verification';
  if (own.total === total) return 'all from the verification';
  const outcomes = describeOutcomes(own);
  return `${count(own.total)} from the verification (${outcomes}), ${count(total - own.total)} from other statements`;
}
