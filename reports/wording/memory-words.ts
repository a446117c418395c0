import { count } from '../../base/counted.ts';
import { formatBytes, formatRoughBytes } from '../../base/full-size.ts';
import { scaleIn } from '../../checker/rows/size.ts';
import { countersOf } from '../model/result-counters.ts';
import type { RunSummary } from '../model/run-summary.ts';

/** At its last token, TiDB's rate limit "delegates" the breach to the next action. */
export function nameOfAction(action: string): string {
  if (action === 'forced-spill') return 'forced spill';
  return action === 'delegate' ? 'rate-limit exhausted' : action;
}

/** `1.2 GiB, quota 1 GiB`, at full size; empty if memory was not tracked. */
export function describePeakMemory(summary: RunSummary): string {
  const { memory } = summary;
  if (memory === undefined) return '';
  const scale = scaleIn(countersOf(summary).size);
  const peak = formatRoughBytes(scale * memory.peakTracked);
  return `${peak}, quota ${formatBytes(scale * memory.quota)}${scale > 1 ? ', at full size' : ''}`;
}

/** The statement may have had its own quota or none, so it need not have exceeded one. */
export function describeLargest(summary: RunSummary): string {
  return `up to ${describePeakMemory(summary)}; a session may set another quota`;
}

/** Evidence has the sizes that the simulated servers saw. Empty for a run at full size. */
export function describeScale(summary: RunSummary): string {
  const scale = scaleIn(countersOf(summary).size);
  if (scale === 1) return '';
  return `These sizes are at scale 1/${scale}: in production, each is ${count(scale)} times as large.`;
}
