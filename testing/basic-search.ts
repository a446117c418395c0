import { MemoryCase } from '../cases/memory/index.ts';
import { BASIC_SEARCH } from '../cases/memory/search-profile.ts';
import { drain } from '../runner/run/drain.ts';
import type { Settings } from '../runner/settings/settings.ts';
import { type RunInMemory, runInMemory } from './run-in-memory.ts';

/** Runs the case `memory` with plain statements only, which a seed keeps if others are added. */
export function runBasicSearch(settings: Settings): Promise<RunInMemory> {
  const search = new MemoryCase({ transfersPerSecond: settings.transfersPerSecond }, BASIC_SEARCH);
  return runInMemory(settings, drain, undefined, undefined, 'memory', search);
}
