import { createHash } from 'node:crypto';
import { framesOf } from '../evidence/goroutines.ts';

/** Both by a short digest of the stack, so that the samples of a long run keep no text. */
export interface GoroutineProfile {
  readonly counts: ReadonlyMap<string, number>;
  readonly stacks: ReadonlyMap<string, string>;
}

/** A group of `debug=1`. Source: Go `runtime/pprof.printCountProfile`. */
const GROUP_SIZE = /^(\d+) @/m;
const GROUP_FRAME = /^#\t0x\w+\t+(.+?)\+0x\w+\t+(.+)$/gm;

/** Reads either text format of Go; undefined for any other text. */
export function parseGoroutineProfile(profile: string): GoroutineProfile | undefined {
  const counts = new Map<string, number>();
  const stacks = new Map<string, string>();
  for (const text of profile.split('\n\n')) {
    const stack = /^goroutine \d/.test(text)
      ? framesOf(text).trimEnd()
      : [...text.matchAll(GROUP_FRAME)].map(([, name, file]) => `${name}\n\t${file}`).join('\n');
    if (stack === '') continue;
    const key = createHash('sha1').update(stack).digest().toString('base64', 0, 9);
    // Groups that differ only in their profiler labels have the same stack.
    counts.set(key, (counts.get(key) ?? 0) + Number(GROUP_SIZE.exec(text)?.[1] ?? 1));
    stacks.set(key, stack);
  }
  return counts.size === 0 ? undefined : { counts, stacks };
}
