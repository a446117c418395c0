import { counted } from '../../base/counted.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import { repeatCommand } from '../bug-report/repro-commands.ts';
import { describeAffected } from '../failures/describe.ts';
import { harmsOfRun } from '../failures/of-run.ts';
import type { RunReport } from '../model/run-report.ts';
import type { FailureAdvice, Headline } from '../model/run-summary.ts';
import { rowsOfRun } from '../summary/run-rows.ts';
import { describeAllHarms, leadOfRun, titleOfRun } from '../summary/run-title.ts';
import { earlyEndOf } from '../summary/standing.ts';
import { printable } from '../terminal/printable.ts';
import { joined, oneLine, shortened } from '../terminal/terminal.ts';
import { headlineLines } from '../text/evidence-text.ts';
import { linesOfRow } from '../text/row-lines.ts';
import { describeLabel } from '../wording/base-answer.ts';
import { entryLines, howToAccept, WAVETANK_DEFECT } from '../wording/expected.ts';
import { panicLine } from '../wording/panics.ts';
import { testedByRun } from '../wording/target-name.ts';
import { seededDefects, signed, violatedOrNot } from '../wording/wording.ts';

/** A cause may quote thousands of rows. The report has it in full. */
const LINE_CHARS = 1000;
const CODE_CHARS = 8000;
/** GitHub allows a step 1 MiB, which several commands may share. */
const SUMMARY_BYTES = 256 * 1024;
const FINDINGS_NAMED = 3;
const LEFT_OUT = 'The rest is left out, because GitHub limits the size. The report has all of it.';

/** The result of a command, formatted for GitHub Actions. */
export interface GithubNote {
  /** Markdown for the job summary. */
  readonly summary: string;
  /** Workflow commands that annotate the job, one line per failure. */
  readonly annotations: string;
}

export function githubNoteOfRun(report: Omit<RunReport, 'series' | 'keyOperations'>): GithubNote {
  const { summary, headline } = report;
  const { verdict } = summary;
  const title = titleOfRun(summary, testedByRun(summary));
  const { harms, relation } = leadOfRun(summary);
  const lead = harms.map(({ sentence }) => `**${markdown(sentence)}**`);
  const ending = earlyEndOf(report);
  const rows = rowsBlock(rowsOfRun(report));
  if (headline === undefined) {
    const blocks = [...lead, rows || markdown(summary.cause), markdown(ending)].filter(Boolean);
    return { summary: jobSummary(verdict, title, blocks), annotations: '' };
  }
  const { sentence, violated, rule } = headline;
  const broken = rule && `${violatedOrNot(verdict)}: ${violated}, ${rule}.`;
  const [{ affected = undefined } = {}] = harmsOfRun(summary.violations ?? []);
  const details = [
    affected ? `${describeAffected(affected)}.` : '',
    panicLine(report),
    ending,
    seededDefects(summary),
  ].filter((line) => line !== '');
  const findings = findingBlocks(report);
  const blocks = [
    ...lead,
    relation ? markdown(`${relation}: ${sentence}`) : `**${markdown(sentence)}**`,
    ...details.map(markdown),
    ...(findings.length === 0 ? ['To repeat it:', shellBlock(report.replayCommand)] : findings),
    folded('Details', [
      ...[broken, describeAllHarms(summary)].map(markdown),
      rows,
      ...evidenceBlocks(headline),
      ...adviceBlocks(summary),
      ...(findings.length === 0
        ? []
        : ['To repeat the whole run:', shellBlock(report.replayCommand)]),
    ]),
  ];
  return {
    summary: jobSummary(verdict, title, blocks),
    annotations: annotation(verdict, title, harms.at(-1)?.sentence ?? sentence),
  };
}

/** The findings on real servers that fail a run, each with the command that repeats it alone. */
function findingBlocks({ contract }: Pick<RunReport, 'contract'>): string[] {
  if (contract === undefined || contract.origin.isSimulated) return [];
  const failing = contract.findings.filter(({ isExpected }) => !isExpected);
  const blocks = failing.map((finding) => {
    const label = finding.label && describeLabel(finding.label);
    const name = joined(
      [`**${markdown(finding.signature)}**`, label && `(${markdown(label)})`],
      ' ',
    );
    return `${name}\n\n${shellBlock(repeatCommand(finding, contract.origin))}`;
  });
  const others = blocks.slice(FINDINGS_NAMED);
  return blocks.length === 0
    ? []
    : [
        'To repeat a finding, download the results folder of this job, and run beside it:',
        ...blocks.slice(0, FINDINGS_NAMED),
        folded(counted(others.length, 'more finding'), others),
      ];
}

/**
 * A heading with the verdict, and those Markdown blocks that fit. A block is never cut, so no fence
 * stays open and no command is incomplete. The empty line ends the last of them.
 */
export function jobSummary(
  verdict: VerdictKind,
  title: string,
  blocks: readonly string[],
  mostBytes = SUMMARY_BYTES,
): string {
  const all = [`### ${signed(verdict)}: ${markdown(title)}`, ...blocks].filter(Boolean);
  let room = mostBytes - LEFT_OUT.length - 2;
  const kept = all.filter((block) => {
    const bytes = new TextEncoder().encode(block).length + 2;
    if (bytes > room) return false;
    room -= bytes;
    return true;
  });
  return `${[...kept, ...(kept.length < all.length ? [LEFT_OUT] : [])].join('\n\n')}\n\n`;
}

/** Blocks that the reader opens with a click; empty if all of them are. */
export function folded(title: string, blocks: readonly string[]): string {
  const content = blocks.filter(Boolean).join('\n\n');
  // The title is HTML, in which a backslash escapes nothing.
  const html = oneLine(shortened(title)).replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return content && `<details><summary>${html}</summary>\n\n${content}\n\n</details>`;
}

/** An error annotation for a failure, a warning for anything else. */
export function annotation(verdict: VerdictKind, title: string, message: string): string {
  const level = verdict === 'invalid' ? 'error' : 'warning';
  return `::${level} title=${escapeProperty(title)}::${escapeData(shortened(message, LINE_CHARS))}\n`;
}

/** Escapes text for Markdown: one line, no markup, control characters made visible. */
export function markdown(text: string): string {
  return oneLine(shortened(text, LINE_CHARS))
    .replace(/[\\`*_{}[\]<>#|~&$]/g, '\\$&')
    .replace(/\s+/g, ' ');
}

/** The details of a row name internal rules, so only the report has them. */
export function rowsBlock(rows: readonly ResultRow[]): string {
  return rows
    .filter(({ lines }) => lines.length > 0)
    .map((row) => `- **${row.name}:** ${linesOfRow(row, false).map(markdown).join('<br>')}`)
    .join('\n');
}

export function evidenceBlocks(headline: Headline | undefined): string[] {
  const lines = headlineLines(headline);
  const text = lines.map((line) => shortened(line, LINE_CHARS)).join('\n');
  return lines.length === 0 ? [] : [codeBlock('text', shortened(text, CODE_CHARS))];
}

export function adviceBlocks(advice: FailureAdvice): string[] {
  const { isWavetankDefect, acceptable } = advice;
  const entries = acceptable && codeBlock('yaml', entryLines(acceptable).join('\n'));
  return [
    ...(isWavetankDefect ? [WAVETANK_DEFECT] : []),
    ...(entries ? [`${howToAccept(advice)}:`, entries] : []),
  ];
}

export function shellBlock(command: string): string {
  return codeBlock('sh', command);
}

/** The fence is longer than any run of backticks in the text. */
export function codeBlock(language: string, text: string): string {
  const longest = (text.match(/`+/g) ?? []).reduce((most, { length }) => Math.max(most, length), 2);
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${printable(text)}\n${fence}`;
}

/** A workflow command ends at the end of its line. */
function escapeData(text: string): string {
  return printable(text).replaceAll('%', '%25').replaceAll('\n', '%0A');
}

/** A property also ends at a comma or two colons. */
function escapeProperty(text: string): string {
  return escapeData(oneLine(shortened(text)))
    .replaceAll(':', '%3A')
    .replaceAll(',', '%2C');
}
