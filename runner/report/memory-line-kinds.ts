import type { MemoryLineKind } from '../../reports/model/reproduction.ts';

/** Classifies TiDB's log lines about a quota breach. The patterns hold for all versions. */

/** Each kind, the pattern of its lines, and its label in tables; tried in this order. */
const KINDS: readonly (readonly [MemoryLineKind, RegExp, string])[] = [
  ['cop-process', /\[TIME_COP_PROCESS\]/, '[TIME_COP_PROCESS]'],
  ['destroy-token', /memory exceeds quota, destroy one token now/, 'destroy one token now'],
  ['delegate', /rateLimitAction delegate to fallback action/, 'delegate to fallback action'],
  ['spill-rows', /memory exceeds quota, spill to disk now/, 'spill to disk now'],
  ['spill-groups', /set aggregate mode to spill-mode/, 'set aggregate mode to spill-mode'],
  ['kill', /\[kill initiated\]|"kill initiated"/, 'kill initiated'],
  ['expensive', /expensive_query|\["memory exceeds quota"\]/, 'expensive_query'],
  [
    'panic',
    /meet panic|aggregation panicked|executor panicked|panic in the recoverable|execute sql panic|result panic/,
    'panic',
  ],
  [
    'failed',
    /command dispatched failed.*(Out Of .*Quota|memory limit)/,
    'command dispatched failed',
  ],
];

export function labelOfKind(kind: MemoryLineKind): string {
  return KINDS.find(([name]) => name === kind)?.[2] ?? kind;
}

/** The kind of a line; undefined if it is not about memory. */
export function kindOf(line: string): MemoryLineKind | undefined {
  return KINDS.find(([, pattern]) => pattern.test(line))?.[0];
}
