/** What a soak saves before its first seed. */
import type { SituationName } from '../../../rules/situations.ts';
import type { ScriptChecksum } from '../../settings/options.ts';
import type { versions } from '../../store/version.ts';
import type { PlannedScenario } from '../scenarios/planned.ts';
import type { Swarm } from '../swarm.ts';
import type { Digests } from './digests.ts';
import type { Shard } from './soak-seeds.ts';

/** The plan of a soak, shared by all its sessions and shards. */
export interface SoakPlan {
  /** Name of a case, or the file that defines it. */
  readonly case: string;
  readonly swarm: Swarm;
  /** Whether each seed is run twice and the traces are compared. */
  readonly checkDeterminism: boolean;
  /** The situations that must arise in one of its seeds. A scenario has its own list instead. */
  readonly required?: readonly SituationName[];
  /** The nemeses that the user has named, each of which must act in one of its seeds. */
  readonly requiredNemeses?: readonly string[];
  /** The keys at the top of the configuration that do not apply to its seeds. */
  readonly leftOut?: readonly string[];
  /** The scripts that every seed must find unchanged. */
  readonly scriptFiles?: readonly ScriptChecksum[];
  /** What it lacks of the load of its kept scenario, which makes that unknown. */
  readonly missingLoad?: string;
  /** If present, each seed has the plan of its combination; this one has what those share. */
  readonly scenarios?: readonly PlannedScenario[];
}

/** Content of `soak.json`. */
export interface SoakRecord {
  readonly schema: 'wavetank.soak-record/1';
  /** The name of the folder in which it began; absent before 0.11.0. */
  readonly folder?: string;
  /** ISO 8601, wall time. */
  readonly startedAt: string;
  readonly versions: ReturnType<typeof versions>;
  /** Paths in it are relative to `project`. */
  readonly plan: SoakPlan;
  /** Working directory of the soak; if absent, the paths in the plan are absolute. */
  readonly project?: string;
  /** As on the command line: `1..1000`. */
  readonly seeds: string;
  /** The shard that runs here; absent if all seeds do. */
  readonly shard?: Shard;
  /** Present if `--night` has declared it a night. */
  readonly isNight?: true;
  /** The digests of what it tests, by name; absent if its release recorded none. */
  readonly digests?: Digests;
}
