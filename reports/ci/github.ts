import type { VerdictKind } from '../../checker/checker.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { RunReport } from '../model/run-report.ts';
import type { FailureAdvice, Headline } from '../model/run-summary.ts';
import { rowsOfRun } from '../summary/run-rows.ts';
import { describeAllHarms, leadOfRun, titleOfRun } from '../summary/run-title.ts';
import { earlyEndOf } from '../summary/standing.ts';
import { printable } from '../terminal/printable.ts';
import { oneLine } from '../terminal/terminal.ts';
import { headlineLines } from '../text/evidence-text.ts';
import { linesOfRow } from '../text/row-lines.ts';
import { entryLines, howToAccept, WAVETANK_DEFECT } from '../wording/expected.ts';
import { panicLine } from '../wording/panics.ts';
import { testedByRun } from '../wording/target-name.ts';
import { seededDefects, signed, violatedOrNot } from '../wording/wording.ts';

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
  const details = [
    broken,
    describeAllHarms(summary),
    panicLine(report),
    ending,
    seededDefects(summary),
  ].filter((line) => line !== '');
  const blocks = [
    ...lead,
    relation ? markdown(`${relation}: ${sentence}`) : `**${markdown(sentence)}**`,
    ...details.map(markdown),
    ...(rows === '' ? [] : [rows]),
    ...evidenceBlocks(headline),
    ...adviceBlocks(summary),
    shellBlock(report.replayCommand),
  ];
  return {
    summary: jobSummary(verdict, title, blocks),
    annotations: annotation(verdict, title, harms.at(-1)?.sentence ?? sentence),
  };
}

/** A heading with the verdict, and Markdown blocks. The empty line ends the last of them. */
export function jobSummary(verdict: VerdictKind, title: string, blocks: readonly string[]): string {
  return `${[`### ${signed(verdict)}: ${markdown(title)}`, ...blocks].join('\n\n')}\n\n`;
}

/** An error annotation for a failure, a warning for anything else. */
export function annotation(verdict: VerdictKind, title: string, message: string): string {
  const level = verdict === 'invalid' ? 'error' : 'warning';
  return `::${level} title=${escapeProperty(title)}::${escapeData(message)}\n`;
}

/** Escapes text for Markdown: one line, no markup, control characters made visible. */
export function markdown(text: string): string {
  return oneLine(text)
    .replace(/[\\`*_{}[\]<>#|~&$]/g, '\\$&')
    .replace(/\s+/g, ' ');
}

export function rowsBlock(rows: readonly ResultRow[]): string {
  return rows
    .map((row) => `- **${row.name}:** ${linesOfRow(row).map(markdown).join('<br>')}`)
    .join('\n');
}

export function evidenceBlocks(headline: Headline | undefined): string[] {
  const lines = headlineLines(headline);
  return lines.length === 0 ? [] : [codeBlock('text', lines.join('\n'))];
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
function codeBlock(language: string, text: string): string {
  const longest = Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${printable(text)}\n${fence}`;
}

/** A workflow command ends at the end of its line. */
function escapeData(text: string): string {
  return printable(text).replaceAll('%', '%25').replaceAll('\n', '%0A');
}

/** A property also ends at a comma or two colons. */
function escapeProperty(text: string): string {
  return escapeData(oneLine(text)).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
