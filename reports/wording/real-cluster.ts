import { count, counted } from '../../base/counted.ts';
import type {
  CommitCounts,
  InterruptedCommits,
  RateStep,
  RegionChanges,
  ServersSummary,
} from '../model/real-cluster.ts';

export function describeChanges({
  leaderChanges,
  peerMoves,
  splits,
  merges,
}: RegionChanges): string {
  return [
    counted(leaderChanges, 'leader change'),
    counted(peerMoves, 'peer move'),
    counted(merges, 'merge'),
    counted(splits, 'split'),
  ].join(', ');
}

function describeCommits(commits: CommitCounts): string {
  const { twoPhase, async, onePhase, prewrites, singleRegionPrewrites } = commits;
  const protocols = `${count(async)} async, ${count(twoPhase)} 2PC, ${count(onePhase)} 1PC`;
  if (prewrites === 0) return protocols;
  const percent = Math.floor((100 * (prewrites - singleRegionPrewrites)) / prewrites);
  return `${protocols}; ${percent} % of prewrites spanned regions`;
}

function describeInterrupted({ lostResponse, killed }: InterruptedCommits): string {
  if (lostResponse + killed === 0) return '';
  return `${counted(lostResponse, 'commit')} by a lost response, ${count(killed)} by a kill of TiDB`;
}

function describeResolved({ resolvedForward, resolvedBack }: CommitCounts): string {
  if (!(resolvedForward || resolvedBack)) return '';
  return `${counted(resolvedForward, 'transaction')} resolved forward, ${count(resolvedBack)} back`;
}

function describeRate(steps: readonly RateStep[]): string {
  const [first, last] = [steps[0], steps.at(-1)];
  if (first === undefined || last === undefined) return '';
  return `raised from ${count(first.from)} to ${count(last.to)} transfers per second within ${last.at} s`;
}

function describeAimed(bySituation: ServersSummary['aimedReads'] = {}): string {
  const all = Object.entries(bySituation);
  const parts = all.map(
    ([name, { met, answered }]) => `${name} ${count(met)} of ${count(answered)}`,
  );
  const repeated = all.reduce((sum, [, counts]) => sum + counts.repeated, 0);
  return all.length > 0 ? `in time: ${parts.join(', ')}; ${count(repeated)} repeated` : '';
}

/** The facts of a real cluster, for the terminal and the page. */
export function clusterFacts(servers: ServersSummary | undefined): [name: string, text: string][] {
  const { versions = [], commits, interruptedCommits, regionChanges, data } = servers ?? {};
  const facts: [string, string][] = [
    ['servers', versions.length > 1 ? versions.join(', ') : ''],
    ['rate', describeRate(servers?.rateSteps ?? [])],
    ['commits', commits ? describeCommits(commits) : ''],
    ['interrupted', interruptedCommits ? describeInterrupted(interruptedCommits) : ''],
    ['locks', commits ? describeResolved(commits) : ''],
    ['regions', regionChanges ? describeChanges(regionChanges) : ''],
    ['aimed reads', describeAimed(servers?.aimedReads)],
    ['server data', data ?? ''],
  ];
  return facts.filter(([, text]) => text !== '');
}
