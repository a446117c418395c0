import { READ_QUERIES, type ReadKind, WHOLE_TABLE } from '../../cases/ledger/memory-mix.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import { LEDGER_F, type ReadingValue } from '../../checker/ledger/ledger-ops.ts';
import { type MemoryUsage, SERVER_KILL } from '../../cluster/inspect/memory-record.ts';
import type { StatementEvent, TrackerSnapshot } from '../../cluster/tidb/index.ts';
import { LEVEL_US, TRACKER_NAMES } from '../../cluster/tidb/language.ts';
import type { MemoryReport, TrackedBytes, WorstStatement } from '../../reports/model/run-report.ts';
import { counted } from '../../reports/wording.ts';
import { SECOND_US } from '../settings/duration.ts';
import type { LogStore } from '../store/log-files.ts';
import { kindOf } from './memory-line-kinds.ts';

/** Actions shown at most: of the worst statement, and of the whole run. */
const ACTIONS = 2_000;
/** Log lines shown before the first action and after the end of the worst statement; virtual µs. */
const LOG_AROUND_US = SECOND_US / 5;
/** Of more log lines than the first figure only those about memory are shown, up to the second. */
const LOG_LINES = 60;
const MEMORY_LINES = 300;

/**
 * The memory section of the report; undefined if no statement held memory or left any behind.
 *
 * @param culprit the statement that the headline is about, if it is about one
 */
export function composeMemory(
  usage: MemoryUsage,
  logs: LogStore,
  culprit: StatementEvent | undefined,
  answers?: WorstStatement['answers'],
): MemoryReport | undefined {
  const { quota, levels } = usage;
  const guilty = leftBehind(usage) ?? culprit;
  const worst = guilty ?? usage.worst;
  const isLeft = usage.leaks.length > 0;
  if ((guilty === undefined && usage.peakTracked === 0) || quota === 0) return undefined;
  // A kill by the limit of a server is an action like any other in the report.
  const kills = usage.picks.map((pick) => ({ ...pick, action: SERVER_KILL }));
  const all = [...usage.actions, ...kills].sort((a, b) => a.atUs - b.atUs);
  const actions = thin(all).map(({ atUs, node, action, consumed }) => ({
    atUs,
    node,
    action,
    consumed,
  }));
  const report = { quota, levelUs: LEVEL_US, levels, actions, actionsMeasured: all.length };
  if (worst === undefined) return report;
  const blame = { isCulprit: guilty !== undefined, isLeft, ...(answers && { answers }) };
  return { ...report, worst: { ...worstOf(worst, usage, logs), ...blame } };
}

type Told = Omit<
  StatementEvent,
  | ('actions' | 'picked' | 'grewPicked' | 'inTransaction' | 'inFlight')
  | ('lateWrites' | 'left' | 'neglects' | 'heldBefore')
>;

/** The statement that ended the run, because it left memory behind. */
function leftBehind({ leaks: [leak] }: MemoryUsage): Told | undefined {
  if (leak === undefined) return undefined;
  const { atUs, memory, disk, held, ...statement } = leak;
  const bytes = { maxConsumed: memory, maxDisk: disk, peak: held };
  return { ...statement, ...bytes, endedUs: atUs, errorCode: undefined, errorText: undefined };
}

/** Keeps every n-th action: the actions left out are like those kept. */
function thin<T>(all: readonly T[]): readonly T[] {
  const step = Math.ceil(all.length / ACTIONS);
  return step <= 1 ? all : all.filter((_, i) => i % step === 0);
}

function worstOf(event: Told, { actions }: MemoryUsage, logs: LogStore) {
  const { node, connection, beganUs, endedUs, operators, peak, ...rest } = event;
  const own = actions.filter(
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
    ...(peak === undefined ? {} : { peak: named(peak, new Map(operators)) }),
    logs: shown.slice(-MEMORY_LINES),
  };
}

/** The tree with names for labels, the largest first; without those that hold nothing. */
function named(snapshot: TrackerSnapshot, operators: ReadonlyMap<number, string>): TrackedBytes {
  const { label, consumed, children } = snapshot;
  const name = operators.get(label) ?? TRACKER_NAMES[label] ?? `operator ${label}`;
  const below = children.filter((one) => one.consumed > 0).map((one) => named(one, operators));
  return { name, consumed, children: below.sort((a, b) => b.consumed - a.consumed) };
}

/** Findings about a statement's memory begin with the node and the connection of the statement. */
const WHOSE = /^(\S+), connection (\d+)/;

/**
 * The SQL statement that a failed check is about; undefined if it is about none.
 *
 * @param ops the operations that the check points at
 */
export function findCulprit(
  { statements }: MemoryUsage,
  { cause, atUs = Number.POSITIVE_INFINITY }: CheckResult,
  ops: readonly Op[],
): StatementEvent | undefined {
  const [, node, connection] = WHOSE.exec(cause) ?? [];
  if (node !== undefined) {
    const own = statements.filter(
      (statement) => statement.node === node && statement.connection === Number(connection),
    );
    return own.find(({ beganUs, endedUs }) => beganUs <= atUs && atUs <= endedUs) ?? own[0];
  }
  const reading = ops.find(isQueryUnderQuota);
  if (reading === undefined) return undefined;
  const { quota, kind } = reading.value as ReadingValue;
  const sql = READ_QUERIES[kind as ReadKind](WHOLE_TABLE);
  const alike = statements.filter(
    (statement) =>
      (reading.f === LEDGER_F.probe || statement.sql === sql) &&
      statement.beganUs >= reading.invokedAtUs &&
      statement.endedUs <= reading.completedAtUs &&
      (quota === null || statement.quota === quota),
  );
  // Another reader may have asked the same meanwhile.
  return alike.length === 1 ? alike[0] : undefined;
}

function isQueryUnderQuota({ f }: Op): boolean {
  return f === LEDGER_F.reading || f === LEDGER_F.probe;
}

/** Both answers to the reading among these operations, in short. */
export function answersOf(ops: readonly Op[]): WorstStatement['answers'] {
  const reading = ops.find(isQueryUnderQuota);
  const { answer, unlimited } = (reading?.value ?? {}) as Partial<ReadingValue>;
  if (answer === undefined || unlimited === undefined) return undefined;
  // Of a long answer, a hash follows the number of rows.
  const inShort = (text: string): string =>
    text.replace(/^(\d+) rows, .*/, (_, rows) => counted(Number(rows), 'row'));
  return [inShort(answer), inShort(unlimited)];
}
