import type { NightStamp } from '../../../reports/failures/night.ts';
import type { SoakRecord } from './soak-record.ts';

/** What decides the night to which a soak belongs. */
export function nightStampOf({
  startedAt,
  versions,
  plan,
  seeds,
  isNight,
}: SoakRecord): NightStamp {
  const { commit, ciRun } = versions;
  const [firstSeed] = seeds.split(/\D/);
  return {
    startedAt,
    ...(commit && { commit }),
    ...(ciRun && { ciRun }),
    ...(isNight && plan.scenarios && firstSeed && { firstSeed }),
  };
}
