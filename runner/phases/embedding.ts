import type { Case, CaseRandom } from '../../cases/index.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import type { SimulatedCluster } from '../../cluster/surface.ts';
import type { InstanceSurface } from '../../nemesis/inject/instance-faults.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import type { SequenceEvent } from '../../reports/model/sequence.ts';

/**
 * A case with processes of its own inside the simulation: an application
 * (`extensions/applications/`).
 */
export interface EmbeddedCase extends Case {
  /** Called once, before `setup`. */
  embed(
    cluster: SimulatedCluster,
    profile: ProfileName,
    random: (label: string) => CaseRandom,
  ): Embedding;
}

export interface Embedding {
  readonly instances: readonly InstanceSurface[];
  /** Lets the application run until it waits for the simulation again. */
  drain(): Promise<void>;
  /** Its console output since the last call. */
  takeLogs(): readonly LogLine[];
  /** The statements that show the finding of a check; empty if it has none. */
  eventsOf(check: string, variant?: string): readonly SequenceEvent[];
  /** Stops the application and restores Node's globals. Its sessions stay as they are. */
  release(): void;
}

export function isEmbedded(workload: Case): workload is EmbeddedCase {
  return 'embed' in workload;
}
