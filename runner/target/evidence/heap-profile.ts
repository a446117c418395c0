/** The memory of statements in profiles of `/debug/pprof/heap?gc=1&debug=1`. */
import type { LiveMemory } from '../../../checker/contract/execution.ts';

interface Site {
  /** Bytes that the latest collection found in use. */
  live: number;
  /** Bytes since the start of the process. */
  allocated: number;
  readonly text: string;
}

/** The allocations of executors, by the addresses of their stacks. */
export type HeapProfile = ReadonlyMap<string, Site>;

const RECORD = /^\d+: (\d+) \[(\d+): (\d+)\] @ (0x.*)/m;

export function parseHeapProfile(profile: string): HeapProfile {
  // The header has twice the sampling interval. Source: Go `runtime/pprof/pprof.go`.
  const interval = Number(/@ heap\/(\d+)/.exec(profile)?.[1]) / 2;
  const sites = new Map<string, Site>();
  for (const text of profile.split('\n\n')) {
    // The embedded store's caches would be in TiKV's process.
    if (!text.includes('/executor') || text.includes('unistore')) continue;
    const [, live, objects, allocated, addresses] = RECORD.exec(text) ?? [];
    if (addresses === undefined || objects === '0') continue;
    // A small object is less likely to be sampled, so it stands for more.
    const scale = 1 / (1 - Math.exp(-Number(allocated) / Number(objects) / interval));
    const site = sites.get(addresses) ?? { live: 0, allocated: 0, text };
    site.live += scale * Number(live);
    site.allocated += scale * Number(allocated);
    sites.set(addresses, site);
  }
  return sites;
}

/**
 * A lower bound of the memory that a statement held between two collections. Go counts all that is
 * allocated during a collection as live, so only what was allocated before the first is certain.
 *
 * @param before from before the statement
 */
export function heldBetween(
  before: HeapProfile,
  first: HeapProfile,
  second: HeapProfile,
): LiveMemory {
  let bytes = 0;
  let largest = { held: 0, text: '' };
  for (const [addresses, { live, allocated, text }] of second) {
    const recent = allocated - (first.get(addresses)?.allocated ?? 0);
    const held = Math.max(0, live - recent - (before.get(addresses)?.live ?? 0));
    bytes += held;
    if (held > largest.held) largest = { held, text };
  }
  const frames = [...largest.text.matchAll(/^#\t0x\w+\t(.+?)\+0x\w+\t+(.+)/gm)];
  return {
    bytes: Math.round(bytes),
    stack: frames.map(([, name, file]) => `${name}\n\t${file}`).join('\n'),
  };
}
