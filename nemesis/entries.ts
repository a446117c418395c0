/** The nemeses that inject one kind of fault. Their order decides what a soak's seeds draw. */

import { CLOCK_SKEWS } from './clock-skew.ts';
import { DISK_FAULTS } from './disk.ts';
import { ADDED_SHUFFLES, SHUFFLES } from './leader-shuffle.ts';
import type { Nemesis, NemesisEntry } from './nemesis.ts';
import { ADDED_NETWORK_FAULTS, NETWORK_FAULTS } from './network.ts';
import { PAUSE } from './pause.ts';
import { KILLS } from './random-kill.ts';
import { ROLLING_RESTART, ROLLING_RESTART_ENTRY } from './rolling-restart.ts';
import { SCALING } from './scaling.ts';

/** tipocket's nemeses, with its names and figures. */
export const TIPOCKET_NEMESES = {
  ...KILLS,
  ...NETWORK_FAULTS,
  ...CLOCK_SKEWS,
  ...SHUFFLES,
  ...SCALING,
};

/** The nemeses that this project adds to tipocket's. A new one goes last. */
const ADDITIONS = {
  ...ADDED_NETWORK_FAULTS,
  ...PAUSE,
  ...DISK_FAULTS,
  ...ADDED_SHUFFLES,
  [ROLLING_RESTART]: ROLLING_RESTART_ENTRY,
} satisfies Record<string, NemesisEntry>;

/** The nemeses from which `storm` and `mix` are composed. */
export const ENTRIES = { ...TIPOCKET_NEMESES, ...ADDITIONS };

export type EntryName = keyof typeof ENTRIES;

export function nemesisOf(name: EntryName): Nemesis {
  const origin = name in TIPOCKET_NEMESES ? 'tipocket' : 'wavetank';
  return { name, origin, ...ENTRIES[name] };
}
