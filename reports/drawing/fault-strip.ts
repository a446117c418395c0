import { mergedFaults } from '../wording/plan-outcome.ts';
import type { Backdrop } from './page-data.ts';

/** Above this share of active time, the gaps between faults are too thin to see. */
const CONSTANT = 0.95;
/** A few faults stay visible however long they last: their start and end are what matters. */
const FEW = 5;

/** The intervals that a chart marks as having faults; none if it would be one unbroken bar. */
export function faultStrip(faults: Backdrop['faults']): ReturnType<typeof mergedFaults> {
  const merged = mergedFaults(faults);
  const activeUs = merged.reduce((sum, { fromUs, untilUs }) => sum + untilUs - fromUs, 0);
  const isConstant = activeUs >= CONSTANT * (merged.at(-1)?.untilUs ?? 0);
  return isConstant && faults.length > FEW ? [] : merged;
}
