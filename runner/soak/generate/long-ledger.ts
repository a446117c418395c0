import { SECOND_US } from '../../../base/time-units.ts';
import { MIX_NEMESIS } from '../../../nemesis/mix.ts';
import { LONG_RUN_US } from '../long-runs.ts';
import { pick, type Swarm } from '../swarm.ts';
import { generateBackground } from './background.ts';
import { generateCluster } from './cluster.ts';
import type { Generated, Streams } from './draws.ts';
import { FAULT_POINTS, SEQUENCES } from './faults.ts';

/**
 * A seed without `mix` gets one nemesis of each row: against a process, against the network, and
 * one that leaves the cluster available, so that the table grows and is verified between outages.
 * It gets up to two others. About half of these seeds add fault points, and as many second faults.
 */
// biome-ignore format: a word list is easier to scan in rows
const NEMESIS_GROUPS: readonly (readonly string[])[] = [
  ['random_kill', 'kill_tikv_1node_5min', 'short_kill_tikv_1node', 'lost_unsynced', 'pause'],
  ['partition_one', 'partition_one_way', 'clog', 'swizzle', 'reset'],
  ['shuffle-leader-scheduler', 'leader-shuffle', 'big_skews', 'huge_skews', 'strobe_skews'],
];

/** With more, outages in a row could add up to the verification bound. */
const MAX_FURTHER_NEMESES = 2;

/**
 * The verification spills from the second hour on, and is cancelled from about the fifth. Some
 * tables start new, because a loaded one has no history of splits, moves and old versions.
 */
const AGE_HOURS = [0, 0, 2, 2, 3, 3, 4, 4, 6, 12];

/**
 * A ledger run of hours, in which the verification grows into its quota. The table, the clients,
 * their rate, the scale and the memory limits are left to the preset and the version.
 *
 * @param short the settings that the seed would have as a short run
 */
export function generateLongLedger(stream: Streams, short: Generated, swarm: Swarm): Generated {
  const { seed } = short;
  return {
    ...generateCluster(stream, short),
    ...(!swarm.keepsPreset && generateMemoryUse(stream, short)),
    // A fraction of the whole run would be longer than TiDB's own delays.
    ...generateBackground(stream, { runTimeUs: LONG_RUN_US }),
    nemeses: getsMix(seed, swarm)
      ? [MIX_NEMESIS.name]
      : generateNemeses(stream, short.nemeses ?? [], swarm.nemeses),
    ...(getsMix(seed, swarm) && swarm.notInMix && { excludedNemeses: swarm.notInMix }),
    ledgerAgeUs: generateAge(stream, swarm),
    intervalUs: pick(stream('interval'), [2, 2, 5, 10]) * SECOND_US,
    // A stale read that is cancelled cannot be replaced by a scan.
    verifyFrom: pick(stream('verify-from'), [
      'leader',
      'leader',
      'follower',
      'leader-and-follower',
    ]),
  };
}

function generateMemoryUse(stream: Streams, { tmpStorage }: Generated): Generated {
  // Each worker has its own hash table: with fewer, hours are not enough for a cancellation.
  return { tmpStorage, executorConcurrency: pick(stream('executors'), [5, 5, 8, 16]) };
}

/** The ages suit the preset's table, and a verification that a scan can replace. */
function generateAge(stream: Streams, { pins }: Swarm): number | undefined {
  const isResized =
    (pins.scaleDenominator ?? pins.accounts ?? pins.transfersPerSecond) !== undefined;
  if (isResized || pins.verifyFrom === 'stale') return undefined;
  return pick(stream('ledger-age'), AGE_HOURS) * 3600 * SECOND_US || undefined;
}

/**
 * Named nemeses follow each other without a rest, while `mix` overlaps its faults and then
 * rests. Seeds alternate, because a night may
 * have time for only two.
 */
function getsMix(seed = '0', { allowsMix }: Swarm): boolean {
  return allowsMix === true && BigInt(seed) % 2n === 1n;
}

function generateNemeses(
  stream: Streams,
  further: readonly string[],
  eligible: readonly string[],
): string[] {
  const groups = NEMESIS_GROUPS.map((group) => group.filter((name) => eligible.includes(name)));
  // `--exclude-nemesis` may have emptied all groups.
  const choices = groups.flat().length > 0 ? groups : [eligible];
  const basic = choices.flatMap((names, i) =>
    names.length === 0 ? [] : pick(stream(`nemesis-group/${i}`), names),
  );
  const background = [FAULT_POINTS, SEQUENCES].filter(
    (name) => eligible.includes(name) && stream(name).chance(1, 2),
  );
  return [...new Set([...basic, ...further.slice(0, MAX_FURTHER_NEMESES), ...background])];
}
