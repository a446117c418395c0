import { UsageError } from '../../base/usage-error.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import type { HistoryCut } from '../../checker/invocations.ts';
import { isForbiddenBy, type RuledOut, ruledOutBy } from '../../checker/isolation/models.ts';
import { MISSING_OPERATIONS, mayBeMissingWrite } from '../../checker/missing-writes.ts';
import type { HistoryAnomaly } from '../../checker/recorded/anomaly.ts';
import { HistoryReader } from '../../checker/recorded/history-reader.ts';
import { Scalars } from '../../checker/recorded/scalars.ts';
import { HistoryError } from '../../checker/recorded/tape.ts';
import { WithTimestamps } from '../../checker/recorded/with-timestamps.ts';
import { KEYED_WORKLOADS } from '../../checker/timestamps/accesses.ts';
import { WorkloadDetector } from '../../checker/workload/detect-workload.ts';
import {
  type HistoryHints,
  WITH_INITIAL_VALUE,
  WORKLOAD_NAMES,
  WORKLOADS,
  type WorkloadName,
} from '../../checker/workload/workloads.ts';
import { printable } from '../../reports/terminal/printable.ts';
import { CheckGuard } from '../../rules/guard.ts';
import { STRONGEST } from './check-options.ts';

export interface CheckedHistory {
  /** Path of the history. */
  readonly file: string;
  /** One of `--workload`, or the case of a run that has its own rules. */
  readonly workload: string;
  /** Verdict on this history. */
  readonly verdict: VerdictKind;
  /** Present if this is the history of a run that was invalid for a reason outside it. */
  readonly runVerdict?: 'invalid';
  /** Reason for the verdict `unknown`; otherwise empty. */
  readonly problem: string;
  /** Number of operations, and of successful ones. */
  readonly operations: { readonly all: number; readonly ok: number };
  /** The anomalies that were found. */
  readonly anomalies: readonly HistoryAnomaly[];
  /** Names of the anomalies that the model allows. */
  readonly allowed: readonly string[];
  /** Consistency models that the anomalies rule out: the weakest, and all stronger ones. */
  readonly ruledOut: RuledOut;
  /** Assumptions that the verdict depends on, and what was ignored or not checked. */
  readonly notes: readonly string[];
}

/** The options of a check. */
export interface CheckRequest extends HistoryHints {
  /** Absent: detected from the history. */
  readonly workload?: WorkloadName;
}

/**
 * Checks a history as it streams in. Throws a `UsageError` if it is malformed or empty.
 *
 * @param cut of a run that did not reach its end; read after the source
 */
export async function checkHistory(
  file: string,
  source: AsyncGenerator<Uint8Array>,
  request: CheckRequest,
  cut?: HistoryCut,
): Promise<CheckedHistory> {
  const chunks: Uint8Array[] = [];
  try {
    const workload = request.workload ?? (await detectWorkload(file, source, chunks));
    rejectUnusedInitialValue(workload, request);
    const scalars = new Scalars();
    const checker = new WithTimestamps(
      WORKLOADS[workload](scalars, request),
      KEYED_WORKLOADS[workload],
    );
    const reader = new HistoryReader(checker, scalars);
    const guard = new CheckGuard(
      (error) => error instanceof HistoryError || error instanceof UsageError,
    );
    const read = (chunk: Uint8Array): void => reader.push(chunk, false);
    for (const chunk of chunks.splice(0)) guard.feed(read, chunk);
    for await (const chunk of source) guard.feed(read, chunk);
    guard.feed((end) => reader.push(end, true), new Uint8Array(0));
    const all = checker.operations.length;
    if (all === 0 && guard.failure === undefined) throw noOperations(file, reader);
    // The operations that were not read could explain any anomaly.
    const analysis = guard.failure ? undefined : guard.run(() => checker.conclude(reader.hasStart));
    const { succeeded = 0, anomalies: found = [], notes = [] } = analysis ?? {};
    const { completeUntilUs } = cut ?? reader;
    const doubtful = found.filter((anomaly) =>
      mayBeMissingWrite(anomaly, workload, checker.operations, completeUntilUs),
    );
    const anomalies = found.filter((anomaly) => !doubtful.includes(anomaly));
    const doubt = doubtful[0] && `${MISSING_OPERATIONS}: ${doubtful[0].text}`;
    const { contradiction } = reader;
    const problem = contradiction ?? analysis?.problem ?? guard.failure ?? doubt ?? '';
    const names = anomalies.map(({ name }) => name);
    const allowed = names.filter((name) => !isForbiddenBy(request.model ?? STRONGEST, name));
    const isInvalid = allowed.length < names.length;
    return {
      file,
      workload,
      problem: isInvalid ? '' : problem,
      anomalies,
      allowed,
      verdict: isInvalid ? 'invalid' : problem === '' ? 'valid' : 'unknown',
      operations: { all, ok: succeeded },
      ruledOut: ruledOutBy(names),
      notes: [
        ...(isInvalid && contradiction !== undefined ? [contradiction] : []),
        ...notes,
        ...notesOnModel(names, request),
        ...notesOnFile(reader),
      ],
    };
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    throw new UsageError(`${file}: ${printable(error.message)}`);
  } finally {
    // After an error, a decompressor may still be running.
    await source.return(undefined);
  }
}

/** After this many bytes, the most likely workload is taken. */
const SAMPLE_BYTES = 1 << 27;

/** Reads until the workload is certain, and buffers the input in `chunks`. */
async function detectWorkload(
  file: string,
  source: AsyncIterator<Uint8Array>,
  chunks: Uint8Array[],
): Promise<WorkloadName> {
  const detector = new WorkloadDetector();
  const reader = new HistoryReader(detector, new Scalars());
  for (let kept = 0; detector.certain === undefined && kept < SAMPLE_BYTES; ) {
    const next = await source.next();
    if (next.done === true) break;
    kept += next.value.length;
    chunks.push(next.value);
    reader.push(next.value, false);
  }
  if (detector.certain === undefined) reader.push(new Uint8Array(0), true);
  if (detector.best !== undefined) return detector.best;
  if (detector.operations.length === 0) throw noOperations(file, reader);
  const flag = `--workload=${WORKLOAD_NAMES.join('|')}`;
  throw new UsageError(`${file}: cannot detect the workload: pass ${flag}`);
}

function noOperations(file: string, { firstIgnored }: HistoryReader): UsageError {
  const expected = 'expected lines such as {:type :invoke, :process 0, :f :read, :value nil}';
  const sample = printable(firstIgnored.slice(0, 60));
  const hint = sample === '' ? `: ${expected}` : `; ${expected}, got: ${sample}`;
  return new UsageError(`${file}: no operations found${hint}`);
}

function rejectUnusedInitialValue(workload: WorkloadName, { initialValue }: CheckRequest): void {
  if (initialValue === undefined || WITH_INITIAL_VALUE.includes(workload)) return;
  if (initialValue !== 'any' && initialValue.value === null) return;
  const supported = WITH_INITIAL_VALUE.join(', ');
  throw new HistoryError(`--initial-value applies to ${supported}, but this is ${workload}`);
}

/** A history does not record the model that its test checked. */
function notesOnModel(anomalies: readonly string[], { model }: CheckRequest): string[] {
  const isAllowed = (name: string): boolean => !isForbiddenBy('read-uncommitted', name);
  const isTransactional = anomalies.some((name) => /^G[12-]|^lost-update$/.test(name));
  if (model !== undefined || !isTransactional || !anomalies.every(isAllowed)) return [];
  return [`assumed the model ${STRONGEST}: pass --model if the database promises less`];
}

function notesOnFile(reader: HistoryReader): string[] {
  const { ignoredLines, firstIgnored, truncatedLine, hasStart } = reader;
  const ignored = `${ignoredLines}, such as ${firstIgnored.slice(0, 60)}`;
  return [
    !hasStart && 'the start is missing: values without a write are assumed to be older',
    truncatedLine > 0 && `ignored the truncated operation in line ${truncatedLine}`,
    ignoredLines > 0 && `ignored lines without an operation: ${ignored}`,
  ].filter((note) => note !== false);
}
