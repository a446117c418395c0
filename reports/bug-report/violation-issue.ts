import { clockMs } from '../../base/virtual-time.ts';
import type { Evidence } from '../../rules/evidence.ts';
import type { ServerEvidence, ServerStatement } from '../../rules/server-evidence.ts';
import type { RunReport } from '../model/run-report.ts';
import type { Headline } from '../model/run-summary.ts';
import { faultsAround } from '../wording/plan-outcome.ts';
import { type EvidenceTable, evidenceTables, sqlLine } from '../wording/server-evidence.ts';
import { asSentence } from '../wording/wording.ts';
import { fenced } from './issue-text.ts';
import { TITLE_CHARACTERS } from './trigger.ts';

interface ReportedViolation extends Pick<Headline, 'sentence' | 'rule'> {
  readonly evidence: Evidence;
  readonly faults: string | undefined;
}

/** Those with statements that a real TiDB has received, the one that leads the result first. */
function violationsToReport(report: RunReport): ReportedViolation[] {
  const { headline, checks, rules, faults, summary, firstViolation: first } = report;
  const isTidb = summary.servers !== undefined && summary.profile.includes('TiDB');
  const isReportable = (evidence: Evidence | undefined): evidence is Evidence =>
    evidence?.servers !== undefined || (isTidb && evidence?.script !== undefined);
  const { evidence: ofHeadline } = headline ?? {};
  const leading =
    headline && isReportable(ofHeadline)
      ? [
          {
            ...headline,
            evidence: ofHeadline,
            faults: first && faultsAround(faults, first.atUs, first.beganUs),
          },
        ]
      : [];
  const others = checks.flatMap(({ name, verdict, cause, evidence, atUs }) => {
    if (verdict !== 'invalid' || !isReportable(evidence)) return [];
    if (leading.some((one) => one.evidence.observed === evidence.observed)) return [];
    const around = atUs === undefined ? undefined : faultsAround(faults, atUs);
    return [{ sentence: cause, rule: rules[name] ?? name, evidence, faults: around }];
  });
  return [...leading, ...others];
}

/** `issue.md` of a run and its further bug reports, in TiDB's template. */
export function violationIssues(report: RunReport): string[] {
  return violationsToReport(report).map((violation) => issueOf(violation, report));
}

function issueOf(violation: ReportedViolation, report: RunReport): string {
  const { summary, contract } = report;
  const { expected, observed, servers, script = [] } = violation.evidence;
  const versions = [contract?.origin.build, ...(summary.servers?.versions ?? [summary.profile])];
  const sentence = withoutLinks(asSentence(violation.sentence));
  const title = titleIn(sentence);
  const parts = [
    `## ${title}`,
    title !== sentence && `${sentence}.`,
    '### 1. Minimal reproduce step (Required)',
    'This Wavetank command found it. It depends on timing, so it may take several runs:',
    fenced(report.replayCommand, 'sh'),
    violation.faults,
    `The statements of the ${servers ? 'transactions' : 'client'}, in the order in which they were sent:`,
    fenced(servers ? statementsOf(servers) : script.join('\n'), 'sql'),
    '### 2. What did you expect to see? (Required)',
    `${asSentence(violation.rule)}:`,
    fenced(expected),
    '### 3. What did you see instead (Required)',
    fenced(observed),
    ...(servers ? timingsOf(servers).map(withoutLinks) : []),
    servers && fenced(evidenceTables(servers).map(tableText).join('\n\n')),
    '### 4. What is your TiDB version? (Required)',
    fenced(versions.filter(Boolean).join('\n')),
  ];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}

/** GitHub would turn the number of an operation into a link to an issue. */
function withoutLinks(text: string): string {
  return text.replaceAll('#', '');
}

/** The leading clauses of a sentence that fit a title, without its remarks in parentheses. */
function titleIn(sentence: string): string {
  if (sentence.length <= TITLE_CHARACTERS) return sentence;
  const text = sentence.replaceAll(/ \([^()]*\)/g, '');
  if (text.length <= TITLE_CHARACTERS) return text;
  const start = text.slice(0, TITLE_CHARACTERS - 1);
  return /^(.{20,})[,:;] /s.exec(start)?.[1] ?? `${start.replace(/ \S*$/, '')}…`;
}

/** How the commit of each other transaction relates in time to the first, such as a wrong read. */
function timingsOf({ transactions: [first, ...others] }: ServerEvidence): string[] {
  const [earliest] = first?.statements ?? [];
  if (first === undefined || earliest === undefined) return [];
  return others.flatMap(({ name, statements }) => {
    const last = statements.at(-1);
    if (last === undefined) return [];
    const subject = `The last statement of ${name} (${periodOf(last)})`;
    const overlapped = first.statements.filter(
      ({ fromUs, untilUs }) => fromUs < last.untilUs && last.fromUs < untilUs,
    );
    if (overlapped.length > 0)
      return `${subject} overlapped ${first.name} (${overlapped.map(periodOf).join('; ')}).`;
    return last.untilUs <= earliest.fromUs
      ? `${subject} ended before ${first.name} began, at ${clockMs(earliest.fromUs)}.`
      : `${subject} was sent after ${first.name} began, at ${clockMs(earliest.fromUs)}.`;
  });
}

function periodOf({ sql, fromUs, untilUs }: ServerStatement): string {
  return `${/^\w*/.exec(sqlLine(sql))?.[0]}, ${clockMs(fromUs)} to ${clockMs(untilUs)}`;
}

function statementsOf({ transactions }: ServerEvidence): string {
  return transactions
    .flatMap(({ name, statements }) => statements.map((statement) => ({ name, ...statement })))
    .sort((a, b) => a.fromUs - b.fromUs)
    .map(
      ({ name, fromUs, untilUs, sql, result }) =>
        `/* ${clockMs(fromUs)} to ${clockMs(untilUs)} ${name} */ ${sqlLine(sql)}; -- ${result}`,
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
