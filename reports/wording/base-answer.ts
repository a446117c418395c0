/** The words for a comparison with a base. Runs and soaks share them. */

import { count, counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { Label } from '../../rules/label.ts';
import type { Violation } from '../../rules/violation.ts';
import type { BaseComparison, ComparedBuilds } from '../model/base-comparison.ts';
import type { MarkedDiff } from '../model/change-coverage.ts';
import { joined } from '../terminal/terminal.ts';
import { changeRows, untestedChange } from './change-lines.ts';

const SHORT_HASH = 10;

export interface CoverageFacts extends Pick<BaseComparison, 'coverage' | 'whyNoCoverage'> {
  readonly diff?: readonly MarkedDiff[];
}

export type ComparisonFacts = ComparedBuilds &
  CoverageFacts &
  Pick<BaseComparison, 'statements' | 'aim' | 'whyNoAim' | 'newInherited' | 'incomplete'>;

/**
 * @param labels one for each distinct finding; undefined for one that was not repeated
 * @param isUndecided whether a run has no verdict, so that it may have missed a regression
 */
export function comparisonOf(
  facts: ComparisonFacts,
  labels: readonly (Label | undefined)[],
  isUndecided: boolean,
): BaseComparison {
  const { build, base, isIdentical, statements, incomplete, coverage, whyNoCoverage } = facts;
  const { aim, whyNoAim, newInherited = [] } = facts;
  const named = (name: Label['name'] | undefined): number =>
    labels.filter((label) => label?.name === name).length;
  const [regressions, inherited] = [named('regression'), named('inherited')];
  const [unconfirmed, unlabelled] = [named('unconfirmed'), named(undefined)];
  const failing = labels.filter((label) => label?.name === 'unconfirmed' && label.fails).length;
  const name = nameOfBase({ build, base });
  const isOpen =
    isUndecided ||
    incomplete !== undefined ||
    unlabelled + failing > 0 ||
    labels.some((label) => label?.name === 'unconfirmed' && label.isCutShort);
  const none = isOpen ? 'no confirmed regression' : 'no regression';
  const untested = untestedChange(coverage);
  const found = `${regressions > 0 ? counted(regressions, 'regression') : none} against ${name}`;
  const parts: (string | false | undefined)[] = [
    regressions === 0 && untested !== undefined ? false : found,
    untested ?? false,
    isIdentical && 'the build and the base are identical files',
    failing > 0 && `${counted(failing, 'unconfirmed finding')} ${failing > 1 ? 'fail' : 'fails'}`,
    findingsAre(unlabelled, 'not compared'),
    findingsAre(
      inherited,
      newInherited.length > 0 ? `inherited, ${count(newInherited.length)} new` : 'inherited',
    ),
    findingsAre(unconfirmed - failing, 'unconfirmed'),
    incomplete !== undefined && 'the comparison is incomplete',
  ];
  return {
    name,
    answer: joined(parts, '; '),
    build,
    base,
    ...(isIdentical && { isIdentical }),
    regressions,
    inherited,
    unconfirmed,
    unlabelled,
    ...(statements && { statements }),
    ...(coverage && { coverage }),
    ...(whyNoCoverage && { whyNoCoverage }),
    ...(aim && { aim }),
    ...(whyNoAim && { whyNoAim }),
    ...(newInherited.length > 0 && { newInherited }),
    ...(incomplete && { incomplete }),
  };
}

function findingsAre(findings: number, what: string): string | false {
  return findings > 0 && `${counted(findings, 'finding')} ${findings > 1 ? 'are' : 'is'} ${what}`;
}

function nameOfBase({ build, base }: ComparedBuilds): string {
  const isSameCommit = base.commit === build.commit;
  if (base.version !== undefined && (base.version !== build.version || isSameCommit))
    return base.version;
  return isSameCommit ? base.path : (base.commit?.slice(0, SHORT_HASH) ?? base.path);
}

/** `regression: repeats 5 of 5 on the build, 0 of 16 on the base`. */
export function describeLabel({ name, reason }: Label): string {
  return `${name}: ${reason}`;
}

/**
 * @param others the violations that no list of findings shows
 * @param soakFolder the folder in which their runs are
 */
export function baseRows(
  comparison: BaseComparison | undefined,
  others: readonly Violation[],
  soakFolder = '',
): ResultRow[] {
  if (comparison === undefined) return [];
  const { base, statements, incomplete, newInherited = [] } = comparison;
  const compared = statements
    ? `${counted(statements, 'statement')} compared under falling quotas`
    : 'no statement compared under falling quotas';
  const labelled = others.filter((one): one is Labelled => one.label !== undefined);
  const linesOf = (some: readonly Labelled[]): string[] =>
    [...groupBy(some, (violation) => reportOf(violation, soakFolder))].flatMap(([path, own]) => [
      ...own.map(labelLine),
      ...(path ? [path] : []),
    ]);
  const isFailure = ({ label }: Labelled): boolean => label.fails && label.partOf === undefined;
  const failures = labelled.filter(isFailure);
  const lines = [`${base.path}; ${incomplete ?? compared}`, ...linesOf(failures)];
  const foldedAs = failures.length > 0 && counted(failures.length, 'failure');
  const details = linesOf(labelled.filter((one) => !isFailure(one)));
  return [
    { name: 'base', lines, ...(foldedAs && { foldedAs }), ...(details.length > 0 && { details }) },
    ...(newInherited.length > 0 ? [{ name: 'new in base', lines: newInherited }] : []),
    ...changeRows(comparison),
  ];
}

type Labelled = Violation & { readonly label: Label };

function labelLine({ signature, findingSignature, label, seed }: Labelled): string {
  return `${findingSignature ?? signature}${seed ? ` in seed ${seed}` : ''} (${describeLabel(label)})`;
}

/** The findings that pass share the folder of their bug reports. Empty if the run is not saved. */
function reportOf({ variant, finding, label, runDir }: Labelled, soakFolder: string): string {
  if (!runDir) return '';
  const run = `${soakFolder}/${runDir}`;
  if (finding === undefined) return `report: ${run}/report.html`;
  return label.fails
    ? `bug report: ${run}/findings/${label.partOf ?? variant}/issue.md`
    : `bug reports: ${run}/findings`;
}
