import { ADDITIONS } from './additions.ts';
import type { Nemesis } from './nemesis.ts';
import { TIPOCKET_NEMESES } from './tipocket.ts';

/** The nemeses from which `storm` and `mix` are composed. */
export const ENTRIES = { ...TIPOCKET_NEMESES, ...ADDITIONS };

export type EntryName = keyof typeof ENTRIES;

export function nemesisOf(name: EntryName): Nemesis {
  return { name, origin: name in TIPOCKET_NEMESES ? 'tipocket' : 'wavetank', ...ENTRIES[name] };
}
