import type { VerdictKind } from '../../checker/checker.ts';
import type { SoakReport } from '../../commands/soak/soak-report.ts';
import type { RunReport } from '../model/run-report.ts';
import { seededDefects, signed, violatedOrNot } from '../wording.ts';

/** Output of a command that GitHub shows in a workflow. */
export interface GithubNote {
  /** Markdown for the page of the job. */
  readonly summary: string;
  /** Workflow commands, one for each failure: they mark the job; empty if there is none. */
  readonly annotations: string;
}

interface Failure {
  readonly title: string;
  readonly sentence: string;
  readonly details: readonly string[];
  readonly command: string;
}

export function githubNoteOfRun(report: RunReport): GithubNote {
  const { summary, headline } = report;
  const title = `${summary.case} on ${summary.profile}, seed ${summary.seed}`;
  if (headline === undefined) return note(summary.verdict, title, summary.cause, []);
  const { sentence, violated, rule } = headline;
  const broken = rule && `${violatedOrNot(summary.verdict)}: ${violated}, ${rule}.`;
  const details = [broken, seededDefects(summary)].filter((line) => line !== '');
  const failure = { title, sentence, details, command: report.replayCommand };
  return note(summary.verdict, title, '', [failure]);
}

/** A soak for GitHub: each kind of failure with the first seed that has it. */
export function githubNoteOfSoak({ verdict, cause, ...soak }: SoakReport): GithubNote {
  const failures = soak.failures.map((group) => ({
    title: `${group.check}, seed ${group.seeds[0] ?? '?'}`,
    sentence: group.cause,
    details: group.count === 1 ? [] : [`Seen with ${group.count} seeds.`],
    command: group.command,
  }));
  return note(verdict, `soak of ${soak.case}, seeds ${soak.seeds.range}`, cause, failures);
}

function note(verdict: VerdictKind, title: string, text: string, failures: Failure[]): GithubNote {
  const level = verdict === 'invalid' ? 'error' : 'warning';
  const parts = [
    `### ${signed(verdict)}: ${markdown(title)}`,
    ...(text === '' ? [] : [markdown(text)]),
    ...failures.flatMap(({ sentence, details, command }) => [
      `**${markdown(sentence)}**`,
      ...details.map(markdown),
      `\`\`\`sh\n${command}\n\`\`\``,
    ]),
  ];
  return {
    summary: `${parts.join('\n\n')}\n`,
    annotations: failures
      .map(({ title: name, sentence }) => `::${level} title=${property(name)}::${data(sentence)}\n`)
      .join(''),
  };
}

/** Text that must not be taken for markup. */
function markdown(text: string): string {
  return text.replace(/[\\`*_{}[\]<>#|]/g, '\\$&').replace(/\s+/g, ' ');
}

/** The value of a workflow command, which ends with its line. */
function data(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

/** A property of one, which ends with a comma or two colons. */
function property(text: string): string {
  return data(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
