import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { type RunInMemory, runInMemory } from './run-in-memory.ts';

/** Runs the case `memory` with plain statements only, which a seed keeps if others are added. */
export function runBasicSearch(settings: Settings): Promise<RunInMemory> {
  return runInMemory({ ...settings, search: 'basic' }, drain, undefined, undefined, 'memory');
}
