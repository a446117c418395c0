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
  const { verdict, sentence } = standingOf(report);
  const { harms, relation } = leadOfRun(summary);
  const { symptom = '', suspect } = headline ?? {};
  const isSymptomUnsaid = symptom !== '' && !harms.some((one) => one.sentence.startsWith(symptom));
  const stated = sentence === NO_VIOLATION ? describeSuccess(report) : sentence;
  return {
    trail: [summary.case, `seed ${summary.seed}`],
    verdict,
    lead: harms.map((one) => (
      <p class="harm">
        {asSentence(one.harm)}: {short(one.sentence)}
      </p>
    )),
    headline: relation ? `${relation}: ${stated}` : stated,
    context: [
      isSymptomUnsaid && <p class="symptom">Symptom: {short(symptom)}.</p>,
      suspect !== undefined && <p class="symptom">Suspect: {short(suspect)}.</p>,
      `${asSentence(targetName(summary))} · ${lengthOfRun(summary).brief}`,
    ],
  };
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
