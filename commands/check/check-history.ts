import type { VerdictKind } from '../../checker/checker.ts';
import { isForbiddenBy, type RuledOut, ruledOutBy } from '../../checker/isolation/models.ts';
import { Recogniser } from '../../checker/recognise.ts';
import type { Anomaly } from '../../checker/recorded/anomaly.ts';
import { HistoryProblem } from '../../checker/recorded/form.ts';
import { HistoryReader } from '../../checker/recorded/history-reader.ts';
import { Scalars } from '../../checker/recorded/scalars.ts';
import {
  type HistoryHints,
  WORKLOAD_NAMES,
  WORKLOADS,
  type WorkloadName,
} from '../../checker/workloads.ts';
import { printable } from '../../reports/text/printable.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { STRONGEST } from '../flags/command-options.ts';

export interface CheckedHistory {
  readonly file: string;
  /** One of `--workload`, or the case of a run that is judged by rules of its own. */
  readonly workload: string;
  readonly verdict: VerdictKind;
  /** Reason for the verdict `unknown`; else empty. */
  readonly problem: string;
  readonly operations: { readonly all: number; readonly ok: number };
  readonly anomalies: readonly Anomaly[];
  /** Those that do no harm. */
  readonly allowed: readonly string[];
  readonly ruledOut: RuledOut;
  /** Remarks on the file: it was cut off, or has lines that were left out. */
  readonly notes: readonly string[];
}

/** How a history is judged. Anomalies that the model allows do no harm. */
export interface CheckRequest extends HistoryHints {
  /** Absent: recognised. */
  readonly workload?: WorkloadName;
}

/** Judges the text of a history, piece by piece. Throws a `UsageError` if there is none in it. */
export async function checkHistory(
  file: string,
  source: AsyncGenerator<Uint8Array>,
  request: CheckRequest,
): Promise<CheckedHistory> {
  const pieces: Uint8Array[] = [];
  try {
    const workload = request.workload ?? (await recognise(file, source, pieces));
    const scalars = new Scalars();
    const judge = WORKLOADS[workload](scalars, request);
    const reader = new HistoryReader(judge, scalars);
    for (const piece of pieces.splice(0)) reader.push(piece, false);
    for await (const piece of source) reader.push(piece, false);
    reader.push(new Uint8Array(0), true);
    const all = judge.operations.length;
    if (all === 0) throw noOperations(file, reader);
    const { succeeded, anomalies, problem } = judge.conclude(reader.isWhole);
    const names = anomalies.map(({ name }) => name);
    const allowed = names.filter((name) => !isForbiddenBy(request.model ?? STRONGEST, name));
    const isBroken = allowed.length < names.length;
    return {
      file,
      workload,
      problem,
      anomalies,
      allowed,
      verdict: isBroken ? 'invalid' : problem === '' ? 'valid' : 'unknown',
      operations: { all, ok: succeeded },
      ruledOut: ruledOutBy(names),
      notes: notesOn(reader),
    };
  } catch (error) {
    if (!(error instanceof HistoryProblem)) throw error;

    throw new UsageError(`${file}: ${printable(error.message)}`);
  } finally {
    // After an error there may be more to read, and a program that unpacks it.
    await source.return(undefined);
  }
}

/** A workload that is not certain by then is taken for the likeliest one. */
const SAMPLE_BYTES = 1 << 27;

/** Reads until the workload is certain, and keeps all that it has read in `pieces`. */
async function recognise(
  file: string,
  source: AsyncIterator<Uint8Array>,
  pieces: Uint8Array[],
): Promise<WorkloadName> {
  const recogniser = new Recogniser();
  const reader = new HistoryReader(recogniser, new Scalars());
  for (let kept = 0; recogniser.certain === undefined && kept < SAMPLE_BYTES; ) {
    const next = await source.next();
    if (next.done === true) break;
    kept += next.value.length;
    pieces.push(next.value);
    reader.push(next.value, false);
  }
  if (recogniser.certain === undefined) reader.push(new Uint8Array(0), true);
  if (recogniser.best !== undefined) return recogniser.best;
  if (recogniser.operations.length === 0) throw noOperations(file, reader);
  const flag = `--workload=${WORKLOAD_NAMES.join('|')}`;
  throw new UsageError(`${file}: no workload recognised: say it with ${flag}`);
}

function noOperations(file: string, { firstStrange }: HistoryReader): UsageError {
  const expected = 'expected lines such as {:type :invoke, :process 0, :f :read, :value nil}';
  const sample = printable(firstStrange.slice(0, 60));
  const hint = sample === '' ? `: ${expected}` : `; ${expected}, not: ${sample}`;
  return new UsageError(`${file}: no operations found${hint}`);
}

function notesOn({ strangeLines, firstStrange, cutOffLine, isWhole }: HistoryReader): string[] {
  const strange = `${strangeLines}, such as ${firstStrange.slice(0, 60)}`;
  return [
    !isWhole && 'the beginning is missing: values without a write are taken as older ones',
    cutOffLine > 0 && `the history ends in the middle of an operation, in line ${cutOffLine}`,
    strangeLines > 0 && `ignored lines without an operation: ${strange}`,
  ].filter((note) => note !== false);
}
