import type { JSX } from 'preact';
import type { ComparedBuilds } from '../../model/base-comparison.ts';
import { rowsOfRun } from '../../summary/run-rows.ts';
import { leadOfRun } from '../../summary/run-title.ts';
import { NO_VIOLATION, standingOf } from '../../summary/standing.ts';
import { targetName } from '../../wording/target-name.ts';
import { lengthOfRun } from '../../wording/target-wording.ts';
import { asSentence, short } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import type { MastheadProps } from '../parts/masthead.tsx';

/** The top of a run's page: the verdict, the worst harm, its cause, and what was tested. */
export function mastheadOf({ report, files }: Run): Omit<MastheadProps, 'shortcuts'> {
  const { summary, headline } = report;
  const { verdict, sentence, isFinding } = standingOf(report);
  const { harms, relation } = leadOfRun(summary);
  const { symptom = '', suspect } = headline ?? {};
  const isSymptomUnsaid = symptom !== '' && !harms.some((one) => one.sentence.startsWith(symptom));
  const isHarmOnTile = isFinding && harms.length === 1 && verdict === 'invalid';
  const own = sentence === NO_VIOLATION ? describeSuccess(report) : sentence;
  const stated = relation ? `${relation}: ${own}` : own;
  const worse = harms.map((one) => (isHarmOnTile ? one.sentence : `${one.harm}: ${one.sentence}`));
  const { base } = summary;
  const parents = [
    ['all results', files?.index],
    ['soak', files?.soak],
  ] as const;
  const top = { trail: [summary.case, `seed ${summary.seed}`], parents, verdict };
  const evidence = [
    isSymptomUnsaid && line(`symptom: ${symptom}`),
    suspect !== undefined && line(`suspect: ${suspect}`),
  ];
  const tested = [
    `${asSentence(targetName(summary))} · ${lengthOfRun(report, true)}`,
    base && describeCommits(base),
  ];
  // A run against a base is asked whether it has a regression, so that answer leads if it decides.
  if (base !== undefined && (verdict === 'valid' || base.regressions > 0)) {
    const [answer = '', ...others] = base.answer.split('; ');
    const worst = [...worse, ...(verdict === 'valid' ? [] : [stated])];
    const rest = others.length > 0 && <p id="base">{asSentence(others.join('; '))}.</p>;
    return { ...top, headline: answer, context: [worst.map(line), evidence, rest, tested] };
  }
  return {
    ...top,
    lead: worse.map((text) => <p class="harm">{asSentence(short(text))}</p>),
    headline: stated,
    context: [base && line(base.answer), evidence, tested],
  };
}

function line(text: string): JSX.Element {
  return <p class="symptom">{asSentence(short(text))}.</p>;
}

/** Two builds of one version differ only by their commits. */
function describeCommits({ build, base }: ComparedBuilds): string | undefined {
  if (build.commit === undefined || base.commit === undefined) return undefined;
  if (build.commit === base.commit) return undefined;
  return ` · commit ${build.commit.slice(0, 10)}, against the base ${base.commit.slice(0, 10)}`;
}

/** The sentence claims only what a row has shown. */
function describeSuccess(report: Run['report']): string {
  const passed = rowsOfRun(report).flatMap(({ name, verdict }) =>
    verdict === 'valid' ? name : [],
  );
  if (!passed.includes('money')) return NO_VIOLATION;
  const memory = passed.includes('memory') ? ', and no statement panicked' : '';
  return `money was conserved${memory}`;
}
