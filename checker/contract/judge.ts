/**
 * # The quota contract
 *
 * The *quota contract* is the set of rules for a statement under memory pressure. Each execution of
 * such a statement becomes one `ExecutionRecord`, which this file checks against the contract:
 *
 *     the executor (`cases/shared/pressure/`) ─┐
 *     other statements on a real server       ─┼─▶ record ─▶ judge ─▶ violations ─▶ findings
 *     the simulated nodes' own reports        ─┘                                    by signature
 *
 * A crash or an alarm of any real server is a record too, so every failure takes this one path. The
 * sources on the left only observe, and decide nothing. A record leaves out what its observer could
 * not see, and the judge concludes nothing from an absent field. `contract-checker.ts` counts what
 * was examined and groups the violations. The rules that need a node's memory trackers are in
 * `checker/quota/`, and `accounting.ts` has those that can also be checked on a real TiDB.
 *
 * A record carries its *scenario*, the steps that repeat it on an empty database. A bug report
 * prints those steps (`reports/bug-report/repro-steps.ts`), and `extensions/servers/findings/`
 * executes the same list. A wrong result has no stack trace, so experiments find its operator and
 * trigger (`cases/memory/execute/attributor.ts`).
 */

import { counted } from '../../base/counted.ts';
import { ER } from '../../base/error-codes.ts';
import { firstReleaseWith } from '../../base/releases.ts';
import { formatSize } from '../../base/size.ts';
import { codeOf, isRuntimeError, lacksType, quotaEnding } from '../errors/errors.ts';
import { isClusterError, symptomsOfError } from '../errors/symptoms.ts';
import { accountingViolations } from './accounting.ts';
import { alarmOfError, alarmViolation } from './alarms.ts';
import { hungStack, stuckFrames, unclosedOwners, waitsForReader } from './blocked-goroutines.ts';
import { degradation } from './degradation.ts';
import { type ExecutionRecord, hasResult, isBreaching } from './execution.ts';
import { type ContractViolation, type IsExpected, PARTIAL_WRITE, worstFirst } from './finding.ts';
import { keepsParameter, tidbFrames, topFrame } from './go-stack.ts';
import { needlessCancellation } from './needless-cancellation.ts';
import { chunkWritersAmong, holdersAmong, spillActionsAmong, suspectsAmong } from './operators.ts';
import {
  closesConnection,
  crashViolation,
  hasValueOf,
  NO_PANIC,
  originalPanics,
  panicViolation,
} from './panics.ts';
import type { SecondEvent } from './scenario.ts';
import {
  CLOSED_BY_KILL,
  DIFFERENT_ROWS,
  GOROUTINES,
  MISSING_ROWS,
  symptomOfText,
} from './signature.ts';
import { triggersOf } from './triggers.ts';

const MIB = 2 ** 20;

/**
 * The violations of an execution, worst first. What may follow from a panic is not listed again,
 * unless that panic is expected: then nobody would look at it.
 *
 * @param version of the server, for a record that the executor has not made
 */
export function judge(
  record: ExecutionRecord,
  isExpected: IsExpected = () => false,
  version: string | undefined = record.lacksType && firstReleaseWith('typed cancellation'),
): ContractViolation[] {
  const crash = record.crash && crashViolation(record.crash);
  const panics = crash && !isExpected(crash) ? [] : panicsOf(record, isExpected, version);
  const causes = panics.filter((panic) => !isExpected(panic));
  const isLossExplained =
    panics.some(closesConnection) || causes.some(({ kind }) => kind === 'session panic');
  // An operator that panics while it closes never closes its input, even if that is expected.
  const isLeakExplained =
    causes.length > 0 || panics.some(({ symptom }) => symptom.endsWith('Exec.Close'));
  const ofLiveServer = (): (ContractViolation | undefined)[] => [
    lostSession(record, isLossExplained),
    hang(record) ?? stall(record),
    ...(isLeakExplained ? [] : [...leaks(record), ...accountingViolations(record)]),
    unenforcedQuota(record),
    untrackedMemory(record),
    degradation(record),
    needlessCancellation(record),
    causes.length === 0 ? (wrongError(record) ?? earlyCancellation(record)) : undefined,
  ];
  const violations = [
    wrongResult(record),
    partialWrite(record),
    alarmViolation(record),
    ...panics,
    ...(crash ? [crash] : ofLiveServer()),
  ];
  return violations.filter((violation) => violation !== undefined).sort(worstFirst);
}

function suspectsOf({ operators, spilledBy }: ExecutionRecord): readonly string[] {
  return suspectsAmong(operators, spilledBy);
}

function differenceOf(record: ExecutionRecord): string {
  const { rows = 0, referenceRows = 0, difference, differingValues } = record;
  const counts =
    rows === referenceRows
      ? `the same number of rows (${rows}), with other values`
      : `${counted(rows, 'row')} instead of ${counted(referenceRows, 'row')}`;
  return [difference ?? counts, differingValues].filter(Boolean).join('; ');
}

function wrongResult(record: ExecutionRecord): ContractViolation | undefined {
  const { result, rows = 0, referenceRows = 0, resultCaveat, attribution } = record;
  if (result !== 'different' && result !== 'approximate') return undefined;
  const difference = differenceOf(record);
  const facts = { kind: 'wrong result', rule: 'quota.same-answer' } as const;
  if (record.scenario?.referenceSql !== undefined) {
    return {
      ...facts,
      symptom: 'plans disagree',
      suspects: suspectsOf(record),
      expected: 'the same result as the equivalent query before it',
      observed: `the statement and an equivalent query returned different results: ${difference}`,
    };
  }
  const losesRows = attribution?.losesRows ?? rows < referenceRows;
  const suspects = attribution?.operators ?? suspectsOf(record);
  return {
    ...facts,
    symptom: losesRows ? MISSING_ROWS : DIFFERENT_ROWS,
    suspects,
    triggers: triggersOf(record, suspects),
    expected: 'the same result as with ample memory, or an error',
    observed: `the statement returned a different result: ${difference}`,
    caveat: resultCaveat,
  };
}

function partialWrite({
  contents,
  error,
  session,
}: ExecutionRecord): ContractViolation | undefined {
  if (contents !== 'changed' || session !== 'usable') return undefined;
  return {
    kind: 'wrong result',
    rule: 'quota.same-answer',
    symptom: PARTIAL_WRITE,
    expected: 'a failed statement changes nothing',
    observed: `the rows of the transaction changed, although the statement failed: error ${error}`,
  };
}

/** The log has the stack, so a response counts only if the log does not explain it. */
function panicsOf(
  { panics = [], error = '' }: ExecutionRecord,
  isExpected: IsExpected,
  version: string | undefined,
): ContractViolation[] {
  const logged = originalPanics(panics, isExpected, version);
  const isUntyped = codeOf(error) === ER.UNKNOWN_ERROR && lacksType(error, version);
  const isPanic = isUntyped || quotaEnding(error, true) === 'panicked';
  if (!logged.every(isExpected) || !isPanic) return logged;
  const response = {
    message: 'the response was a Go runtime error',
    value: error.replace(/^\d+ /, ''),
    stack: '',
  };
  return originalPanics([...panics, response], isExpected, version);
}

function lostSession(record: ExecutionRecord, hasPanicked: boolean): ContractViolation | undefined {
  const { ending, session, error, event, excuse, errorCaveat } = record;
  const facts = { kind: 'session panic', rule: 'quota.clean-cancel' } as const;
  if (session === 'transaction ended') {
    return {
      ...facts,
      symptom: 'transaction ended',
      expected: 'the transaction is still open after the cancellation',
      observed: 'cancelling the statement also ended its transaction',
    };
  }
  if (excuse?.symptom === 'lost connection' || event === 'disconnect') return undefined;
  if (session === 'unusable') {
    const { nextFailure: next } = record;
    const second = next ? `: ${next.sql} returned error ${next.error}` : '';
    return {
      ...facts,
      symptom: 'next statement failed',
      expected: 'the session is usable after the statement',
      observed: `the next statement of the session failed, although it had ample memory${second}`,
    };
  }
  if (hasPanicked || (ending !== 'disconnected' && session !== 'closed')) return undefined;
  if (event === 'KILL' || event === 'time limit') {
    return {
      kind: 'wrong error',
      rule: 'quota.clean-cancel',
      symptom: CLOSED_BY_KILL,
      expected: 'KILL QUERY and max_execution_time leave the connection open',
      observed: `the connection was closed after the ${event}`,
    };
  }
  return {
    ...NO_PANIC,
    kind: 'session panic',
    symptom: 'connection lost',
    observed: `${isBreaching(record) ? 'exceeding the memory quota' : 'the server'} closed the connection${error ? `: ${error}` : ''}`,
    caveat: record.sessionCaveat ?? (ending === 'disconnected' ? errorCaveat : undefined),
  };
}

function hang(record: ExecutionRecord): ContractViolation | undefined {
  const { ending, error, blocked = [], spinning } = record;
  if (ending !== 'hung') return undefined;
  const facts = {
    kind: 'hang',
    rule: 'quota.ends',
    expected: 'a result, a cancellation, or an end after KILL',
    observed: `the statement never ended: ${error}`,
  } as const;
  const loop = topFrame(spinning ?? '');
  if (spinning !== undefined && loop !== undefined)
    return { ...facts, symptom: loop, stack: spinning };
  const frame = topFrame(hungStack(blocked) ?? '');
  return frame === undefined
    ? { ...facts, symptom: 'KILL has no effect', suspects: suspectsOf(record) }
    : { ...facts, symptom: frame, stack: blocked.join('\n\n') };
}

/** Longer than a lock wait, which is the longest that a healthy simulated statement is idle. */
export const MAX_IDLE_SECONDS = 55;

/** Unlike a wait in SLEEP or for the memory arbitrator, these end only by another worker's step. */
const AMONG_WORKERS = /^(?:executor|store\/copr|util\/(?:chunk|channel))\b/;

/** Without the trackers or goroutine dumps, a statement that KILL ends may only have been slow. */
function stall(record: ExecutionRecord): ContractViolation | undefined {
  const { ending, error, idleSeconds, seconds = 0, blocked = [], excuse } = record;
  if (ending !== 'timed out' || excuse !== undefined) return undefined;
  const facts = {
    kind: 'hang',
    rule: 'quota.ends',
    symptom: 'no progress until KILL',
    expected: 'a result or a cancellation',
  } as const;
  if (
    blocked.length > 0 &&
    blocked.every((stack) => AMONG_WORKERS.test(tidbFrames(stack)[0] ?? ''))
  ) {
    const observed = 'the statement hung: all its goroutines were blocked, until it was killed';
    const suspects = suspectsOf(record);
    const stalled = { ...facts, observed, suspects, stack: blocked.join('\n\n') };
    // Whatever operators are above a reader that delivers nothing, they only wait for their input.
    const reader = blocked.find(waitsForReader);
    if (reader === undefined) return stalled;
    const symptom = `${facts.symptom} at ${topFrame(reader)}`;
    return { ...stalled, symptom, suspects: [] };
  }
  const secondsUntilKill = seconds - (record.secondsAfterKill ?? 0);
  if ((idleSeconds ?? secondsUntilKill) <= MAX_IDLE_SECONDS) return undefined;
  if (idleSeconds === undefined)
    return {
      ...facts,
      observed: `the statement timed out (${error})`,
      caveat: 'it may only be slow',
    };
  const observed = `the statement hung: it allocated nothing for ${idleSeconds} s, until it was killed`;
  return { ...facts, observed };
}

/** A statement that is still running has a right to its files, and a killed server leaves them. */
function leaks(record: ExecutionRecord): ContractViolation[] {
  const { ending, leakedFiles = 0, leakedGoroutines: stacks = [], excuse } = record;
  if (ending === 'hung' || excuse?.symptom === 'lost connection') return [];
  const violations: ContractViolation[] = [];
  if (leakedFiles > 0) {
    const suspects = suspectsOf(record);
    violations.push({
      kind: 'leak',
      rule: 'quota.no-leak.files',
      symptom: 'temporary files',
      suspects: record.leaksOnlyChunks ? chunkWritersAmong(suspects) : suspects,
      expected: 'no temporary file remains after the statement',
      observed: `the statement leaked ${counted(leakedFiles, 'temporary file')}`,
    });
  }
  if (record.leakedWorkers !== undefined) {
    violations.push({
      kind: 'leak',
      rule: 'quota.no-leak.goroutines',
      symptom: 'coprocessor workers',
      expected: 'no worker of the statement remains after its connection has closed',
      observed: `the statement left ${counted(record.leakedWorkers, 'coprocessor worker')} running`,
    });
  }
  return stacks.length > 0 ? [...violations, leakedGoroutines(stacks)] : violations;
}

/** The stacks do not show which operator has left its input open, so they name only that input. */
function leakedGoroutines(stacks: readonly string[]): ContractViolation {
  const facts = {
    kind: 'leak',
    rule: 'quota.no-leak.goroutines',
    expected: 'no goroutine of the statement remains after its connection has closed',
    stack: stacks.join('\n\n'),
  } as const;
  const frames = stuckFrames(stacks);
  const byFrame = frames.map((frame) => `${GOROUTINES} at ${frame}`);
  const [owner, ...above] = unclosedOwners(stacks);
  if (owner === undefined) {
    const observed = `the statement left goroutines that stay blocked in ${frames[0] ?? 'TiDB'}`;
    return { ...facts, symptom: byFrame[0] ?? GOROUTINES, observed };
  }
  return {
    ...facts,
    symptom: `${GOROUTINES} of ${owner}`,
    includes: [...above.map((one) => `${GOROUTINES} of ${one}`), ...byFrame],
    observed: `the statement never closed a part of its plan: the workers of ${owner} stay blocked`,
  };
}

/**
 * Operators allocate whole chunks, so one chunk of wide rows may exceed any quota. On a real
 * v8.5.0, a statement that completed held at most 7 MiB more than its quota. The factor allows for
 * one response just below the quota, together with the somewhat larger copy that an operator makes
 * of it. A cancelled statement has no such bound: its peak includes all responses in flight.
 */
function allowedPeak({ quotaBytes, shieldedBytes = 0 }: ExecutionRecord): number {
  return shieldedBytes + Math.max(quotaBytes + 8 * MIB, 2.25 * quotaBytes + MIB);
}

export function isFarAboveQuota(record: ExecutionRecord): boolean {
  const { quotaBytes, memoryBytes = 0 } = record;
  return quotaBytes > 0 && memoryBytes > allowedPeak(record);
}

/** Whether a peak is so near the bound that a reader would dismiss it as an example. */
export function isMarginalExcess(record: ExecutionRecord): boolean {
  const { memoryBytes = 0 } = record;
  return isFarAboveQuota(record) && memoryBytes < 1.5 * allowedPeak(record);
}

function unenforcedQuota(record: ExecutionRecord): ContractViolation | undefined {
  const { memoryBytes = 0, enforcement } = record;
  if (enforcement !== 'cancels' || !hasResult(record) || !isFarAboveQuota(record)) return undefined;
  return {
    kind: 'excess memory',
    rule: 'quota.enforced',
    symptom: 'not cancelled',
    suspects: spillActionsAmong(record.operators, record.spilledBy),
    expected: `a cancellation, or a peak of at most ${formatSize(allowedPeak(record))}`,
    observed: `the statement held ${formatSize(memoryBytes)} and was not cancelled`,
    caveat: record.peakCaveat,
  };
}

/** Trackers estimate, and leave out the buffers of readers and the chunks between operators. */
const UNTRACKED = { factor: 3, bytes: 32 * MIB };

function untrackedMemory(record: ExecutionRecord): ContractViolation | undefined {
  const { liveMemory, memoryBytes, quotaBytes } = record;
  if (liveMemory === undefined || memoryBytes === undefined || quotaBytes === 0) return undefined;
  const { bytes, stack } = liveMemory;
  if (bytes <= Math.max(quotaBytes, UNTRACKED.factor * memoryBytes) + UNTRACKED.bytes)
    return undefined;
  const isParameter = keepsParameter(stack);
  return {
    kind: 'excess memory',
    rule: 'quota.enforced',
    // The stack is that of the allocation, which is seldom in the operator that keeps the rows.
    symptom: isParameter ? 'untracked long parameter' : 'untracked',
    suspects: isParameter ? [] : holdersAmong(record.operators),
    expected: 'the memory that a statement holds counts against its quota',
    observed: `the statement held at least ${formatSize(bytes)}, of which it tracked ${formatSize(memoryBytes)}`,
    stack,
  };
}

/** Up to v7.1, `max_execution_time` ends a statement with an ordinary KILL. */
const ERRORS_OF_EVENT: Readonly<Partial<Record<SecondEvent, readonly number[]>>> = {
  KILL: [ER.QUERY_INTERRUPTED],
  'time limit': [ER.QUERY_TIMEOUT, ER.QUERY_INTERRUPTED],
};

/** Whether an error is the right response to the second event. */
export function isCausedBy(event: SecondEvent | undefined, error: string): boolean {
  return event !== undefined && ERRORS_OF_EVENT[event]?.includes(codeOf(error)) === true;
}

function wrongError(record: ExecutionRecord): ContractViolation | undefined {
  const { ending, error, event, excuse, errorCaveat } = record;
  if (error === undefined || (ending !== 'failed' && ending !== 'cancelled')) return undefined;
  if (isClusterError(error) || (excuse && symptomsOfError(error).length > 0)) return undefined;
  const isOfPanic = record.panics?.some(
    (panic) => panicViolation(panic) && hasValueOf(panic, error),
  );
  if (isOfPanic || alarmOfError(error)) return undefined;
  // Without pressure, it may just be SQL that this version lacks.
  if (record.result === 'reference') return undefined;
  if (quotaEnding(error, false) || isRuntimeError(error) || isCausedBy(event, error))
    return undefined;
  const [code] = (event && ERRORS_OF_EVENT[event]) ?? [];
  return {
    kind: 'wrong error',
    rule: 'quota.clean-cancel',
    // Go's contexts have two errors, and the code that lets one through lets both.
    symptom: symptomOfText(error.replace('context deadline exceeded', 'context canceled')),
    expected: `a result, or the error of a memory limit${code ? `, or ${code} for the ${event}` : ''}`,
    observed: `the statement failed with error ${error}`,
    caveat: errorCaveat,
  };
}

/**
 * On a real v8.5.0 every cancelled statement had reached its quota. The margin is for the memory
 * that its session holds besides it.
 */
function earlyCancellation(record: ExecutionRecord): ContractViolation | undefined {
  const { error = '', quotaBytes, memoryBytes = 0, enforcement } = record;
  if (!enforcement || codeOf(error) !== ER.MEMORY_EXCEED_FOR_QUERY || memoryBytes === 0)
    return undefined;
  if (record.hasWriteBuffer || record.event === 'forced cancellation') return undefined;
  if (memoryBytes >= quotaBytes - Math.max(quotaBytes / 10, MIB / 16)) return undefined;
  return {
    kind: 'wrong error',
    rule: 'quota.clean-cancel',
    symptom: 'cancelled below the quota',
    expected: 'a cancellation only at the quota',
    observed: `the statement was cancelled although it held only ${formatSize(memoryBytes)}`,
  };
}
