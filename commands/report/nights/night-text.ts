/** A night as a job summary, and as the title and the body of an issue. */

import { quoted } from '../../../base/format-command.ts';
import { codeBlock, folded, jobSummary, markdown } from '../../../reports/ci/github.ts';
import { scenarioBlock } from '../../../reports/ci/scenario-block.ts';
import { describeLead } from '../../../reports/failures/describe.ts';
import { countNovelties } from '../../../reports/failures/novelty.ts';
import { joined, shortened } from '../../../reports/terminal/terminal.ts';
import { KNOWN_ISSUE } from '../../../reports/wording/panics.ts';
import { asSentence } from '../../../reports/wording/wording.ts';
import { subjectOfSoak } from '../../../runner/soak/summary/soak-totals.ts';
import { failureDetails, failureOverview } from '../../soak/failures-github.ts';
import { coverageBlock, notSeenBlocks, outcomeOfSoak } from '../../soak/soak-github.ts';
import { notSeenInNight } from './last-night.ts';
import type { Night, NightSoak } from './read-night.ts';

/** Every title contains it, and the workflow finds its open issue by it. */
export const ISSUE_SUBJECT = 'nightly Wavetank soak failed';
export const ARTIFACT = 'wavetank';

const SOAKS_NAMED = 4;
const TREND_CHARS = 300;
const ERROR_LINES = 8;
/** GitHub allows 256 characters in the title of an issue. */
const HARM_CHARS = 150;
/** GitHub allows 65,536 characters in the body, and the body is passed as one argument. */
const BODY_BYTES = 60_000;

const NO_HISTORY =
  'The history has no earlier night, so there is no trend, and no failure can be called new.';

export interface NightText {
  readonly summary: string;
  readonly title: string;
  readonly body: string;
}

export function textOfNight(night: Night): NightText {
  const { verdict, results, soaks } = night;
  const screen = [
    ...(results ? failureOverview(results) : []),
    ...problemBlocks(night),
    soaks.length > 0 ? 'Soaks:' : '',
    soaks.slice(0, SOAKS_NAMED).map(soakLine).join('\n'),
    scenarioBlock(soaks.flatMap(({ report }) => report.scenarios ?? [])),
    ...remarkBlocks(night),
  ];
  const otherSoaks = soaks.slice(SOAKS_NAMED).map(soakLine).join('\n');
  const details = [
    ...(results ? failureDetails(results) : []),
    otherSoaks && folded('The other soaks', [otherSoaks]),
    ...soaks.map(({ name, report }) => coverageBlock(`What ${name} tested`, report)),
  ];
  const lead = leadOfNight(night);
  const inIssue = screen.map(withoutReferences);
  return {
    summary: jobSummary(verdict, lead, [...screen, artifactBlock(night), ...details]),
    title: titleOfIssue(night),
    body: jobSummary(verdict, lead, inIssue, BODY_BYTES).trimEnd(),
  };
}

/** `no regression against v8.5.3; 17 findings are inherited`; empty without `--base`. */
function answerOfBase(soaks: readonly NightSoak[]): string {
  const answers = soaks.map(({ name, report: { base } }) =>
    base && soaks.length > 1 ? `${name}: ${base.answer}` : base?.answer,
  );
  return joined(answers, '; ');
}

function leadOfNight({ verdict, results, soaks, notes }: Night): string {
  if (results === undefined) return 'no soak has a result';
  const isIncomplete = verdict !== results.verdict;
  const rest = verdict === 'valid' ? 'this night passed' : 'a soak has no verdict';
  const parts = [
    results.lead,
    answerOfBase(soaks),
    notes.some(({ isOwnBase }) => isOwnBase) && 'this commit was its own base',
    isIncomplete && 'the night did not finish',
  ];
  return joined(parts, '; ') || rest;
}

/** `Lost data in seed 7: the nightly Wavetank soak failed (2 new failures, 1 known)`. */
function titleOfIssue({ verdict, results }: Night): string {
  if (verdict === 'valid') return `The ${ISSUE_SUBJECT}: passed last night`;
  const harm = results?.verdict === 'invalid' ? describeLead(results.harms) : '';
  const counts = results && countNovelties(results.failures, results.earlierSoaks > 0);
  const title = joined([shortened(harm, HARM_CHARS), `the ${ISSUE_SUBJECT}`], ': ');
  return asSentence(joined([title, counts && `(${counts})`], ' '));
}

function problemBlocks({ failedSteps, notes }: Night): string[] {
  const steps = failedSteps.map(markdown).join(', ');
  const errors = notes.filter(({ kind }) => kind === 'error').slice(0, 2);
  const [noun, pronoun] = failedSteps.length === 1 ? ['step', 'its'] : ['steps', 'their'];
  return [
    steps && `The ${noun} **${steps}** failed. The job's log has ${pronoun} output.`,
    ...errors.flatMap(({ text }) => ['A soak ended with an error:', codeBlock('text', ends(text))]),
  ];
}

/** An error begins with the problem, and ends with what to do or where the logs are. */
function ends(text: string): string {
  const lines = text.split('\n').map((line) => shortened(line, 300));
  if (lines.length <= ERROR_LINES) return lines.join('\n');
  return [...lines.slice(0, ERROR_LINES / 2), '…', ...lines.slice(-ERROR_LINES / 2)].join('\n');
}

function soakLine({ name, report, hasEnded }: NightSoak): string {
  const outcome = joined([outcomeOfSoak(report), !hasEnded && 'killed before its end'], '; ');
  return `- **${markdown(name)}**, ${markdown(`${subjectOfSoak(report)}: ${outcome}`)}`;
}

function remarkBlocks({ results, soaks, trend, notes }: Night): string[] {
  const remarks = notes.filter(({ kind }) => kind === 'remark').map(({ text }) => markdown(text));
  if (results === undefined) return remarks;
  const hasMetPanic = soaks.some(({ report }) => report.metKnownPanic && !report.scenarios);
  return [
    ...remarks,
    hasMetPanic ? `This night ${KNOWN_ISSUE.met}.` : '',
    ...notSeenBlocks(notSeenInNight(results)),
    trend === undefined ? NO_HISTORY : markdown(`Trend: ${shortened(trend, TREND_CHARS)}.`),
  ];
}

function artifactBlock({ artifactUrl, out }: Night): string {
  const { GITHUB_RUN_ID: run } = process.env;
  if (artifactUrl === undefined || run === undefined) return '';
  return (
    `The reports are in [the artifact](${artifactUrl}); start with \`index.html\`. To use their ` +
    `commands, run \`gh run download ${run} --name ${ARTIFACT} --dir ${quoted(out)}\` in a checkout of this commit.`
  );
}

/** In an issue, `@name` notifies a person, and `#11`, `GH-11` or a URL links to another issue. */
const REFERENCE = /[@#](?=\w)|(?:\bGH-|\/issues\/|\/pull\/)(?=\d)/gi;

function withoutReferences(block: string): string {
  return block.startsWith('```') ? block : block.replace(REFERENCE, '$&&#8203;');
}
