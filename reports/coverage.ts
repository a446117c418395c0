import { count, counted } from '../base/counted.ts';
import type { BreachCounts, Coverage } from './model/coverage.ts';

/**
 * The evidence behind a valid verdict: `12,832 transfers under 31 faults; money conserved in 203
 * verifications; 41 quota breaches: 28 spilled, 13 cancelled, no panic`. Only for valid runs, or a
 * sum of them, because it claims that the verifications found the right total.
 */
export function describeCoverage(coverage: Coverage): string {
  const { transfers, operations, faults, verifications, breaches } = coverage;
  const work = [];
  if (transfers > 0) work.push(counted(transfers, 'transfer'));
  if (operations > 0 || transfers === 0) {
    work.push(counted(operations, transfers > 0 ? 'other operation' : 'operation'));
  }
  const conditions = faults === 0 ? 'without faults' : `under ${counted(faults, 'fault')}`;
  const parts = [`${work.join(' and ')} ${conditions}`];
  if (verifications > 0) parts.push(`money conserved in ${counted(verifications, 'verification')}`);
  if (verifications > 0 || breaches.total > 0) {
    // In a valid run, every panic is one that `--known-panic=expect` accepts.
    parts.push(describeBreaches(breaches, 'expected panic'));
  }
  return parts.join('; ');
}

/** `41 quota breaches: 28 spilled, 13 cancelled, no panic`. */
export function describeBreaches(breaches: BreachCounts, panic = 'panic'): string {
  const { total, spilled, cancelled, panicked } = breaches;
  if (total === 0) return 'no quota breach';
  const other = total - spilled - cancelled - panicked;
  const outcomes = degradations(breaches);
  if (other > 0) outcomes.push(`${count(other)} other`);
  outcomes.push(panicked === 0 ? 'no panic' : counted(panicked, panic));
  return `${counted(total, 'quota breach')}: ${outcomes.join(', ')}`;
}

/** Beside statements that spilled before their cancellation, "0 spilled" would be misleading. */
function degradations({ spilled, cancelled, cancelledAfterSpill: both = 0 }: BreachCounts) {
  if (spilled > 0 || both === 0) {
    return [`${count(spilled)} spilled`, `${count(cancelled)} cancelled`];
  }
  const rest = both < cancelled ? [`${count(cancelled - both)} cancelled without a spill`] : [];
  return [`${count(both)} spilled and ${both === 1 ? 'was' : 'were'} then cancelled`, ...rest];
}
