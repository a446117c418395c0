import { SECOND_US } from '../../base/time-units.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import type { FailingRun, PlannedOptions, Reduction } from './failing-run.ts';
import { endedAfter, withoutInterval } from './timeline.ts';

/** Length of the run without faults. */
const CALM_US = 5 * SECOND_US;
/** Time before an episode, in which pools open their connections. */
const LEAD_US = SECOND_US;

/** Faults that overlap or follow each other without a pause. */
interface Episode {
  readonly faults: PlannedFault[];
  readonly fromUs: number;
  untilUs: number;
}

/**
 * An application mostly fails within one episode of faults, or under concurrency alone. Runs of
 * a few seconds are cheap, so these are tried before any other reduction.
 */
export const singleEpisode: Reduction = async (run, firstFailing) => {
  const { options, violationAtUs = Number.POSITIVE_INFINITY } = run;
  if (options.application === undefined) return run;
  const latestFirst = episodesOf(options)
    .filter(({ fromUs }) => fromUs <= violationAtUs)
    .reverse();
  const calm = endedAfter(
    { ...options, plan: { faults: [] } },
    Math.min(CALM_US, options.runTimeUs),
  );
  const candidates = [calm, ...latestFirst.map((episode) => alone(episode, run))];
  return (
    (await firstFailing(candidates.filter(({ runTimeUs }) => runTimeUs < options.runTimeUs))) ?? run
  );
};

function episodesOf({ plan }: PlannedOptions): Episode[] {
  const episodes: Episode[] = [];
  for (const fault of plan.faults.filter(({ after }) => after === undefined)) {
    const last = episodes.at(-1);
    if (last === undefined || fault.atUs > last.untilUs) {
      episodes.push({ faults: [fault], fromUs: fault.atUs, untilUs: fault.untilUs });
    } else {
      last.faults.push(fault);
      last.untilUs = Math.max(last.untilUs, fault.untilUs);
    }
  }
  return episodes;
}

function alone({ faults, fromUs, untilUs }: Episode, { options }: FailingRun): PlannedOptions {
  const ended = endedAfter({ ...options, plan: { faults } }, Math.min(untilUs, options.runTimeUs));
  return fromUs > LEAD_US ? withoutInterval(ended, 0, fromUs - LEAD_US) : ended;
}
