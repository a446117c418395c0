/** The declarations that several rows of the table of settings share. */

import type { Targets } from './setting.ts';

export const SIMULATED: Targets = {
  kinds: ['simulation'],
  refusal: 'works only with the simulated cluster: leave it out, or use --target=sim',
};

export const STARTED: Targets = { kinds: ['local'], refusal: 'works only with --target=local' };

/** The clusters that Wavetank builds from flags. */
export const BUILT: Targets = {
  kinds: ['simulation', 'local'],
  refusal:
    'works only with the simulated cluster and --target=local: leave it out, or use one of those targets',
};

export const EXISTING: Targets = {
  kinds: ['file', 'kubernetes', 'address'],
  refusal: 'works only with existing servers: leave it out, or name them with --target',
};

export const FAULTS = {
  group: 'faults',
  targets: {
    kinds: ['simulation', 'local', 'file', 'kubernetes'],
    refusal:
      'Wavetank cannot inject faults into servers that it did not start: ' +
      'leave it out, or start the servers with --target=local or --target=processes:<file>',
  },
} as const;

/** A count must describe the servers of a file, or `assertCounts` refuses it. */
export const NODES = {
  group: 'nodes',
  targets: { ...BUILT, kinds: [...BUILT.kinds, 'file'] },
} as const;

export const COMMIT = { group: 'commit', targets: BUILT } as const;
export const BACKGROUND = { group: 'background', targets: BUILT, isSized: true } as const;

/** Wavetank changes no global variable of servers that it has not configured itself. */
export const GLOBAL_MEMORY = { group: 'memory', targets: BUILT } as const;

/** Where existing TiDB servers show what their statements did. Wavetank never guesses these. */
export const EVIDENCE = { group: 'evidence', targets: EXISTING, needsTidb: true } as const;

export const CASE = { group: 'case' } as const;
export const TIDB_CASE = { group: 'case', needsTidb: true } as const;

export const WITHOUT_FOLLOWERS = {
  with: { 'tikv-replicas': 1, 'max-replicas': 1 },
  reason: 'a region with one replica has no follower',
} as const;

export const OPTIMISTIC_LEVEL = {
  values: ['read-committed'],
  with: { 'txn-mode': 'optimistic' },
  reason: 'TiDB gives that level only to pessimistic transactions',
} as const;
