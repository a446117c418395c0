import type { FlagParsers } from '../../../testing/advice/flag-parsers.ts';
import { listedTargets } from '../listed-targets.ts';
import type { QuotaFlags } from '../quota-options.ts';
import { sweepSettingsOf } from '../sweep-settings.ts';

export const FLAG_PARSERS: FlagParsers = {
  quota(flags) {
    sweepSettingsOf(flags as QuotaFlags);
    listedTargets(flags as QuotaFlags);
  },
};
