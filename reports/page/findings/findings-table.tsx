import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { issueUrl } from '../../bug-report/finding-words.ts';
import { describeKnown } from '../../bug-report/findings-text.ts';
import { triggerOf } from '../../bug-report/trigger.ts';
import type { FindingOrigin } from '../../model/finding-origin.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { goTo } from '../parts/tabs.ts';

export interface FindingsProps {
  readonly findings: readonly ContractFinding[];
  readonly origin: FindingOrigin;
}

interface FindingsTableProps extends FindingsProps {
  /** A finding has its number from this list. */
  readonly all: readonly ContractFinding[];
}

const REPEATS = [
  'repeats',
  'num tight',
  ({ rate }: ContractFinding) => rate && `${rate.failed} of ${rate.of}`,
] as const;

/** A row for each finding, with its trigger and a link to its card. */
export function FindingsTable({ findings, all, origin }: FindingsTableProps): JSX.Element {
  const hasStanding = findings.some((finding) => standingOf(finding) !== '');
  const hasBase = all.some(({ label }) => label);
  const status = ['status', 'status', (one: ContractFinding) => statusOf(one, hasBase)] as const;
  const columns: Columns<ContractFinding> = [
    ['#', 'num', (finding) => all.indexOf(finding) + 1],
    ['finding', 'signature', (finding) => <CardLink {...finding} />],
    ['trigger', 'trigger', (finding) => triggerOf(finding) ?? 'unknown'],
    ['seen', 'num', (finding) => count(finding.count)],
    // The simulation has none of TiDB's defects, and measures no rate.
    ...(origin.isSimulated ? [hasStanding && status] : [REPEATS, status]),
  ];
  return (
    <ScrollBox label="Findings and their triggers">
      <Table class="findings-table" columns={columns} rows={findings} />
    </ScrollBox>
  );
}

function CardLink({ name, signature }: ContractFinding): JSX.Element {
  return (
    <button type="button" onClick={() => goTo(name)}>
      {signature}
    </button>
  );
}

/** Its label against a base, or `expected`; empty for a finding that simply fails the run. */
export function standingOf({ label, isExpected }: ContractFinding): string {
  return label?.name ?? (isExpected ? 'expected' : '');
}

/** The order in which a page lists and numbers them: regressions first, accepted ones last. */
export function inPageOrder(findings: readonly ContractFinding[]): ContractFinding[] {
  const rank = (finding: ContractFinding): number =>
    finding.isExpected ? 2 : Number(standingOf(finding) !== 'regression');
  return findings.toSorted((a, b) => rank(a) - rank(b));
}

function statusOf(finding: ContractFinding, hasBase: boolean): JSX.Element {
  const { isExpected, knownDefect, regression } = finding;
  const novelty = knownDefect ? '' : (regression ?? 'new');
  const standing = standingOf(finding) || (hasBase ? 'not compared' : novelty);
  const stated = isExpected ? standing : <b class="invalid">{standing}</b>;
  if (knownDefect === undefined) return <span>{stated}</span>;
  const { issue, description } = knownDefect;
  const words = describeKnown(knownDefect);
  return (
    <span title={description}>
      {standing && [stated, ', ']}
      {issue === undefined ? words : <a href={issueUrl(issue)}>{words}</a>}
    </span>
  );
}
