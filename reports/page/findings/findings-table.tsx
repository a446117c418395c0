import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { issueUrl } from '../../bug-report/finding-words.ts';
import { describeKnown } from '../../bug-report/findings-text.ts';
import { triggerOf } from '../../bug-report/trigger.ts';
import type { FindingOrigin } from '../../model/finding-origin.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { goToSection } from '../parts/sections.ts';
import { type Columns, Table } from '../parts/table.tsx';

export interface FindingsProps {
  readonly findings: readonly ContractFinding[];
  readonly origin: FindingOrigin;
}

const REPEATS = [
  'repeats',
  'num tight',
  ({ rate }: ContractFinding) => rate && `${rate.failed} of ${rate.of}`,
] as const;
const STATUS = ['status', 'tight', (finding: ContractFinding) => <Status {...finding} />] as const;

/** A row for each finding, with its trigger and a link to its card. */
export function FindingsTable({ findings, origin }: FindingsProps): JSX.Element {
  const hasExpected = findings.some(({ isExpected }) => isExpected);
  const columns: Columns<ContractFinding> = [
    ['#', 'num', (finding) => findings.indexOf(finding) + 1],
    ['finding', 'signature', (finding) => <CardLink {...finding} />],
    ['trigger', 'trigger', (finding) => triggerOf(finding) ?? 'unknown'],
    ['seen', 'num', (finding) => count(finding.count)],
    // The simulation has none of TiDB's defects, and measures no rate.
    ...(origin.isSimulated ? [hasExpected && STATUS] : [REPEATS, STATUS]),
  ];
  return (
    <ScrollBox label="Findings and their triggers">
      <Table class="findings-table" columns={columns} rows={findings} />
    </ScrollBox>
  );
}

function CardLink({ name, signature }: ContractFinding): JSX.Element {
  return (
    <button type="button" onClick={() => goToSection(name)}>
      {signature}
    </button>
  );
}

function Status({ isExpected, knownDefect, regression = 'new' }: ContractFinding): JSX.Element {
  if (knownDefect === undefined)
    return isExpected ? <span>expected</span> : <b class="invalid">{regression}</b>;
  const { issue, description } = knownDefect;
  const words = describeKnown(knownDefect);
  return (
    <span title={description}>
      {isExpected && 'expected, '}
      {issue === undefined ? words : <a href={issueUrl(issue)}>{words}</a>}
    </span>
  );
}
