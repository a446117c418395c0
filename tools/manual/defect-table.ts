import { TIDB_DEFECTS, type TidbDefect } from '../../checker/contract/tidb-defects.ts';
import { issueUrl } from '../../reports/bug-report/finding-words.ts';
import { code, table } from './markdown.ts';

/** The defects of TiDB that a reader can reproduce with a script, each with its public report. */
export function defectTable(): string {
  const rows = TIDB_DEFECTS.filter(({ script }) => script !== undefined).map((one) => [
    linkTo(one),
    one.description,
    versionsOf(one),
    reportOf(one),
  ]);
  return table(['signature', 'defect', 'versions', 'public report'], rows);
}

function linkTo({ signatures: [first], script }: TidbDefect): string {
  return `[${code(first)}](../../examples/tidb-defects/${script})`;
}

function versionsOf({ since, fixedIn }: TidbDefect): string {
  const limits = [since && `from ${since}`, fixedIn && `fixed in ${fixedIn.join(' and ')}`];
  return limits.filter(Boolean).join(', ') || 'all';
}

function reportOf({ issue, remark, isNotSearched }: TidbDefect): string {
  if (issue === undefined) return isNotSearched ? 'not searched' : 'none found';
  return `[${issue}](${issueUrl(issue)})${remark ? ` (${remark})` : ''}`;
}
