/** Which seeds of a soak have each dimension. */

import { SCHEMA_NEMESIS } from '../../../nemesis/schema-changes.ts';
import { targetOf } from '../../settings/target.ts';
import type { Swarm } from '../swarm.ts';
import { streamsOf } from './draws.ts';

/** Earlier generators did not record the version of the servers, on which dimensions depend. */
const FIRST_WITH_TURNS = 7;

/** Whether a seed has a dimension. */
export type HasDimension = (dimension: string) => boolean;

/** Undefined if the seed is not varied. */
export function dimensionsOfSeed(seed: string, swarm: Swarm): HasDimension | undefined {
  if (targetOf(swarm.pins).isSimulated) return byChance(seed);
  return (swarm.generatorVersion ?? 1) >= FIRST_WITH_TURNS ? byTurns(seed) : undefined;
}

/** Half of the simulated seeds keep the plain statements, which cost less. */
function byChance(seed: string): HasDimension {
  const stream = streamsOf(seed);
  const isVaried = stream('dimensions').chance(1, 2);
  return (dimension) => isVaried && stream(`dimension/${dimension}`).chance(1, 3);
}

/** On real servers, each dimension is in two of any block of so many seeds. */
const BLOCK = 3n;

/** Real seeds are few, so chance must not leave a dimension, or its absence, out for long. */
function byTurns(seed: string): HasDimension {
  // Blocks begin at seed 1.
  const position = BigInt(seed) + BLOCK - 1n;
  const stream = streamsOf(String(position / BLOCK));
  return (dimension) => {
    // The other half has the faults inside commits.
    if (dimension === SCHEMA_NEMESIS.name) return BigInt(seed) % 4n >= 2n;
    // Most transactions of a seed do not draw it anyway.
    if (dimension === 'further-reads') return true;
    const isItsTurn =
      stream(`dimension/${dimension}`).nextInt(Number(BLOCK)) === Number(position % BLOCK);
    // TiDB cannot widen a column of a partitioned table, so most tables have no partitions.
    return dimension === 'partitions' ? isItsTurn : !isItsTurn;
  };
}
