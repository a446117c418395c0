import type { BugName, Bugs } from '../../cluster/shared/bugs.ts';

/** A seeded defect, and a scenario whose result it changes. */
export interface DefectCase {
  readonly bug: BugName;
  readonly title: string;
  /** Returns the result: `sound` without the defect, `broken` with it. */
  readonly act: (bugs: Bugs) => unknown;
  readonly sound: unknown;
  readonly broken: unknown;
}
