import type { Message } from '../../../rules/message.ts';
import type { Latest } from '../../shared/latest.ts';
import type { Assertions } from '../assertions.ts';
import type { Sampler } from './sampler.ts';

/** The means that the rules on responses share. */
export interface ResponseContext {
  readonly rules: Assertions;
  readonly sampler: Sampler;
  readonly nowUs: () => number;
  /** The newest timestamp that PD has issued. */
  readonly newestTs: () => number;
  /** The node on which the current event happens, and its name. */
  readonly activeNode: () => number;
  readonly activeName: () => Message;
  /** When recent commits were reported to their sessions, by start timestamp. */
  readonly acknowledgedUs: Latest<number>;
}
