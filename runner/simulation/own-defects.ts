/** Tells the failures that the simulation has on purpose from the defects of Wavetank. */

import { cancelsWithoutPanic } from '../../base/releases.ts';
import { kindNamed } from '../../cases/index.ts';
import type { CheckResult } from '../../checker/checker.ts';
import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import { UNTYPED_CANCELLATION } from '../../checker/contract/panics.ts';
import { signatureOf } from '../../checker/contract/signature.ts';
import type { RunOptions } from '../settings/options.ts';
import { targetOf } from '../settings/target.ts';
import { entryOf, isListed } from '../signatures/entry.ts';
import { identify } from '../signatures/signature.ts';

/** The signatures of the defects of TiDB that a simulated version has too. */
function modelledDefects(profile: string): string[] {
  if (cancelsWithoutPanic(profile)) return [];
  return [signatureOf({ kind: 'session panic', symptom: UNTYPED_CANCELLATION })];
}

/** A simulated failure is a known defect of TiDB only if that defect is modelled. */
export function expectedInSimulation({ expectedFindings = [], profile }: RunOptions): string[] {
  return expectedFindings.flatMap((entry) =>
    entry === KNOWN_DEFECTS ? modelledDefects(profile) : entry,
  );
}

/** Whether a run has violations, and only Wavetank can have caused them. */
export function isWavetankDefect(options: RunOptions, checks: readonly CheckResult[]): boolean {
  const isBuiltIn = targetOf(options).isSimulated && kindNamed(options.case) !== undefined;
  if (!isBuiltIn || options.bugs.length > 0) return false;
  const violated = checks.filter(({ verdict }) => verdict === 'invalid');
  return violated.length > 0 && !violated.some((check) => isModelled(check, options));
}

function isModelled(check: CheckResult, options: RunOptions): boolean {
  if (isListed(entryOf(identify(check)), modelledDefects(options.profile))) return true;
  // A healthy TiDB cancels a query that does not fit, and the user has asked to fail for that.
  if (check.name === 'ledger.verification-completes') return true;
  return check.name.startsWith(`${options.case}.`) && allowsAnomalies(options);
}

/** With these settings a healthy TiDB loses updates too. */
function allowsAnomalies({ caseOverrides }: RunOptions): boolean {
  const { isolation, readLock, txnMode } = caseOverrides;
  return isolation === 'read-committed' || (readLock === 'none' && txnMode !== 'optimistic');
}
