/** The terms that a reader who knows databases, but not Wavetank, cannot be expected to know. */

type Entry = readonly [term: string, meaning: string, usage?: RegExp];

const GLOSSARY: readonly Entry[] = [
  ['scale', 'at 1/64, the simulation has 64 times fewer rows and bytes', /\bscale (?:1\/|model)/],
  ['downtime', 'how long a client waited to be served after a fault'],
  ['verification', 'the query that sums all balances of the ledger; the sum must be 0'],
  ['quota breach', 'a statement exceeded its memory limit, and must spill or be cancelled'],
  [
    'quota probe',
    'a client that repeats one query under falling quotas, to exceed them on purpose',
    /\bquota.probe/i,
  ],
  ['rate-limit', 'TiDB saves memory by reading with one worker fewer, until only one is left'],
  ['delegate', "the log's word for an exhausted rate limit, which calls the next action"],
  ['nemesis', 'a generator of faults', /\bnemes[ie]s/i],
  ['fault point', 'a rare but legal behaviour inside the simulated code, turned on for a time'],
  ['safety', 'the phase with faults; operations may fail, but none may be wrong', /^safety$/m],
  ['liveness', 'the phase after the faults, in which every client must succeed', /^liveness$/m],
  ['seeded defect', 'a deliberate bug in the simulated cluster, turned on with --bug'],
  ['inherited', 'the base build has this finding too, so it is no regression'],
  ['unconfirmed', 'the repetitions show neither a regression nor that the base has the finding'],
  ['shrunk', 'reduced to the smallest run that has the same failure'],
];

/** The terms that occur in a text, each with its meaning. */
export function termsIn(text: string): (readonly [term: string, meaning: string])[] {
  return GLOSSARY.filter(([term, , usage = new RegExp(`\\b${term}`, 'i')]) => usage.test(text)).map(
    ([term, meaning]) => [term, meaning],
  );
}
