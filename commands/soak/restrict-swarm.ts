/** The faults that the seeds of a soak may draw on its target. */

import { capabilitiesOf } from '../../cases/index.ts';
import { loadExtension } from '../../extensions.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { differenceOf } from '../../runner/soak/folder/plan-files.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-folder.ts';
import { forLongRuns } from '../../runner/soak/long-runs.ts';
import type { Swarm } from '../../runner/soak/swarm.ts';
import { asStored } from '../../runner/store/upgrade/soak.ts';
import type { SoakFlags } from './soak-options.ts';

export interface SoakStart {
  /** A case, or all of them. */
  readonly name: string;
  /** Of a run with the pinned settings. */
  readonly options: RunOptions;
  readonly flags: SoakFlags;
  /** The plan in `--folder`, if that has one. */
  readonly stored: SoakPlan | undefined;
  /** Where a failed start leaves the servers' logs. */
  readonly out: string;
  say(text: string): void;
}

/** Leaves out what the target cannot do. Existing servers are opened once to find that out. */
export async function restrictSwarm(swarm: Swarm, start: SoakStart): Promise<Swarm> {
  if (!targetOf(swarm.pins).isSimulated)
    return (await loadExtension('serverSoaks')).supportedByServers(swarm, start);
  const { name, stored } = start;
  // A soak that began without the restriction resumes without it.
  const wasUnrestricted =
    stored !== undefined &&
    differenceOf(stored, asStored({ ...stored, swarm }, stored)) === undefined;
  return capabilitiesOf(name).verifiesTransfers && !wasUnrestricted ? forLongRuns(swarm) : swarm;
}
