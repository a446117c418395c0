import { formatBytes, formatRoughBytes } from '../../base/full-size.ts';
import { scaleIn } from '../../checker/rows/size.ts';
import { countersOf } from '../model/result-counters.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { bytes } from './wording.ts';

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
export function describeLargest(memory: {
  readonly peakTracked: number;
  readonly quota: number;
}): string {
  const quotas = `the default quota is ${bytes(memory.quota)}, but a session may set another`;
  return `up to ${bytes(memory.peakTracked)} (${quotas})`;
}
