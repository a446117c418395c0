import { SECOND_US } from '../../base/time-units.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import {
  isVerification,
  LEDGER_F,
  type ReaderQueryValue,
} from '../../checker/ledger/ledger-ops.ts';
import { withoutHash } from '../../checker/ledger/query-result.ts';
import { endingOfRecord, type PressureRecord } from '../../checker/quota/pressure-record.ts';
import { type MemoryUsage, SERVER_KILL } from '../../cluster/checks/memory/memory-record.ts';
import type { StatementEvent, TrackerSnapshot } from '../../cluster/tidb/index.ts';
import { LEVEL_US, TRACKER_NAMES } from '../../cluster/tidb/language.ts';
import type {
  MemoryReport,
  TrackedBytes,
  WorstStatement,
} from '../../reports/model/memory-report.ts';
import { VERIFICATIONS_DRAWN } from '../../reports/model/memory-report.ts';
import type { VerificationUsage } from '../../reports/model/real-cluster.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { LogStore } from '../store/log-files.ts';
import { fairSample } from './fair-sample.ts';
import { kindOf } from './memory-line-kinds.ts';

/** Maximum number of actions shown, both for the worst statement and for the whole run. */
const ACTIONS = 2_000;
/** Log lines shown before the first action and after the end of the worst statement; virtual µs. */
const LOG_AROUND_US = SECOND_US / 5;
/** Above `LOG_LINES` lines, only lines about memory are shown, up to `MEMORY_LINES` of them. */
const LOG_LINES = 60;
const MEMORY_LINES = 300;

/**
 * The memory section of the report; undefined if no statement used or leaked memory.
 *
 * @param culprit the statement that the headline is about, if it is about one
 */
export function composeMemory(
  usage: MemoryUsage,
  logs: Pick<LogStore, 'window'>,
  culprit: StatementEvent | undefined,
  answers?: WorstStatement['answers'],
): MemoryReport | undefined {
  const { quota, levels } = usage;
  const suspect = leakingStatement(usage) ?? culprit;
  const worst = suspect ?? usage.worst;
  const isLeft = usage.leaks.length > 0;
  if ((suspect === undefined && usage.peakTracked === 0) || quota === 0) return undefined;
  const all = actionsOf(usage);
  const actions = thin(all).map(({ atUs, node, action, consumed, ...event }) => ({
    atUs,
    node,
    action,
    consumed,
    ...('quota' in event && { quota: event.quota }),
  }));
  const actionsMeasured = Object.values(usage.counts).reduce((sum, count) => sum + count, 0);
  const report = { quota, levelUs: LEVEL_US, levels, actions, actionsMeasured };
  if (worst === undefined) return report;
  const among = isVerification(worst.sql) ? 'verifications' : 'statements';
  const blame = {
    isCulprit: suspect !== undefined,
    isLeft,
    ...(suspect === undefined && ({ isHighestAmong: among } as const)),
    ...(answers && { answers }),
  };
  return { ...report, worst: { ...worstOf(worst, usage, logs), ...blame } };
}

/** The verifications for the chart: all of a short run, and of a long one a sample. */
export function sampledVerifications(
  pressure: readonly PressureRecord[],
): Pick<RunReport, 'verificationUsage'> {
  const all = pressure.filter(({ isVerification }) => isVerification);
  if (all.length === 0) return {};
  return { verificationUsage: fairSample(all, endingOfRecord, VERIFICATIONS_DRAWN).map(usageOf) };
}

export function usageOf(record: PressureRecord): VerificationUsage {
  const { fromUs, untilUs, quotaBytes, peakBytes, rows } = record;
  return {
    atUs: fromUs,
    endedUs: untilUs,
    ending: endingOfRecord(record),
    quotaBytes,
    ...(peakBytes !== undefined && { memoryBytes: peakBytes }),
    ...(rows !== undefined && { rows }),
  };
}

/** The report lists a kill by the server memory limit like any other action. */
function actionsOf({ actions, picks }: MemoryUsage) {
  const kills = picks.map((pick) => ({ ...pick, action: SERVER_KILL, tokensLeft: undefined }));
  return [...actions, ...kills].sort((a, b) => a.atUs - b.atUs);
}

type ReportedStatement = Omit<
  StatementEvent,
  | 'actions'
  | 'picked'
  | 'grewPicked'
  | 'inTransaction'
  | 'inFlight'
  | 'lateWrites'
  | 'left'
  | 'neglects'
>;

/** The statement whose memory leak ended the run. */
function leakingStatement({ leaks: [leak] }: MemoryUsage): ReportedStatement | undefined {
  if (leak === undefined) return undefined;
  const { atUs, memory, disk, held, ...statement } = leak;
  const bytes = { maxConsumed: memory, maxDisk: disk, peak: held };
  return { ...statement, ...bytes, endedUs: atUs, errorCode: undefined, errorText: undefined };
}

/** At most `ACTIONS` remain. Thousands of rate limits must not displace a cancellation. */
function thin<T extends { readonly action: string }>(all: readonly T[]): T[] {
  return fairSample(all, ({ action }) => action, ACTIONS);
}

function worstOf(event: ReportedStatement, usage: MemoryUsage, logs: Pick<LogStore, 'window'>) {
  const { node, connection, beganUs, endedUs, operators, peak, ...rest } = event;
  const own = actionsOf(usage).filter(
    (one) => one.node === node && one.connection === connection && one.beganUs === beganUs,
  );
  const { sql, maxConsumed, maxDisk, quota, errorCode, errorText } = rest;
  const fromUs = own[0] && Math.max(0, own[0].atUs - LOG_AROUND_US);
  const untilUs = endedUs + LOG_AROUND_US;
  const all = fromUs === undefined ? [] : logs.window(fromUs, untilUs, Infinity).logs;
  const lines = all.filter((line) => line.node === node);
  const shown = lines.length > LOG_LINES ? lines.filter(({ line }) => kindOf(line)) : lines;
  return {
    node,
    connection,
    beganUs,
    endedUs,
    sql,
    maxConsumed,
    maxDisk,
    quota,
    ...(errorCode === undefined ? {} : { errorCode }),
    ...(errorText === undefined ? {} : { errorText }),
    actions: thin(own).map(({ atUs, action, consumed, tokensLeft }) => ({
      atUs,
      action,
      consumed,
      ...(tokensLeft === undefined ? {} : { tokensLeft }),
    })),
    ...(peak === undefined ? {} : { peak: namedTree(peak, new Map(operators)) }),
    logs: shown.slice(-MEMORY_LINES),
  };
}

/** The tracker tree with names instead of labels, largest first and without empty trackers. */
function namedTree(
  snapshot: TrackerSnapshot,
  operators: ReadonlyMap<number, string>,
): TrackedBytes {
  const { label, consumed, children } = snapshot;
  const name = operators.get(label) ?? TRACKER_NAMES[label] ?? `operator ${label}`;
  const below = children.filter((one) => one.consumed > 0).map((one) => namedTree(one, operators));
  return { name, consumed, children: below.sort((a, b) => b.consumed - a.consumed) };
}

/** The statement that the evidence of a check names, if its memory was recorded. */
export function findCulprit(
  { statements }: MemoryUsage,
  { evidence, atUs = Number.POSITIVE_INFINITY }: CheckResult,
): StatementEvent | undefined {
  // A client knows when it sent the statement, which is before the server began it.
  const { connection, sql, beganUs: sentUs = 0 } = evidence?.statement ?? {};
  return statements.find(
    (one) =>
      one.connection === connection &&
      one.sql === sql &&
      one.beganUs >= sentUs &&
      one.beganUs <= atUs,
  );
}

/** The wrong result of a statement that has spilled is a violation of memory control. */
export function withSpillBlamed(check: CheckResult, usage: MemoryUsage | undefined): CheckResult {
  const { evidence } = check;
  const isOfResult = evidence?.component === 'sql' || check.name === 'statements.responses';
  if (usage === undefined || !isOfResult || evidence?.kind !== 'symptom') return check;
  const hasSpilled = (findCulprit(usage, check)?.maxDisk ?? 0) > 0;
  return hasSpilled ? { ...check, evidence: { ...evidence, component: 'memory' } } : check;
}

function isQueryUnderQuota({ f }: Op): boolean {
  return f === LEDGER_F.reading || f === LEDGER_F.probe;
}

/** Short forms of the query's results with and without a quota. */
export function comparedResults(ops: readonly Op[]): WorstStatement['answers'] {
  const query = ops.find(isQueryUnderQuota);
  const { answer, unlimited } = (query?.value ?? {}) as Partial<ReaderQueryValue>;
  if (answer === undefined || unlimited === undefined) return undefined;
  return [withoutHash(answer), withoutHash(unlimited)];
}
