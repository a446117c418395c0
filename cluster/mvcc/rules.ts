import { type Bugs, NO_BUGS } from '../shared/bugs.ts';
import type { Modify } from './engine.ts';
import type { KeyError } from './request.ts';

/** Arguments of the commands beside reader and request. */
export interface Rules {
  /** Seeded defects; empty outside mutant runs. */
  readonly bugs: Bugs;
}

/** Percolator without defects. */
export const SOUND: Rules = { bugs: NO_BUGS };

/**
 * Outcome of a command that answers only with errors. With an error there are no modifies: a
 * command is applied whole or not at all.
 */
export interface CommandResult {
  readonly modifies: readonly Modify[];
  readonly errors: readonly KeyError[];
}

/** Shared, so that no empty list is allocated. */
export const NONE: readonly never[] = [];
