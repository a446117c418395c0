import { SECOND_US } from '../../base/time-units.ts';
import type { ClusterSample, CommitCounts, StoreShare } from '../model/real-cluster.ts';

/** One value for each sample; null where it was not observed. */
export interface SampledLine {
  readonly name: string;
  readonly values: readonly (number | null)[];
}

export function storeLines(
  samples: readonly ClusterSample[],
  what: keyof StoreShare,
): SampledLine[] {
  const names = new Set(samples.flatMap(({ stores = {} }) => Object.keys(stores)));
  return [...names]
    .sort()
    .map((name) => ({ name, values: samples.map(({ stores }) => stores?.[name]?.[what] ?? null) }));
}

const PROTOCOLS: readonly (readonly [name: string, key: keyof CommitCounts])[] = [
  ['async commit', 'async'],
  ['2PC', 'twoPhase'],
  ['1PC', 'onePhase'],
];

/** Commits per second from each sample to the next. */
export function commitLines(samples: readonly ClusterSample[]): SampledLine[] {
  if (samples.filter(({ commits }) => commits).length < 2) return [];
  return PROTOCOLS.map(([name, key]) => ({
    name,
    values: samples.map(({ atUs, commits }, i) => {
      const next = samples[i + 1];
      if (commits === undefined || next?.commits === undefined) return null;
      return ((next.commits[key] - commits[key]) * SECOND_US) / (next.atUs - atUs);
    }),
  }));
}
