import { stringify } from 'yaml';
import type { AwaitedEvent, Template } from '../../nemesis/faults/fault.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { formatDuration } from './duration.ts';
import type { RunOptions } from './options.ts';
import { changedSettings } from './replay-command.ts';
import { SETTINGS } from './settings.ts';

const HEADING = `# The faults of one run. Times count from the start of the safety phase.
# Run it again, changed or not: wavetank run <case> --plan <this file>
# target: one node, several (tikv-0,tikv-1), pd-leader or pd-follower.
# every: 10m repeats a fault until the run time is over.
# after: { event: split, nth: 2 } begins to count at the second split of a region.
# during: commit (or spill) delays a fault until one is in flight.
`;

/** A plan as YAML that `readPlan` reads back to the same plan. */
export function writePlan(plan: FaultPlan): string {
  const faults = [...plan.faults, ...(plan.repeated ?? [])].map((planned: Template) => {
    const { during, nemesis, fault, target } = planned;
    const after = planned.after && writtenEvent(planned.after);
    const [at, until] = [planned.atUs, planned.untilUs].map(formatDuration);
    const parameters = Object.keys(planned.parameters).length > 0 ? planned.parameters : undefined;
    const every = planned.everyUs && formatDuration(planned.everyUs);
    return { after, during, at, until, every, nemesis, fault, target, parameters };
  });
  return HEADING + stringify({ faults }, { aliasDuplicateObjects: false });
}

function writtenEvent({ event, nth, fromUs, untilUs }: AwaitedEvent): object {
  const [from, until] = [fromUs, untilUs].map((us) => (us === undefined ? us : formatDuration(us)));
  return { event, nth, from, until };
}

/** The options of a run as a configuration file that gives the same run, without its plan. */
export function writeConfig(options: RunOptions): string {
  const file: Record<string, unknown> = { case: options.case };
  for (const { name, value } of changedSettings(options)) {
    const [first, second] = SETTINGS[name].key as readonly [string, string?];
    if (second === undefined) file[first] = plain(value);
    else file[first] = { ...(file[first] as object | undefined), [second]: plain(value) };
  }
  return stringify(file);
}

/** A number without quotes; a seed has more digits than a double can hold. */
function plain(value: string): string | bigint {
  return /^\d+$/.test(value) ? BigInt(value) : value;
}
