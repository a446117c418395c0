import { ADDITIONS } from './additions.ts';
import type { SoakNemesis } from './nemesis.ts';
import { TIPOCKET_NEMESES } from './tipocket.ts';

/** The nemeses from which `storm` and `mix` are composed. */
export const ENTRIES = { ...TIPOCKET_NEMESES, ...ADDITIONS };

export type EntryName = keyof typeof ENTRIES;

/** All of tipocket's were in the first generator. */
export function nemesisOf(name: EntryName): SoakNemesis {
  const origin = name in TIPOCKET_NEMESES ? 'tipocket' : 'wavetank';
  return { name, origin, generatorVersion: 1, ...ENTRIES[name] };
}
