/** The findings of a run with a base: a line for each that fails the run, and one for all the rest. */

import { count, counted } from '../../base/counted.ts';
import type { BriefFinding, Rate } from '../../checker/contract/finding.ts';
import { oneLine } from '../terminal/terminal.ts';
import { fill } from '../terminal/wrap.ts';

const LINE_COLUMNS = 80;
const RATE_COLUMNS = '30 of 30  '.length;

export function comparedLines(findings: readonly BriefFinding[]): string[] {
  const failing = findings.filter(({ isExpected }) => !isExpected);
  const others = findings.filter(({ isExpected }) => isExpected);
  return [
    ...(failing.length > 0 ? [columns('on build', 'on base', 'finding that fails the run')] : []),
    ...failing.flatMap(failingLines),
    ...(others.length > 0 ? [describeOthers(others, failing.length > 0)] : []),
  ];
}

function columns(build: string, base: string, text: string): string {
  return build.padEnd(RATE_COLUMNS) + base.padEnd(RATE_COLUMNS) + text;
}

/** A long signature goes on in its own column. */
function failingLines({ signature, label }: BriefFinding): string[] {
  const rateText = (rate?: Rate): string => (rate?.of ? `${rate.failed} of ${rate.of}` : '-');
  const remarks = [
    label?.name === 'regression' ? undefined : (label?.name ?? 'not compared'),
    label?.changedLine?.split('/').at(-1),
  ].filter(Boolean);
  const words = oneLine(signature).split(' ');
  if (remarks.length > 0) words.push(oneLine(`(${remarks.join(', ')})`));
  const [first = '', ...rest] = fill(words, LINE_COLUMNS - 2 * RATE_COLUMNS, '');
  return [
    columns(rateText(label?.build), rateText(label?.base), first),
    ...rest.map((line) => columns('', '', line)),
  ];
}

/** The first line of the result has counted the labels. */
function describeOthers(findings: readonly BriefFinding[], hasFailing: boolean): string {
  const all = counted(findings.length, hasFailing ? 'other finding' : 'finding');
  const known = findings.filter(({ knownDefect }) => knownDefect).length;
  const open = findings.filter(
    ({ label, knownDefect }) => label?.isCutShort && knownDefect === undefined,
  ).length;
  const parts = [
    known > 0 && `${count(known)} known in TiDB`,
    open > 0 && `${count(open)} left for replay to decide`,
  ].filter(Boolean);
  const verb = findings.length > 1 ? 'pass' : 'passes';
  return `${all} ${verb}${parts.length > 0 ? `: ${parts.join(', ')}` : ''}`;
}
