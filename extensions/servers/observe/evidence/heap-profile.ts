/** The memory in the profiles of `/debug/pprof/heap`. */
import { gunzipSync } from 'node:zlib';
import { Profile } from 'pprof-format';
import { cached } from '../../../../base/cached.ts';
import type { LiveMemory } from '../../../../checker/contract/execution.ts';
import { keepsParameter } from '../../../../checker/contract/go-stack.ts';

interface Site {
  /** Bytes that the latest collection found in use. */
  live: number;
  /** Bytes since the start of the process. */
  allocated: number;
}

/** Allocations, by their stacks. */
export type HeapProfile = ReadonlyMap<string, Site>;

/** The positions of a sample's values. Source: Go `runtime/pprof/protomem.go`. */
const ALLOC_SPACE = 1;
const INUSE_SPACE = 3;

/** Enough frames to reach the operator, and few enough to be the same under any parent. */
const FRAMES = 12;

/** Unistore's caches would be in TiKV's process. */
function isOfStatement(stack: string): boolean {
  return !stack.includes('unistore') && (stack.includes('/executor') || keepsParameter(stack));
}

export function parseHeapProfile(compressed: Uint8Array, isWanted = isOfStatement): HeapProfile {
  const profile = Profile.decode(gunzipSync(compressed));
  const { strings } = profile.stringTable;
  const functions = new Map(
    profile.function.map(({ id, name, filename }) => [
      id,
      `${strings[Number(name)]}\n\t${strings[Number(filename)]}`,
    ]),
  );
  const locations = new Map(
    profile.location.map(({ id, line }) => [
      id,
      line.map((one) => `${functions.get(one.functionId)}:${one.line}`).join('\n'),
    ]),
  );
  const sites = new Map<string, Site>();
  for (const { locationId, value } of profile.sample) {
    const stack = locationId
      .slice(0, FRAMES)
      .map((id) => locations.get(id))
      .join('\n');
    if (!isWanted(stack)) continue;
    const site = cached(sites, stack, () => ({ live: 0, allocated: 0 }));
    site.live += Number(value[INUSE_SPACE]);
    site.allocated += Number(value[ALLOC_SPACE]);
  }
  return sites;
}

/**
 * A lower bound of the most memory that a statement held between two collections. Go counts all
 * that is allocated during a collection as live, so only what is older than the previous is
 * certain.
 *
 * @param profiles in order, the first from before the statement
 */
export function peakHeld(profiles: readonly HeapProfile[]): LiveMemory | undefined {
  const [before] = profiles;
  const held = profiles.slice(2).map((profile, at): LiveMemory => {
    const sites = [...profile].map(([stack, { live, allocated }]) => {
      const recent = allocated - (profiles[at + 1]?.get(stack)?.allocated ?? 0);
      return { stack, bytes: Math.max(0, live - recent - (before?.get(stack)?.live ?? 0)) };
    });
    return {
      bytes: sites.reduce((sum, { bytes }) => sum + bytes, 0),
      stack: largest(sites)?.stack ?? '',
    };
  });
  return largest(held);
}

/** The stacks that hold more memory than before, with their gains, the largest first. */
export function heapGains(before: Uint8Array, after: Uint8Array): LiveMemory[] {
  const earlier = parseHeapProfile(before, () => true);
  return [...parseHeapProfile(after, () => true)]
    .map(([stack, { live }]) => ({ stack, bytes: live - (earlier.get(stack)?.live ?? 0) }))
    .filter(({ bytes }) => bytes > 0)
    .sort((a, b) => b.bytes - a.bytes);
}

function largest(all: readonly LiveMemory[]): LiveMemory | undefined {
  return all.toSorted((a, b) => b.bytes - a.bytes)[0];
}
