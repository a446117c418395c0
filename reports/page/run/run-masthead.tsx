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
export function mastheadOf({ report }: Run): Omit<MastheadProps, 'shortcuts'> {
  const { summary, headline } = report;
  const { verdict, sentence, isFinding } = standingOf(report);
  const { harms, relation } = leadOfRun(summary);
  const { symptom = '', suspect } = headline ?? {};
  const isSymptomUnsaid = symptom !== '' && !harms.some((one) => one.sentence.startsWith(symptom));
  const isHarmOnTile = isFinding && harms.length === 1 && verdict === 'invalid';
  // A run that passes against a base is asked only whether it has a regression.
  const answer = summary.base?.answer;
  const own = sentence === NO_VIOLATION ? describeSuccess(report) : sentence;
  const stated = verdict === 'valid' ? (answer ?? own) : own;
  return {
    trail: [summary.case, `seed ${summary.seed}`],
    verdict,
    lead: harms.map((one) => (
      <p class="harm">
        {asSentence(short(isHarmOnTile ? one.sentence : `${one.harm}: ${one.sentence}`))}
      </p>
    )),
    headline: relation ? `${relation}: ${stated}` : stated,
    context: [
      answer !== undefined && answer !== stated && (
        <p id="base" class="symptom">
          <b>{asSentence(answer)}.</b>
        </p>
      ),
      isSymptomUnsaid && <p class="symptom">Symptom: {short(symptom)}.</p>,
      suspect !== undefined && <p class="symptom">Suspect: {short(suspect)}.</p>,
      `${asSentence(targetName(summary))} · ${lengthOfRun(summary).brief}`,
      summary.base && describeCommits(summary.base),
    ],
  };
}

/** Two builds of one version differ only by their commits. */
function describeCommits({ build, base }: ComparedBuilds): string | undefined {
  if (build.commit === undefined || base.commit === undefined) return undefined;
  return ` · commit ${build.commit.slice(0, 10)}, against the base ${base.commit.slice(0, 10)}`;
}

/** The sentence claims only what a row has shown. */
function describeSuccess(report: Run['report']): string {
  const passed = rowsOfRun(report).flatMap(({ name, verdict }) =>
    verdict === 'valid' ? name : [],
  );
  if (!passed.includes('money')) return NO_VIOLATION;
  const memory = passed.includes('memory') ? ', and no quota breach caused a panic' : '';
  return `money was conserved${memory}`;
}
