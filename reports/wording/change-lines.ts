/** The words for the coverage of a change. */
import { count, counted } from '../../base/counted.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { BaseComparison } from '../model/base-comparison.ts';
import type { ChangeCoverage } from '../model/change-coverage.ts';

/** A longer list than `lines` is among the details of the row. */
const FILES_LISTED = { lines: 2, all: 20 };

/** Undefined if some of the changed code ran, or if there is none. */
export function untestedChange(coverage: ChangeCoverage | undefined): string | undefined {
  if (coverage === undefined || coverage.ran > 0 || coverage.missed === 0) return undefined;
  const isCertain =
    coverage.lostProcesses === 0 && coverage.files.every(({ isInstrumented }) => isInstrumented);
  return `none of the changed code ${isCertain ? 'ran' : 'is known to have run'}`;
}

export function changeRows(comparison: BaseComparison): ResultRow[] {
  const { coverage, whyNoCoverage, aim, whyNoAim } = comparison;
  if (coverage === undefined)
    return whyNoCoverage ? [{ name: 'change', lines: [`not measured: ${whyNoCoverage}`] }] : [];
  const { ran, missed, files, lostProcesses } = coverage;
  const listed = files.flatMap(({ path, isInstrumented, missed: numbers }) => {
    if (!isInstrumented) return `not measured: ${path}`;
    return numbers.length > 0 ? `did not run: ${path}:${rangesOf(numbers)}` : [];
  });
  const lost = `; ${counted(lostProcesses, 'server')} ended without saving coverage, so more may have`;
  const total =
    ran + missed === 0
      ? 'it has no changed line of Go that the build measures'
      : `${count(ran)} of ${counted(ran + missed, 'changed line')} ran`;
  const shown = listed.length > FILES_LISTED.lines ? [] : listed;
  const more = listed.length - FILES_LISTED.all;
  const lines = [
    total + (lostProcesses > 0 && missed > 0 ? lost : ''),
    ...(ran > 0 && aim === undefined && whyNoAim
      ? [`the search was not aimed at them: ${whyNoAim}`]
      : []),
    ...shown,
  ];
  const details = [
    ...(ran > 0 && aim ? [describeAim(aim)] : []),
    ...listed.slice(shown.length, FILES_LISTED.all),
    ...(more > 0 ? [`and ${counted(more, 'more file')}, which the JSON lists`] : []),
  ];
  return [{ name: 'change', lines, ...(details.length > 0 && { details }) }];
}

function describeAim({ reaching, compared }: NonNullable<BaseComparison['aim']>): string {
  return `${count(compared)} of ${counted(reaching, 'sampled statement')} that ran them also ran on the base`;
}

/** `3-5,9` */
function rangesOf(numbers: readonly number[]): string {
  const parts = numbers.map((number, at) => {
    if (numbers[at - 1] !== number - 1) return `,${number}`;
    return numbers[at + 1] === number + 1 ? '' : `-${number}`;
  });
  return parts.join('').slice(1);
}
