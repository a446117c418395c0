import { setTimeout as sleep } from 'node:timers/promises';
import type { LiveMemory } from '../../../../checker/contract/execution.ts';
import type { EvidenceSources } from './evidence-sources.ts';
import type { Dumps } from './hangs.ts';
import { parseHeapProfile, peakHeld } from './heap-profile.ts';

const MAX_PROFILES = 30;

/** Profiles the heap from now on. The returned function stops profiling, and gives the peak. */
export async function sampleHeap(
  status: EvidenceSources['status'],
  dumps: Dumps,
): Promise<() => Promise<LiveMemory | undefined>> {
  const profiles = [await status?.heap()];
  let isOver = status === undefined;
  const sample = async (): Promise<LiveMemory | undefined> => {
    // Each profile costs the server a garbage collection, so the intervals grow.
    for (let pauseMs = 5; !isOver && profiles.length < MAX_PROFILES; pauseMs *= 1.5) {
      await sleep(Math.min(pauseMs, dumps.patience.firstMs));
      const [profile, goroutines] = await Promise.all([status?.heap(), dumps.newGoroutines()]);
      // A profile does not tell whose memory it is.
      if (goroutines.filter(({ role }) => role === 'connection').length <= 1)
        profiles.push(profile);
    }
    const isComplete = profiles.length > 2 && profiles.every((profile) => profile !== undefined);
    return isComplete
      ? peakHeld(profiles.map((profile) => parseHeapProfile(profile as Buffer)))
      : undefined;
  };
  const sampled = sample();
  return () => {
    isOver = true;
    return sampled;
  };
}
