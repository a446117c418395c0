import type { Command } from 'commander';
import { capabilitiesOf } from '../../cases/index.ts';
import type { RunOptions } from '../settings/options.ts';
import { OPEN_ENDED_US } from '../settings/run-length.ts';
import { durationOf } from '../settings/scalar.ts';
import { SHORTEST_RUN_US } from '../settings/settings.ts';
import { targetOf } from '../settings/target.ts';
import { parseFlag, wallMs } from './parse-flags.ts';

/** The flags of `run` that end a workload by something other than its run time. */
export interface RunLengthFlags {
  readonly for?: string;
  readonly stopAt?: string;
}

export function withRunLength(command: Command): Command {
  const help = {
    for: 'run for this wall time, such as 2h, then heal and check; if you also give --run-time, the run ends at whichever comes first',
    stopAt: 'end the workload at this virtual time, to repeat a run that --for or Ctrl-C ended',
  };
  return command.option('--for <duration>', help.for).option('--stop-at <duration>', help.stopAt);
}

/**
 * Applies the flags to a run. They replace a run time from a default or a file.
 *
 * @param givenUs the value of `--run-time`
 */
export function withLength(
  options: RunOptions,
  flags: RunLengthFlags,
  givenUs = OPEN_ENDED_US,
): {
  readonly options: RunOptions;
  readonly wallLimitMs?: number | undefined;
  readonly totalMs?: number;
} {
  const stopAtUs = parseFlag('stop-at', durationOf(SHORTEST_RUN_US), flags.stopAt);
  const wallLimitMs = wallMs('for', flags.for);
  if (stopAtUs === undefined && wallLimitMs === undefined) return { options };
  if (targetOf(options).isSimulated) {
    const length = { runTimeUs: givenUs, ...(stopAtUs !== undefined && { stopAtUs }) };
    return { options: { ...options, ...length }, wallLimitMs };
  }
  // Real servers run on the wall clock, and their faults are validated before the run.
  // The comparison of a search with its base takes as long as the search.
  const { searchesMemory } = capabilitiesOf(options.case);
  const share = options.base !== undefined && searchesMemory ? 0.5 : 1;
  const limitUs = wallLimitMs === undefined ? givenUs : Math.round(wallLimitMs * share * 1000);
  return {
    options: { ...options, runTimeUs: Math.min(givenUs, limitUs, stopAtUs ?? givenUs) },
    ...(searchesMemory && wallLimitMs !== undefined && { totalMs: wallLimitMs }),
  };
}
