import { TIDB_DEFECTS, type TidbDefect } from '../../checker/contract/tidb-defects.ts';
import { issueUrl } from '../../reports/bug-report/finding-words.ts';
import { code, table } from './markdown.ts';

/** The defects of TiDB, each with its script and its public report. */
export function defectTable(): string {
  const rows = TIDB_DEFECTS.map((one) => [
    signaturesOf(one),
    one.description,
    versionsOf(one),
    reportOf(one),
  ]);
  return table(['signature', 'defect', 'versions', 'public report'], rows);
}

function signaturesOf({ signatures: [first, ...others], script }: TidbDefect): string {
  const linked = script ? `[${code(first)}](../../examples/tidb-defects/${script})` : code(first);
  return [linked, ...others.map(code)].join(', ');
}

function versionsOf({ since, fixedIn }: TidbDefect): string {
  const limits = [since && `from ${since}`, fixedIn && `fixed in ${fixedIn.join(' and ')}`];
  return limits.filter(Boolean).join(', ') || 'all';
}

function reportOf({ issue, remark, isNotSearched }: TidbDefect): string {
  if (issue === undefined) return isNotSearched ? 'not searched' : 'none found';
  return `[${issue}](${issueUrl(issue)})${remark ? ` (${remark})` : ''}`;
}
