/** What a run is about, which decides the parts of its page and of its text. */

import type { ScriptCounts } from '../../checker/contract/script-counts.ts';
import { downtimeIn } from '../../checker/recovery/merged-downtime.ts';
import { countersOf } from '../model/result-counters.ts';
import type { RunSummary } from '../model/run-summary.ts';

export function isLedger(summary: RunSummary): boolean {
  return countersOf(summary).memory?.verification !== undefined;
}

export function hasPanickedVerification(summary: RunSummary): boolean {
  return Boolean(countersOf(summary).memory?.verification?.panicked);
}

/** Undefined if the run has no scripts. */
export function areScriptsNamed(summary: RunSummary): boolean | undefined {
  const { scripts } = (summary.counters ?? {}) as { readonly scripts?: ScriptCounts };
  return scripts && Boolean(scripts.named);
}

/** By kind of fault, the worst first; undefined if it was not measured. */
export function downtimeOfRun(summary: RunSummary): ReturnType<typeof downtimeIn> | undefined {
  const { downtime } = countersOf(summary).faults ?? {};
  return downtime && downtimeIn(downtime);
}
