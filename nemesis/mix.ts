/**
 * The default faults of the ledger. Each round overlaps short rounds of other nemeses, and
 * then rests, so that the cluster must recover, and no fault can explain an error or a hang.
 */
import { SECOND_US } from '../base/time-units.ts';
import { type EntryName, nemesisOf } from './entries.ts';
import { FAULT_POINT_NEMESIS } from './fault-points.ts';
import { nodesOfKind, oneOf, type TargetKind, type Topology } from './faults/targets.ts';
import { timedRound } from './in-flight.ts';
import type { FaultOfRound, Nemesis, Occasion } from './nemesis.ts';
import { paceOf } from './pace.ts';
import { isOffered } from './plan/offers.ts';
import { repeatedTooEarly } from './plan/plan-problems.ts';
import { awaitingWithin, compressed, faultBetween, logUniform, roundOf } from './plan/round.ts';
import { SEQUENCE_NEMESIS } from './sequences.ts';

/** The durations of the ingredients are for an active period of this length. */
const USUAL_SPAN_US = 80 * SECOND_US;

/**
 * From this time on the rests grow, so that a run of a thousand hours stays within `MAX_FAULTS`.
 */
const FULL_RATE_US = 36 * 3600 * SECOND_US;
/** A run that would need longer rests would hardly have faults, and is refused instead. */
const LONGEST_ROUND_US = 5 * 3600 * SECOND_US;

/** Its name is the one that excludes it. */
interface Source extends Pick<Nemesis, 'name' | 'generate'> {
  /** A component without which it has no target. */
  readonly needs?: TargetKind;
}

interface Ingredient {
  /** One of them is drawn. */
  readonly sources: readonly Source[];
  /** The range of its duration. */
  readonly seconds: readonly [least: number, most: number];
  /** It is in one of so many rounds; absent: in each. */
  readonly oneIn?: number;
  readonly suits?: (topology: Topology) => boolean;
}

function named(...names: readonly EntryName[]): Source[] {
  return names.map(nemesisOf);
}

/** Restricts nemeses to the nodes of one component. */
function on(kind: TargetKind, ...names: readonly EntryName[]): Source[] {
  return named(...names).map(({ name, generate }) => ({
    name,
    needs: kind,
    generate: (occasion) =>
      generate({ ...occasion, topology: { nodes: nodesOfKind(occasion.topology, kind) } }),
  }));
}

function onPdLeader(name: EntryName, fault: string, parameters = {}): Source {
  return {
    name,
    generate: (occasion) => roundOf(occasion, [{ fault, target: 'pd-leader', parameters }]),
  };
}

function hasAtLeast(count: number, kind: TargetKind): (topology: Topology) => boolean {
  return (topology) => nodesOfKind(topology, kind).length >= count;
}

/** With a store for each of the three replicas and no more, no peer can move. */
const hasSpareStore = hasAtLeast(4, 'tikv');

const SPARE_STORE: Source = {
  name: 'scaling' satisfies EntryName,
  generate: (occasion) =>
    roundOf(occasion, [{ fault: 'scale_out', target: 'tikv', parameters: { count: 2 } }]),
};

/** PD's schedulers act every 10 ms, so a second of one is enough. */
const INGREDIENTS: readonly Ingredient[] = [
  { sources: on('tidb', 'random_kill'), seconds: [1, 30], oneIn: 2 },
  {
    sources: on(
      'tikv',
      'random_kill',
      'random_kill',
      'lost_unsynced',
      'partition_one',
      'partition_one_way',
      'pause',
    ),
    seconds: [8, 64],
  },
  {
    sources: [
      onPdLeader('short_kill_pd_leader', 'kill'),
      onPdLeader('pause', 'pause'),
      onPdLeader('partition_one', 'partition', { direction: 'both' }),
    ],
    seconds: [4, 16],
    oneIn: 2,
  },
  {
    sources: [
      ...named('bridge', 'partition_one', 'pause', 'reset', 'far_node'),
      ...named('slow_disk', 'stall_disk').map((source): Source => ({ ...source, needs: 'tikv' })),
    ],
    seconds: [4, 32],
  },
  { sources: named('subcritical_skews', 'huge_skews', 'huge_skews'), seconds: [40, 80], oneIn: 2 },
  { sources: named('region-shuffle'), seconds: [4, 64], oneIn: 2 },
  { sources: named('shuffle-leader-scheduler'), seconds: [0.25, 1], suits: hasAtLeast(2, 'tikv') },
  { sources: named('random-merge-scheduler'), seconds: [1, 4], oneIn: 2 },
  { sources: named('shuffle-region-scheduler'), seconds: [1, 2], oneIn: 3, suits: hasSpareStore },
  { sources: [SPARE_STORE], seconds: [20, 64], oneIn: 4, suits: (nodes) => !hasSpareStore(nodes) },
];

/**
 * Undoes the splits of a round once its elections are over. Each region costs every later commit.
 */
const MERGES = {
  fault: 'scheduler',
  target: 'pd',
  parameters: { scheduler: 'random-merge-scheduler' },
};

export const MIX_NEMESIS: Nemesis = mixWithout([]);

/** Whether these nemeses leave a mix that has a fault in each round. */
export function canMix(names: readonly string[]): boolean {
  const regular = INGREDIENTS.filter(({ oneIn }) => oneIn === undefined);
  return regular.some(({ sources }) => sources.some(({ name }) => names.includes(name)));
}

/** @param excluded names of nemeses */
export function mixWithout(excluded: readonly string[]): Nemesis {
  return {
    name: 'mix',
    origin: 'wavetank',
    summary:
      'overlap kills, partitions, skews, disk faults, leader shuffles, region changes and fault ' +
      'points that suit the topology for 80 s of every 5 min; on real servers, 105 s of every 2 min, with long rests',
    generate: (occasion) => roundWithout(excluded, occasion),
  };
}

function roundWithout(
  excluded: readonly string[],
  occasion: Occasion,
): ReturnType<Source['generate']> {
  const { random, topology, startUs, endUs = Number.POSITIVE_INFINITY } = occasion;
  const { roundUs, activeUs, outagesUs, merging, outageInRest, quietRound } = paceOf(topology);
  const mayKill = !excluded.includes('random_kill');
  const quiet = quietRound?.(occasion, mayKill);
  if (quiet) return quiet;
  const active = { ...occasion, endUs: Math.min(endUs, startUs + activeUs) };
  const isUsed = ({ name }: Source): boolean => !excluded.includes(name);
  const throughout = (source: Source): readonly FaultOfRound[] =>
    isUsed(source) && fits(source, topology) ? source.generate(active).faults : [];
  const drawn = INGREDIENTS.filter(
    ({ oneIn = 1, suits }) => random.nextInt(oneIn) === 0 && (suits?.(topology) ?? true),
  )
    .map((ingredient) => ({
      ...ingredient,
      sources: ingredient.sources.filter((source) => isUsed(source) && fits(source, topology)),
    }))
    .filter(({ sources }) => sources.length > 0);
  const calmUs =
    isUsed(FAULT_POINT_NEMESIS) && fits(FAULT_POINT_NEMESIS, topology)
      ? Math.floor((active.endUs - startUs) * (1 - outagesUs / activeUs))
      : 0;
  const merges =
    merging && !excluded.includes(MERGES.parameters.scheduler)
      ? [faultBetween(MERGES, active.endUs + merging.afterUs, active.endUs + merging.untilUs)]
      : [];
  const faults = [
    ...drawn.flatMap((ingredient) =>
      faultsOf(ingredient, { ...active, startUs: startUs + calmUs }),
    ),
    ...merges,
    ...throughout(FAULT_POINT_NEMESIS),
    ...throughout(SEQUENCE_NEMESIS).map((fault) => awaitingWithin(fault, startUs, active.endUs)),
    ...(mayKill && outageInRest ? outageInRest(occasion) : []),
  ];
  const early = repeatedTooEarly(faults);
  const slowdown = Math.max(1, startUs / FULL_RATE_US);
  return {
    faults: faults.filter((fault) => !early.has(fault)),
    untilUs: startUs + Math.min(LONGEST_ROUND_US, Math.round(roundUs * slowdown * slowdown)),
  };
}

/** Whether the target offers the faults of a source, judged by its first choices. */
function fits({ generate, needs }: Source, topology: Topology): boolean {
  if (topology.offers === undefined) return true;
  if (needs && nodesOfKind(topology, needs).length === 0) return false;
  const { faults } = generate({ random: { nextInt: () => 0 }, topology, startUs: 0 });
  const timed = faults.filter(({ after }) => after === undefined);
  return timed.length > 0 && timed.every((fault) => isOffered(topology, fault));
}

/** One round of an ingredient, at a random time of the active period. A short run shortens it. */
function faultsOf(
  { sources, seconds: [least, most] }: Ingredient,
  active: Required<Occasion>,
): readonly FaultOfRound[] {
  const { random, topology } = active;
  const spanUs = active.endUs - active.startUs;
  const drawnUs = logUniform(random, least * SECOND_US, most * SECOND_US);
  const leastUs = Math.min(paceOf(topology).shortestFaultUs, spanUs);
  const lengthUs = Math.max(leastUs, Math.ceil(drawnUs * (spanUs / USUAL_SPAN_US)));
  const startUs = active.startUs + random.nextInt(Math.max(1, spanUs - lengthUs));
  const whole = oneOf(random, sources).generate({ random, topology, startUs: 0 }).faults;
  const faults = whole
    .filter((fault) => isOffered(topology, fault))
    .map((fault) => compressed(fault, whole, startUs, lengthUs));
  return timedRound({ faults, untilUs: startUs + lengthUs }, { ...active, startUs }).faults;
}
