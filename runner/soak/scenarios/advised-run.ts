import { cancelsWithoutPanic } from '../../../base/releases.ts';
import { ALL_CASES, capabilitiesOf } from '../../../cases/index.ts';
import { DEFAULT_CASE } from '../../settings/defaults.ts';
import type { AdvisedRun } from '../../settings/provocation.ts';
import { targetOf } from '../../settings/target.ts';
import type { SoakPlan } from '../folder/soak-record.ts';

/** What all seeds of a plan have in common, for the advice of `require`. */
export function advisedRunOf({ case: name, swarm }: SoakPlan): AdvisedRun {
  const { pins, runTime } = swarm;
  const version = swarm.version ?? targetOf(pins).versionOf(pins.profile).profile;
  const probes = capabilitiesOf(name).probesQuota === true && cancelsWithoutPanic(version);
  return {
    // A soak of all cases accepts the settings of the ledger.
    case: name === ALL_CASES ? DEFAULT_CASE : name,
    settings: { ...(probes && { quotaProbe: 'on' }), ...pins, runTimeUs: runTime.toUs },
  };
}
