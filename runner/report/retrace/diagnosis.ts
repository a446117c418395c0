import type { Evidence } from '../../../cluster/shared/evidence.ts';
import type { NamedTrace } from './recorder.ts';

/** The cause or blocker that a replay found behind the finding of a check. */
export interface Diagnosis {
  /** It replaces the headline. */
  readonly sentence: string;
  readonly evidence: Evidence;
  /** The operations that show it. */
  readonly traces: readonly NamedTrace[];
}
