/** Chooses the quotas of a sweep, from the executions so far. */
import { SERVER_LIMIT_EXCEEDED } from '../../cases/shared/pressure/session-quota.ts';
import {
  type Aftermath,
  type Execution,
  hasResult,
  wroteToDisk,
} from '../../checker/contract/execution.ts';
import { panicViolation } from '../../checker/contract/panics.ts';
import type { SweepSettings } from './sweep-settings.ts';

const MIN_QUOTA_BYTES = 1024;
/** Where halving starts on a server that has no quota and reports no memory usage. */
const DEFAULT_QUOTA_BYTES = 2 ** 30;
/** Operators spill from 80 % of the quota on, so a quota this far above the peak has no effect. */
const UNAFFECTED = 1.25;
/** One failing quota may be chance: a smaller one can make an operator spill in time. */
const FAILING_STEPS = 2;
/** A server that only logs never cancels, so the sweep ends at this fraction of the peak. */
const LOGGED_FRACTION = 1 / 8;

/** The search ends when a boundary is known to this fraction of its quota. */
const PRECISION = 1 / 8;
/** A spill may complete only in a narrow range, so the search looks closer until it has one. */
const PRECISION_WITHOUT_SPILL = 1 / 32;

/** The executions under one quota. */
export type QuotaStep = readonly [Execution, ...Execution[]];

type Bounds = Pick<SweepSettings, 'from' | 'upTo' | 'downTo'>;

/** The next larger quota while none has been enough; undefined if it may not rise further. */
export function nextHigher(steps: readonly QuotaStep[], { upTo = 0 }: Bounds): number | undefined {
  const last = steps.at(-1);
  if (last === undefined || last.every(hasResult)) return undefined;
  const { quotaBytes } = last[0];
  const isServerLimit = last.some(({ error }) => error?.startsWith(`${SERVER_LIMIT_EXCEEDED} `));
  if (isServerLimit || quotaBytes === 0 || quotaBytes >= upTo) return undefined;
  return Math.min(2 * quotaBytes, upTo);
}

/**
 * The next smaller quota; undefined if the sweep is complete.
 *
 * @param steps the first step and those below it
 */
export function nextLower(
  steps: readonly QuotaStep[],
  { from, downTo }: Bounds,
  onlyLogs: boolean,
): number | undefined {
  const [first] = steps;
  const last = steps.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const peak = Math.max(...first.map(({ memoryBytes = 0 }) => memoryBytes));
  const unlimited = 2 ** Math.ceil(Math.log2(Math.max(4 * peak, DEFAULT_QUOTA_BYTES)));
  let quota = Math.floor((last[0].quotaBytes || unlimited) / 2);
  const least = downTo ?? Math.max(MIN_QUOTA_BYTES, onlyLogs ? peak * LOGGED_FRACTION : 0);
  const isUnaffected = first.every(({ ending }) => ending === 'completed') && peak > 0;
  if (from === undefined && isUnaffected) {
    while (quota / 2 >= Math.max(UNAFFECTED * peak, least)) quota = Math.floor(quota / 2);
  }
  if (quota < least) return undefined;
  if (downTo !== undefined) return quota;
  const failing = steps.slice(-FAILING_STEPS).filter((step) => !step.some(hasResult));
  return failing.length === FAILING_STEPS || !first.some(hasResult) ? undefined : quota;
}

/**
 * The next quota of a binary search for two boundaries: where the query starts to fail, and where
 * it starts to spill. Halving can jump over all quotas between them. Undefined if both are known.
 */
export function nextBetween(steps: readonly QuotaStep[]): number | undefined {
  const hasSpill = steps.flat().some(({ ending }) => ending === 'spilled');
  const precision = hasSpill ? PRECISION : PRECISION_WITHOUT_SPILL;
  const all = steps.flat();
  const boundaries = [
    boundaryOf(steps, hasResult, unspillablePeak(all)),
    boundaryOf(steps, isRight, unspillablePeak(all)),
    boundaryOf(steps, isPlain, peakInMemory(all)),
  ];
  for (const { below, above } of boundaries) {
    if (below === 0 || above === undefined) continue;
    if (above - below > Math.max(1, precision * below)) {
      return Math.min(2 * below, Math.floor((below + above) / 2));
    }
  }
  return undefined;
}

/**
 * The smallest quota at and above which every execution had the right result.
 *
 * @param measured all executions without a remedy, also those outside the steps
 */
export function sufficientQuota(
  steps: readonly QuotaStep[],
  measured: readonly Execution[] = steps.flat(),
): number | undefined {
  return finite(boundaryOf(steps, isRight, unspillablePeak(measured)).above);
}

/** The smallest quota at and above which every execution is known to have completed in memory. */
export function quotaWithoutSpill(
  steps: readonly QuotaStep[],
  measured: readonly Execution[] = steps.flat(),
): number | undefined {
  const passes = (one: Execution): boolean => isPlain(one) && one.diskBytes !== undefined;
  return finite(boundaryOf(steps, passes, peakInMemory(measured)).above);
}

/**
 * The need of a query may differ between executions, so a quota can pass all its rounds by chance.
 * If the query never spills, only a quota above every measured peak is enough.
 */
function unspillablePeak(executions: readonly Execution[]): number {
  return executions.some(wroteToDisk) ? 0 : highestPeak(executions);
}

function peakInMemory(executions: readonly Execution[]): number {
  const completed = executions.filter(({ ending }) => ending === 'completed');
  return Math.max(unspillablePeak(executions), highestPeak(completed));
}

function highestPeak(executions: readonly Execution[]): number {
  return Math.max(0, ...executions.map(({ memoryBytes = 0 }) => memoryBytes));
}

/**
 * The largest quota that is too small (0 if none), and the next larger one.
 *
 * @param peak a quota up to this is too small, even if all its rounds have passed
 */
function boundaryOf(
  steps: readonly QuotaStep[],
  passes: (execution: Execution) => boolean,
  peak: number,
) {
  const size = (step: QuotaStep): number => quotaOf(step) || Infinity;
  const failed = steps.filter((step) => !step.every(passes) || size(step) <= peak);
  const below = failed.length === 0 ? 0 : Math.max(peak, ...failed.map(size));
  const larger = steps.map(size).filter((quota) => quota > below);
  return { below, above: larger.length === 0 ? undefined : Math.min(...larger) };
}

function isPlain(execution: Execution): boolean {
  return execution.ending === 'completed' && isRight(execution);
}

/** Only such an execution supports advice. */
export function isRight(execution: Execution & Aftermath): boolean {
  return (
    hasResult(execution) &&
    execution.result !== 'different' &&
    !execution.panics?.some(panicViolation)
  );
}

/**
 * Further quotas, from the memory that the query needs down to `--down-to`, each 3/4 of the last,
 * and in larger steps below 1 % of the need.
 * They give no advice, but many defects are races that show only in a narrow range of quotas.
 */
export function probingQuotas(
  steps: readonly QuotaStep[],
  { from = Infinity, downTo = MIN_QUOTA_BYTES }: Bounds,
): number[] {
  const need = steps.flat().find(hasResult)?.memoryBytes ?? 0;
  const quotas: number[] = [];
  for (
    let quota = Math.floor(need * 0.9);
    quota >= Math.max(downTo, need / 100);
    quota = Math.floor(quota * 0.75)
  )
    quotas.push(quota);
  // A cancellation at the first allocations meets operators that are still being opened.
  for (
    let quota = Math.floor((quotas.at(-1) ?? 0) / 4);
    quota > downTo;
    quota = Math.floor(quota / 4)
  )
    quotas.push(quota);
  if (need > downTo) quotas.push(downTo);
  return quotas.filter((quota) => quota < from);
}

function finite(quota: number | undefined): number | undefined {
  return quota === Infinity ? undefined : quota;
}

/** The largest quota under which no execution completed: a success there is not chance. */
export function quotaForRemedies(steps: readonly QuotaStep[]): number | undefined {
  const cancelled = steps.filter((step) =>
    step.every(({ ending }) => ending === 'cancelled' || ending === 'panicked'),
  );
  return cancelled.length === 0 ? undefined : Math.max(...cancelled.map(quotaOf));
}

function quotaOf([{ quotaBytes }]: QuotaStep): number {
  return quotaBytes;
}
