/** The table and the conclusions of `wavetank quota`, for the terminal and the page. */

import { counted } from '../../base/counted.ts';
import { formatFlags } from '../../base/format-command.ts';
import { groupBy } from '../../base/group-by.ts';
import { span } from '../../base/virtual-time.ts';
import type { Comparison, Execution } from '../../checker/contract/execution.ts';
import type { QuotaReport, TargetSweep } from '../model/quota-sweep.ts';
import { bytes, roundedBytes } from './wording.ts';

export const ESTIMATE_NOTICE =
  'This is an estimate from the simulation. A real server may need another quota, and may spill, ' +
  'hang or fail where the simulation does not. Add --target=mysql://… to measure one.';

export function verdictLabel({ verdict, isEstimate }: QuotaReport): string {
  return isEstimate ? `${verdict} (estimate)` : verdict;
}

/** One quota, with or without a remedy. */
export interface QuotaRow {
  readonly quotaBytes: number;
  readonly remedy?: string;
  /** The executions on each target. */
  readonly cells: readonly (readonly Execution[])[];
}

/** From the largest quota down. A remedy has a row only if it worked, or revealed a problem. */
export function quotaRows(targets: readonly TargetSweep[]): QuotaRow[] {
  const isShown = (execution: Execution, { remedies }: TargetSweep): boolean =>
    execution.remedy === undefined ||
    remedies.some(({ setting }) => setting === execution.remedy) ||
    execution.result === 'different' ||
    !['completed', 'spilled', 'cancelled', 'panicked'].includes(execution.ending) ||
    (execution.ending === 'cancelled' && remarksOn([execution]).length > 0);
  const keyOf = ({ quotaBytes, remedy }: Execution): string => `${quotaBytes} ${remedy}`;
  const shown = targets.flatMap((target) =>
    target.executions.filter((one) => isShown(one, target)),
  );
  const rows = [...groupBy(shown, keyOf)].map(([key, [first]]): QuotaRow => {
    const { quotaBytes = 0, remedy } = first ?? {};
    const cells = targets.map(({ executions }) => executions.filter((one) => keyOf(one) === key));
    return { quotaBytes, ...(remedy && { remedy }), cells };
  });
  const rank = ({ quotaBytes }: QuotaRow): number => quotaBytes || Number.MAX_SAFE_INTEGER;
  const isRemedy = ({ remedy }: QuotaRow): number => Number(remedy !== undefined);
  return rows.sort((a, b) => isRemedy(a) - isRemedy(b) || rank(b) - rank(a));
}

const COMPLETED: readonly Execution['ending'][] = ['completed', 'spilled'];
const MAX_DECIMALS = 3;

/**
 * A quota that users copy. One that was enough is rounded up, and one that was not is rounded down.
 * It has as many decimals as keep it nearer to its value than to any other quota of the sweep.
 */
function quotaText(
  quota: number,
  round: (n: number) => number,
  sweep: readonly Execution[],
): string {
  const others = sweep.map(({ quotaBytes }) => quotaBytes).filter((other) => other !== quota);
  const gap = Math.min(...others.map((other) => Math.abs(other - quota)));
  for (let decimals = 1; decimals <= MAX_DECIMALS; decimals++) {
    const rounded = roundedBytes(quota, round, decimals);
    if (Math.abs(rounded.bytes - quota) < gap / 2) return rounded.text;
  }
  return `${quota} B`;
}

/**
 * `16 MiB`, or `16 MiB with tidb_executor_concurrency=1`.
 *
 * @param sweep the executions that are shown together, whose quotas get different labels
 */
export function labelOf(
  { quotaBytes, remedy }: Pick<Execution, 'quotaBytes' | 'remedy'>,
  sweep: readonly Execution[] = [],
): string {
  const hasCompleted = sweep.some(
    (one) =>
      one.quotaBytes === quotaBytes && one.remedy === remedy && COMPLETED.includes(one.ending),
  );
  const round = hasCompleted ? Math.ceil : Math.floor;
  const quota = quotaBytes > 0 ? quotaText(quotaBytes, round, sweep) : 'no quota';
  return remedy === undefined ? quota : `${quota} with ${remedy}`;
}

const RESULTS: Readonly<Record<Comparison, string>> = {
  reference: 'reference',
  same: 'same',
  reordered: 'same rows, reordered',
  approximate: 'nearly the same',
  different: 'different',
};
/** The worst comparison of a row is shown. */
const WORST_FIRST: readonly Comparison[] = [
  'different',
  'approximate',
  'reference',
  'reordered',
  'same',
];

/** The cells of the executions under one quota. Figures are the largest of any round. */
export function summaryOf(executions: readonly Execution[]) {
  const endings = [...groupBy(executions, endingOf)].map(([ending, { length }]) =>
    length === executions.length ? ending : `${length}× ${ending}`,
  );
  const memory = peakOf(executions, 'memoryBytes');
  const disk = peakOf(executions, 'diskBytes');
  const result = WORST_FIRST.find((kind) => executions.some(({ result }) => result === kind));
  const seconds = peakOf(executions, 'seconds');
  return {
    ending: [...endings, ...remarksOn(executions)].join(', '),
    memory: memory === undefined ? '' : bytes(memory),
    disk: disk ? bytes(disk) : '',
    time: seconds === undefined ? '' : span(Math.max(seconds, 0.001) * 1e6),
    result: result === undefined ? '' : RESULTS[result],
  };
}

export function peakOf(
  executions: readonly Execution[],
  figure: 'memoryBytes' | 'diskBytes' | 'seconds',
): number | undefined {
  const values = executions.flatMap((execution) => execution[figure] ?? []);
  return values.length === 0 ? undefined : Math.max(...values);
}

function endingOf({ ending, error = '' }: Execution): string {
  const [code] = (ending !== 'disconnected' && /^\d+/.exec(error)) || [];
  return code === undefined ? ending : `${ending} (${code})`;
}

function remarksOn(executions: readonly Execution[]): string[] {
  const files = executions.reduce((sum, { leakedFiles = 0 }) => sum + leakedFiles, 0);
  const logged = executions.some(({ loggedPanic, ending }) => loggedPanic && ending !== 'panicked');
  const lost = executions.some(({ session = 'usable' }) => session !== 'usable');
  return [
    logged && 'panic in the log',
    lost && 'transaction lost',
    files > 0 && `${counted(files, 'file')} left`,
  ].filter((remark) => remark !== false);
}

/** The answer to "which quota does it need, and what helps?", in sentences. */
export function conclusionsOf(target: TargetSweep): string[] {
  if (target.emptyTables !== undefined) return [];
  const { executions, sufficientQuotaBytes: sufficient, remedies } = target;
  const { inMemoryQuotaBytes: inMemory, spillSwitchesOff = [] } = target;
  const plain = executions.filter(({ remedy }) => remedy === undefined);
  const largest = (...endings: readonly string[]): number =>
    Math.max(
      0,
      ...plain.filter((one) => endings.includes(one.ending)).map((one) => one.quotaBytes),
    );
  const rows = executions.find(({ result }) => result === 'reference')?.rows;
  const spilled = largest('spilled');
  const cancelled = largest('cancelled', 'panicked');
  const wrong = Math.max(
    0,
    ...plain.filter(({ result }) => result === 'different').map((one) => one.quotaBytes),
  );
  const tried = new Set(executions.flatMap(({ remedy }) => remedy ?? [])).size;
  const returns = rows === undefined ? '' : ` It returns ${counted(rows, 'row')}.`;
  const atLeast = (quota: number): string => quotaText(quota, Math.ceil, executions);
  const atMost = (quota: number): string => quotaText(quota, Math.floor, executions);
  const needsMore = sufficient === undefined && cancelled > 0;
  return [
    sufficient !== undefined &&
      `The query completed in every round with a quota of ${atLeast(sufficient)} or more.${returns}`,
    inMemory !== undefined && `It needed no spill with ${atLeast(inMemory)} or more.`,
    needsMore &&
      `No quota that was tried is enough: use ${formatFlags({ 'up-to': { bytes: 8 * cancelled } })} to try larger ones.`,
    inMemory === undefined && spilled > 0 && `It spilled to disk even at ${atLeast(spilled)}.`,
    wrong > 0 && `Its result first differed at ${atLeast(wrong)}.`,
    cancelled > 0 && `It first ran out of memory at ${atMost(cancelled)}.`,
    ...(cancelled > 0 ? spillSwitchesOff : []).map(
      (setting) => `${setting} is off: turn it on, so that the query can spill to disk.`,
    ),
    ...remedies.map(
      ({ setting, quotaBytes }) => `With ${setting}, ${atLeast(quotaBytes)} was enough.`,
    ),
    tried > 0 && remedies.length === 0 && `No remedy helped (${tried} tried).`,
    ...(target.untriedRemedies ?? []).map(
      ({ setting, why }) => `${setting} was not tried: ${why}.`,
    ),
    target.isServed === true &&
      'This server is a simulation: its times and remedies say nothing about a real TiDB.',
  ].filter((sentence) => sentence !== false);
}
