import { count, counted } from '../../base/counted.ts';
import {
  type BriefFinding,
  KNOWN_DEFECTS,
  type KnownDefect,
} from '../../checker/contract/finding.ts';
import { checkOf } from '../../rules/catalogue/index.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { oneLine } from '../terminal/terminal.ts';
import { describeLabel } from '../wording/base-answer.ts';
import { comparedLines } from './compared-lines.ts';

/** `3 findings: 2 new, 1 expected, worst first`. */
export function findingsHeading(findings: readonly BriefFinding[]): string {
  const expected = findings.filter(({ isExpected }) => isExpected);
  const unexpected = findings.filter(({ isExpected }) => !isExpected);
  const known = knownAmong(findings);
  const all = counted(findings.length, 'finding');
  const order = known === 0 ? ', worst first' : known < findings.length ? ', the others first' : '';
  if (expected.length === 0)
    return `${all}${known === 0 ? '' : `, ${known} known in TiDB`}${order}`;
  const parts = `${groupText(unexpected, 'new')}, ${groupText(expected, 'expected')}`;
  return `${all}: ${parts}${known === 0 ? order : ''}`;
}

function knownAmong(findings: readonly BriefFinding[]): number {
  return findings.filter(({ knownDefect }) => knownDefect).length;
}

/** The known findings are a part of the group, and must not look like a further one. */
function groupText(findings: readonly BriefFinding[], name: string): string {
  const known = knownAmong(findings);
  const share = known === findings.length ? 'all' : `${known} of them`;
  return `${findings.length} ${name}${known === 0 ? '' : ` (${share} known in TiDB)`}`;
}

/** A line for each finding, for the terminal; none without findings. */
export function findingsLines(findings: readonly BriefFinding[] = [], isVerbose = false): string[] {
  if (findings.length === 0) return [];
  const isCompared = findings.some(({ label }) => label);
  if (isCompared && !isVerbose) return comparedLines(findings);
  const lines = findings.map(
    ({ signature, count: times, rate, isExpected, label, knownDefect, regression }) => {
      const standing = isExpected ? 'expected' : rate && `repeats ${rate.failed} of ${rate.of}`;
      const remarks = [
        label ? describeLabel(label) : standing,
        knownDefect && describeKnown(knownDefect),
        regression,
      ].filter(Boolean);
      const remark = remarks.length === 0 ? '' : ` (${remarks.join('; ')})`;
      return `${count(times).padStart(6)}× ${oneLine(signature)}${remark}`;
    },
  );
  const heading = isCompared ? counted(findings.length, 'finding') : findingsHeading(findings);
  return [`${heading}:`, ...lines];
}

/** The line that points to the files of the findings. */
export function findingsFolderLine(
  folder: string,
  ...origins: readonly (FindingOrigin | undefined)[]
): string {
  return `${origins.every((origin) => origin?.isSimulated) ? 'scripts' : 'bug reports'}: ${folder}`;
}

export function describeKnown({ issue }: KnownDefect): string {
  return issue === undefined ? 'known, without an issue' : `known: issue ${issue}`;
}

export const EXPECT_KNOWN_DEFECTS = `Only known defects of TiDB were found. To accept them, configure expected-findings: [${KNOWN_DEFECTS}]`;

/** Whether nothing but the known defects of TiDB keeps a run from being valid. */
export function failsOnlyForKnownDefects({
  findings = [],
  checks,
}: Pick<RunSummary, 'findings' | 'checks'>): boolean {
  const failing = findings.filter(({ isExpected }) => !isExpected);
  const theirChecks = failing.map(({ rule }) => checkOf(rule));
  return (
    failing.length > 0 &&
    failing.every(({ knownDefect, label }) => knownDefect && !knownDefect.corruptsData && !label) &&
    checks.every(({ name, verdict }) => verdict === 'valid' || theirChecks.includes(name))
  );
}
