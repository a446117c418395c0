/** The wording of expected violations, and of the way to accept one. Runs and soaks share it. */

import type { ReportedCheck } from '../model/run-report.ts';
import type { FailureAdvice } from '../model/run-summary.ts';
import { fitted, oneLine, type TextOptions } from '../terminal/terminal.ts';

export const WAVETANK_DEFECT =
  'This is a defect of Wavetank, not of TiDB: a built-in case failed on the simulation without a seeded or modelled defect.';

/** It must not seem that the entries would also accept what is never offered, such as lost data. */
export function howToAccept({ unexpected = [], acceptable = [] }: FailureAdvice): string {
  const what = acceptable.length < unexpected.length ? 'the lesser failures' : 'this failure';
  return `To let runs pass despite ${what}, append these lines to your configuration (harness.config.yaml)`;
}

/** A YAML key with its list. The lines must be neither wrapped nor indented. */
export function entryLines(entries: readonly string[]): string[] {
  return ['expected-findings:', ...entries.map((entry) => `  - ${oneLine(JSON.stringify(entry))}`)];
}

/** A terminal does not offer to accept lesser failures while one that cannot be accepted is open. */
export function acceptLines(advice: FailureAdvice, options: TextOptions): string[] {
  const { acceptable, unexpected = [] } = advice;
  if (acceptable === undefined || (acceptable.length < unexpected.length && !options.verbose))
    return [];
  return [fitted(options, `${howToAccept(advice)}:`), ...entryLines(acceptable)];
}

/** The signatures of the expected violations of a run. */
export function expectedIn(checks: readonly Pick<ReportedCheck, 'expected'>[]): string[] {
  const all = checks.flatMap(({ expected = [] }) => expected);
  return [...new Set(all.map(({ signature }) => signature))];
}

/** Empty if the check had no expected violation. */
export function describeExpected({ expected = [] }: ReportedCheck): string {
  return expected.map(({ signature, cause }) => `expected "${signature}": ${cause}`).join('; ');
}
