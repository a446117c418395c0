/** The part of `wavetank/json` that describes the output of `explain`. */

import type { IncidentEnding } from './incident.ts';

export type { Explanation } from './incident.ts';

/** @deprecated Use IncidentEnding. */
export type Ending = IncidentEnding;
