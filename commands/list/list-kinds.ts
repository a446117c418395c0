/** The lists of `wavetank list`. Help needs their names without loading them. */
export const LIST_KINDS = {
  runs: 'saved runs, also those of soaks, newest first',
  cases: 'workloads with their checks, for run and soak',
  nemeses: 'generators of faults, for --nemesis',
  faults: 'kinds of fault, with their keys in a plan',
  events: 'events that a fault of a plan can wait for',
  checks: 'the checks that decide a verdict, each with its rules',
  situations: 'what a run can require, and reports as not checked',
  versions: 'simulated TiDB versions, for --tidb-version, and which of them panic',
  bugs: 'seeded defects, for --bug',
  points: 'fault points inside the simulated cluster',
  paths: 'rare paths that a soak tries to reach',
} as const;

export type ListKind = keyof typeof LIST_KINDS;
