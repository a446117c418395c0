/** The faults that the seeds of a soak may draw on its target. */

import { capabilitiesOf } from '../../cases/index.ts';
import { loadExtension } from '../../extensions.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { forLongRuns } from '../../runner/soak/long-runs.ts';
import type { Swarm } from '../../runner/soak/swarm.ts';
import type { SoakFlags } from './soak-options.ts';

export interface SoakStart {
  /** A case, or all of them. */
  readonly name: string;
  /** Of a run with the pinned settings. */
  readonly options: RunOptions;
  readonly flags: SoakFlags;
  /** Where a failed start leaves the servers' logs. */
  readonly out: string;
  say(text: string): void;
}

/** Leaves out what the target cannot do. Existing servers are opened once to find that out. */
export async function restrictSwarm(swarm: Swarm, start: SoakStart): Promise<Swarm> {
  if (!targetOf(swarm.pins).isSimulated)
    return (await loadExtension('serverSoaks')).supportedByServers(swarm, start);
  return capabilitiesOf(start.name).verifiesTransfers ? forLongRuns(swarm) : swarm;
}
