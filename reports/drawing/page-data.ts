import type { Op } from '../../checker/history.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { MemoryReport } from '../model/memory-report.ts';
import type { Reproduction } from '../model/reproduction.ts';
import type { OperationSeries, Phase, RunReport, ViolationWindow } from '../model/run-report.ts';
import type { ShownFault } from '../model/shown-fault.ts';
import type { ContributionRow, ShrinkReport } from '../model/shrink-report.ts';
import type { StoreIndex } from '../model/store-index.ts';
import { rowsOfRun } from '../summary/run-rows.ts';
import { standingOf } from '../summary/standing.ts';
import { operationWords } from '../wording/operation-words.ts';
import { withSides, withSidesInDiagram } from './bridges.ts';
import { rowsToKeep, type TimeWindow } from './downsample.ts';
import { type LedgerProgress, ledgerProgress } from './ledger-progress.ts';
import { type PageLog, pageLog } from './page-log.ts';
import type { DrawnVerification } from './verifications.ts';

/**
 * The data embedded in the HTML file: the run report, reduced so that a browser opens it quickly.
 * Series are downsampled above {@link ROW_LIMIT} rows and delta-encoded, and long texts are
 * truncated with a note. The interval around the first violation keeps full resolution.
 */
export interface PageData {
  readonly report: Omit<RunReport, 'series' | 'keyOperations' | 'logSample' | 'faults'> & {
    readonly faults: readonly ShownFault[];
  };
  readonly log: PageLog;
  /** Present for a run of the ledger whose checks have found nothing. */
  readonly ledger?: LedgerProgress;
  readonly operations: readonly PageSeries[];
  readonly keyOperations: readonly PageOperation[];
  /** The smallest run with the same failure, if the run was shrunk. */
  readonly shrunk?: ShrunkRun;
  readonly files?: RunFiles;
}

/** The files of a run, as paths relative to its page. */
export interface RunFiles {
  readonly logs: readonly string[];
  /** The history, the plan and the results. */
  readonly others: readonly string[];
  /** The index page of its store, if there is one. */
  readonly index?: string;
  /** The page of its soak, if it is a seed of one. */
  readonly soak?: string;
}

/** The result of shrinking a run, with its contributions formatted for a table. */
export interface ShrunkRun
  extends Pick<
      ShrinkReport,
      'failure' | 'before' | 'after' | 'contributions' | 'noReturn' | 'command' | 'quota' | 'report'
    >,
    Partial<Pick<ShrinkReport, 'ending'>> {
  readonly words: readonly ContributionRow[];
}

/** Background of every chart: the times of faults, and that of the first violation. */
export interface Backdrop {
  readonly faults: readonly Pick<FaultRecord, 'atUs' | 'untilUs' | 'tookEffect'>[];
  readonly firstViolation?: Pick<ViolationWindow, 'atUs'>;
}

/** The data of the page of a store. */
export interface StorePageData extends StoreIndex {
  /** Older runs that are not on the page. */
  readonly runsOmitted: number;
}

/** The data of the page that compares the runs of an issue. */
export interface ReproductionPageData {
  readonly report: Reproduction;
  /** One for each column of the report, in order; null if that run produced no result. */
  readonly pictures: readonly (ReproductionPicture | null)[];
}

export interface ReproductionPicture extends Backdrop {
  /** End of the run, virtual µs. */
  readonly untilUs: number;
  readonly memory?: MemoryReport;
  readonly verifications?: readonly DrawnVerification[];
  /** Link to the run's own report, relative to the page. */
  readonly link: string;
}

/** One kind of operation over time; arrays of one length. */
export interface PageSeries extends Pick<OperationSeries, 'f' | 'p50Us' | 'p99Us' | 'maxUs'> {
  readonly bucketUs: number;
  /** Bucket number of each row, delta-encoded. */
  readonly bucketDeltas: readonly number[];
  /** Operations per second of virtual time. */
  readonly ok: readonly number[];
  readonly fail: readonly number[];
  readonly info: readonly number[];
  /** Number of buckets before downsampling. */
  readonly bucketsMeasured: number;
}

/** An operation that a finding refers to, with its value formatted as text. */
export interface PageOperation extends Omit<Op, 'value'> {
  readonly words: string;
}

/** Maximum rows of a series outside the kept window: over two hours of 1 s buckets. */
export const ROW_LIMIT = 8_000;
/** Time that keeps full resolution on each side of the violation's log window. */
const KEEP_AROUND_US = 60_000_000;
/** Longest log line and operation shown, in characters. */
const TEXT_LIMIT = 4_000;
const WORDS_LIMIT = 400;

export function toPageData(report: RunReport, shrunk?: ShrunkRun): PageData {
  const { series, keyOperations, logSample, ...saved } = report;
  const faults = withSides(report);
  const sequence = saved.sequence && withSidesInDiagram(saved.sequence, faults);
  const rest = { ...saved, faults, ...(sequence && { sequence }) };
  const first = report.firstViolation;
  const keep = first && {
    fromUs: first.fromUs - KEEP_AROUND_US,
    toUs: first.untilUs + KEEP_AROUND_US,
  };
  const log = pageLog(first, logSample);
  const isHealthy = !standingOf(report).isFinding && report.summary.verdict !== 'invalid';
  return {
    report: first === undefined ? rest : { ...rest, firstViolation: { ...first, logs: [] } },
    log: { ...log, logs: log.logs.map((one) => ({ ...one, line: cut(one.line, TEXT_LIMIT) })) },
    ...(isHealthy && isConserved(report) && { ledger: ledgerProgress(series) }),
    operations: series.operations.map((one) => thin(one, series.bucketUs, keep)),
    keyOperations: keyOperations.map(({ op }) => {
      const { value: _, ...facts } = op;
      return { ...facts, words: cut(operationWords(op), WORDS_LIMIT) };
    }),
    ...(shrunk === undefined ? {} : { shrunk }),
  };
}

function isConserved(report: RunReport): boolean {
  const money = rowsOfRun(report).find(({ name }) => name === 'money');
  if (money !== undefined) return money.verdict === 'valid';
  // Without recorded counters a run has no rows, but it still has its checks.
  return report.checks.some(
    ({ name, verdict, examined }) =>
      name === 'ledger.total-zero' && verdict === 'valid' && examined !== 0,
  );
}

/** Decodes `bucketDeltas`. */
export function bucketNumbers(deltas: readonly number[]): number[] {
  let bucket = 0;
  return deltas.map((delta) => {
    bucket += delta;
    return bucket;
  });
}

/** The kind of operation with the most completions after setup. */
export function busiest(operations: readonly PageSeries[], phases: readonly Phase[]): number {
  const fromUs = phases.find(({ name }) => name === 'safety')?.fromUs ?? 0;
  const totals = operations.map((one) => {
    const endsUs = timesOf(one, 1);
    return one.ok.reduce((sum, rate, row) => sum + ((endsUs[row] ?? 0) < fromUs ? 0 : rate), 0);
  });
  return Math.max(0, totals.indexOf(Math.max(...totals)));
}

/** The time of each row. `within` is the offset in its bucket: 0 the start, 0.5 the middle. */
export function timesOf(series: PageSeries, within: number): number[] {
  return bucketNumbers(series.bucketDeltas).map((bucket) => (bucket + within) * series.bucketUs);
}

function thin(series: OperationSeries, bucketUs: number, keep?: TimeWindow): PageSeries {
  const buckets = series.ok.length;
  const atUs = Array.from({ length: buckets }, (_, bucket) => bucket * bucketUs);
  const { ok, fail, info, p50Us, p99Us, maxUs } = series;
  const columns = [ok, fail, info, p50Us, p99Us, maxUs];
  const rows = rowsToKeep({ atUs, columns }, ROW_LIMIT, keep);
  const rate = (counts: readonly number[]): number[] =>
    rows.map((row) => perSecond(counts[row] ?? 0, bucketUs));
  const pick = (column: readonly (number | null)[]): (number | null)[] =>
    rows.map((row) => column[row] ?? null);
  return {
    f: series.f,
    bucketUs,
    bucketDeltas: rows.map((row, i) => row - (rows[i - 1] ?? 0)),
    ok: rate(ok),
    fail: rate(fail),
    info: rate(info),
    p50Us: pick(p50Us),
    p99Us: pick(p99Us),
    maxUs: pick(maxUs),
    bucketsMeasured: buckets,
  };
}

/** Rounded to three decimals, which is enough for a chart and keeps the JSON small. */
function perSecond(count: number, bucketUs: number): number {
  return Math.round((count * 1e9) / bucketUs) / 1000;
}

function cut(text: string, limit: number): string {
  if (text.length <= limit) return text;
  const missing = text.length - limit;
  return `${text.slice(0, limit)}… (${missing} more characters in the run folder)`;
}
