import { count, counted } from '../../base/counted.ts';
import type { BriefFinding } from '../../checker/contract/finding.ts';
import { oneLine } from '../text/terminal.ts';

/** `3 findings: 2 new, 1 expected`. */
export function countFindings(findings: readonly BriefFinding[]): string {
  const expected = findings.filter(({ isExpected }) => isExpected).length;
  const all = counted(findings.length, 'finding');
  return expected === 0 ? all : `${all}: ${findings.length - expected} new, ${expected} expected`;
}

/** A line for each finding, for the terminal; none without findings. */
export function findingsLines(findings: readonly BriefFinding[] = []): string[] {
  if (findings.length === 0) return [];
  const lines = findings.map(({ signature, count: times, rate, isExpected }) => {
    const remark = isExpected
      ? ' (expected)'
      : rate
        ? ` (repeats ${rate.failed} of ${rate.of})`
        : '';
    return `${count(times).padStart(6)}× ${oneLine(signature)}${remark}`;
  });
  return [`${countFindings(findings)}, worst first:`, ...lines];
}
