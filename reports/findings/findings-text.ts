import { count, counted } from '../../base/counted.ts';
import type { BriefFinding, KnownDefect } from '../../checker/contract/finding.ts';
import { oneLine } from '../text/terminal.ts';

/** `3 findings: 2 new, 1 expected, worst first`. */
export function findingsHeading(findings: readonly BriefFinding[]): string {
  const expected = findings.filter(({ isExpected }) => isExpected).length;
  const known = findings.filter(({ knownDefect }) => knownDefect).length;
  const all = counted(findings.length, 'finding');
  const counts =
    expected === 0 ? all : `${all}: ${findings.length - expected} new, ${expected} expected`;
  if (known === 0) return `${counts}, worst first`;
  return `${counts}, ${known} known in TiDB${known < findings.length ? ', unknown ones first' : ''}`;
}

/** A line for each finding, for the terminal; none without findings. */
export function findingsLines(findings: readonly BriefFinding[] = []): string[] {
  if (findings.length === 0) return [];
  const lines = findings.map(({ signature, count: times, rate, isExpected, knownDefect }) => {
    const remarks = [
      isExpected ? 'expected' : rate && `repeats ${rate.failed} of ${rate.of}`,
      knownDefect && describeKnown(knownDefect),
    ].filter(Boolean);
    const remark = remarks.length === 0 ? '' : ` (${remarks.join('; ')})`;
    return `${count(times).padStart(6)}× ${oneLine(signature)}${remark}`;
  });
  return [`${findingsHeading(findings)}:`, ...lines];
}

export function describeKnown({ issue }: KnownDefect): string {
  return issue === undefined ? 'known, without an issue' : `known: issue ${issue}`;
}
