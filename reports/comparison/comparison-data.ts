import { busiest, type PageSeries, toPageData } from '../drawing/page-data.ts';
import { type DrawnVerification, drawnVerifications } from '../drawing/verifications.ts';
import type { ResultComparison } from '../model/comparison.ts';
import type { MemoryReport } from '../model/memory-report.ts';
import type { RunReport } from '../model/run-report.ts';

export interface ComparisonPageData {
  readonly comparison: ResultComparison;
  /** The reports of A and of B, relative to the page; empty where there is none. */
  readonly links: readonly [a: string, b: string];
  /** The index of the results folder, relative to the page. */
  readonly index: string;
  /** Only of two runs. */
  readonly runs?: readonly [a: ChartedRun, b: ChartedRun];
}

/** What the charts show of a run. */
export interface ChartedRun extends Pick<RunReport, 'nodes' | 'phases' | 'faults' | 'outages'> {
  readonly firstViolation?: { readonly atUs: number };
  /** Its most frequent operation; absent if none completed. */
  readonly operations?: PageSeries;
  readonly memory?: MemoryReport;
  readonly verifications: readonly DrawnVerification[];
}

export function chartedRun(run: RunReport): ChartedRun {
  const { report, operations } = toPageData(run);
  const { nodes, phases, faults, outages, firstViolation } = report;
  const series = operations[busiest(operations, phases)];
  const { worst: _, ...memory } = report.memory ?? {};
  return {
    nodes,
    phases,
    faults,
    ...(outages && { outages }),
    ...(firstViolation && { firstViolation: { atUs: firstViolation.atUs } }),
    ...(series && { operations: series }),
    ...(report.memory && { memory: memory as MemoryReport }),
    verifications: drawnVerifications(report),
  };
}
