/**
 * This folder generates the settings of a seed in a soak, with one file for each subject, such as
 * the load, the faults or the memory limits. A setting that the user has given is *pinned*, and
 * overrides the generated value. `../generate-run.ts` combines the subjects into one run.
 */
import { Rng } from '../../../cluster/sim/rng.ts';
import type { Settings } from '../../settings/settings.ts';

/** An undefined setting takes the default of the version or the preset. */
export type Generated = { -readonly [K in keyof Settings]: Settings[K] | undefined };

/** The random streams of a seed. Each setting has its own, so that settings are independent. */
export type Streams = (label: string) => Rng;

export function streamsOf(seed: string): Streams {
  return (label) => new Rng(seed, `draw/${label}`);
}

/** The generated settings that have a value, overridden by the pinned ones. */
export function withPins(generated: Generated, pins: Settings): Settings {
  const set = Object.entries({ ...generated, ...pins }).filter(([, value]) => value !== undefined);
  return Object.fromEntries(set);
}
