import { SECOND_US } from '../../base/time-units.ts';
import { capabilitiesOf, kindNamed } from '../../cases/index.ts';
import type { RunSize } from '../../reports/model/shrink-report.ts';
import type { CaseOverrides } from '../settings/options.ts';
import { type FailingRun, type PlannedOptions, type Reduction, simplest } from './failing-run.ts';

/** Options that determine the size of a workload, with their minimums. */
const MINIMUMS = { concurrency: 1, accounts: 2, keyCount: 1, maxTxnLength: 1 } as const;

/** An option that determines the size of a workload. */
type Size = keyof typeof MINIMUMS | 'transfersPerSecond';

/** Fewer clients, accounts and keys, shorter transactions; no past, probe, readers or styles. */
export const fewerClientsAndRows: Reduction = simplest(({ options }) => {
  const candidates = [
    ...younger(options),
    ...withoutProbe(options),
    ...withoutReaders(options),
    ...plainer(options),
  ];
  for (const [name, least] of Object.entries(MINIMUMS)) {
    const now = sizeOf(options, name as Size);
    for (let n: number = least; n < now; n *= 2) candidates.push(withLoad(options, { [name]: n }));
  }
  return candidates;
});

/** Paces the transactions, instead of running them as fast as possible. */
export const fewerOperations: Reduction = simplest(({ options, operations }) => {
  const candidates: PlannedOptions[] = [];
  for (let n = 2; n <= operations / 2; n *= 2) {
    candidates.push(withLoad(options, { transfersPerSecond: rateOf(n, options) }));
  }
  return candidates.filter((each) => each !== options);
});

/** The rate per second that gives `count` operations in a run. */
export function rateOf(count: number, { runTimeUs }: PlannedOptions): number {
  return Number(((count * SECOND_US) / runTimeUs).toPrecision(2));
}

/** The value of a size option: 0 if the case does not have it, infinite if it is unbounded. */
export function sizeOf(options: FailingRun['options'], name: Size): number {
  const given = options.caseOverrides[name];
  if (given !== undefined) return given;
  const kind = kindNamed(options.case);
  if (kind?.takes.includes(name) !== true) return 0;
  const defaults: Partial<Record<Size, number>> = kind.defaults(options);
  return defaults[name] ?? Number.POSITIVE_INFINITY;
}

/** Applies the values that make the workload smaller; returns the same object if none does. */
export function withLoad(options: PlannedOptions, load: Pick<CaseOverrides, Size>): PlannedOptions {
  const smaller = Object.entries(load).filter(([name, n]) => n < sizeOf(options, name as Size));
  if (smaller.length === 0) return options;
  const caseOverrides = { ...options.caseOverrides, ...Object.fromEntries(smaller) };
  const { ledgerAgeUs, rows, accounts = 0 } = caseOverrides;
  const share = accounts / sizeOf(options, 'accounts');
  // The same past on fewer accounts would make every transfer read more rows.
  if (ledgerAgeUs && accounts) caseOverrides.ledgerAgeUs = Math.round(ledgerAgeUs * share);
  if (rows && accounts) caseOverrides.rows = Math.round(rows * share);
  return { ...options, caseOverrides };
}

/** A new ledger, and one of half the age. */
function younger(options: PlannedOptions): PlannedOptions[] {
  const { ledgerAgeUs, ...others } = options.caseOverrides;
  if (!ledgerAgeUs) return [];
  const half = { ...others, ledgerAgeUs: SECOND_US * Math.floor(ledgerAgeUs / 2 / SECOND_US) };
  return [others, half].map((caseOverrides) => ({ ...options, caseOverrides }));
}

function withoutProbe(options: PlannedOptions): PlannedOptions[] {
  const { caseOverrides } = options;
  if (!capabilitiesOf(options.case).requiresQuota || caseOverrides.quotaProbe === 'off') return [];
  return [{ ...options, caseOverrides: { ...caseOverrides, quotaProbe: 'off' } }];
}

/** Without all styles or table features, and without each one. */
function plainer(options: PlannedOptions): PlannedOptions[] {
  return (['txnStyles', 'tableFeatures'] as const).flatMap((name) => {
    const { [name]: all = [], ...others } = options.caseOverrides;
    const fewer =
      all.length > 1 ? all.map((_, at) => ({ ...others, [name]: all.toSpliced(at, 1) })) : [];
    return all.length === 0
      ? []
      : [others, ...fewer].map((caseOverrides) => ({ ...options, caseOverrides }));
  });
}

function withoutReaders(options: PlannedOptions): PlannedOptions[] {
  const { memoryMix, ...caseOverrides } = options.caseOverrides;
  return memoryMix === undefined ? [] : [{ ...options, caseOverrides }];
}

export function sizeOfRun({ options, operations }: FailingRun): RunSize {
  const { tidb, tikv, pd, runTimeUs, plan } = options;
  return {
    faults: plan.faults.length,
    clients: sizeOf(options, 'concurrency'),
    nodes: tidb + tikv + pd,
    operations,
    seconds: runTimeUs / SECOND_US,
  };
}
