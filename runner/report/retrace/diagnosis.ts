import type { Evidence } from '../../../rules/evidence.ts';
import type { NamedTrace } from './recorder.ts';

/** The cause, suspect or blocker that a replay found behind the violation of a check. */
export interface TracedCause {
  /** It replaces the headline, unless it is only a suspect. */
  readonly sentence: string;
  readonly evidence: Evidence;
  /** When the faulty step began; absent for a wait, which lasts until the violation. */
  readonly atUs?: number | undefined;
  /** The operations that show it. */
  readonly traces: readonly NamedTrace[];
}
