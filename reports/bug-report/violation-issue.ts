import { clockMs } from '../../base/virtual-time.ts';
import type { ServerEvidence } from '../../rules/server-evidence.ts';
import type { RunReport } from '../model/run-report.ts';
import type { Headline } from '../model/run-summary.ts';
import { type EvidenceTable, evidenceTables, sqlLine } from '../server-evidence.ts';
import { faultsAround } from '../text/plan-outcome.ts';
import { asSentence } from '../wording.ts';
import { fenced } from './issue-text.ts';

interface ReportedViolation extends Pick<Headline, 'sentence' | 'rule' | 'evidence'> {
  readonly faults: string | undefined;
}

/** The violation that leads the result, or else another one, if it has evidence from servers. */
function violationToReport(report: RunReport): ReportedViolation | undefined {
  const { headline, checks, rules, faults, firstViolation: first } = report;
  if (headline?.evidence?.servers !== undefined)
    return { ...headline, faults: first && faultsAround(faults, first.atUs, first.beganUs) };
  const other = checks.find(({ verdict, evidence }) => verdict === 'invalid' && evidence?.servers);
  if (other?.evidence === undefined) return undefined;
  const { name, cause, evidence, atUs } = other;
  const around = atUs === undefined ? undefined : faultsAround(faults, atUs);
  return { sentence: cause, rule: rules[name] ?? name, evidence, faults: around };
}

/** `issue.md` of a run, in TiDB's template. Undefined without evidence from real servers. */
export function violationIssue(report: RunReport): string | undefined {
  const { summary, contract } = report;
  const violation = violationToReport(report);
  if (violation?.evidence?.servers === undefined) return undefined;
  const { expected, observed, servers } = violation.evidence;
  const versions = [contract?.origin.build, ...(summary.servers?.versions ?? [summary.profile])];
  const parts = [
    // GitHub would turn the number of an operation into a link to an issue.
    `## ${asSentence(violation.sentence).replaceAll('#', '')}`,
    '### 1. Minimal reproduce step (Required)',
    'This Wavetank command found it. It depends on timing, so it may take several runs:',
    fenced(report.replayCommand, 'sh'),
    violation.faults,
    'The statements of the transactions, in the order in which they were sent:',
    fenced(statementsOf(servers), 'sql'),
    '### 2. What did you expect to see? (Required)',
    `${asSentence(violation.rule)}:`,
    fenced(expected),
    '### 3. What did you see instead (Required)',
    fenced(observed),
    fenced(evidenceTables(servers).map(tableText).join('\n\n')),
    '### 4. What is your TiDB version? (Required)',
    fenced(versions.filter(Boolean).join('\n')),
  ];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}

function statementsOf({ transactions }: ServerEvidence): string {
  return transactions
    .flatMap(({ name, statements }) => statements.map((statement) => ({ name, ...statement })))
    .sort((a, b) => a.fromUs - b.fromUs)
    .map(
      ({ name, fromUs, sql, result }) =>
        `/* ${clockMs(fromUs)} ${name} */ ${sqlLine(sql)}; -- ${result}`,
    )
    .join('\n');
}

function tableText({ title, columns, rows }: EvidenceTable): string {
  if (rows.length === 0) return title;
  const all = [columns, ...rows];
  const widths = columns.map((_, at) => Math.max(...all.map((row) => row[at]?.length ?? 0)));
  const lines = all.map((row) => row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('  '));
  return [title, ...lines.map((line) => `  ${line.trimEnd()}`)].join('\n');
}
