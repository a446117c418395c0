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
import { degradation } from './degradation.ts';
import { unenforcedQuota, unenforcedServerLimit, untrackedMemory } from './excess-memory.ts';
import { type ExecutionRecord, isBreaching, suspectsOf } from './execution.ts';
import { type ContractViolation, type IsExpected, PARTIAL_WRITE, worstFirst } from './finding.ts';
import { hang, stall } from './hangs.ts';
import { leaks } from './leaks.ts';
import { needlessCancellation } from './needless-cancellation.ts';
import {
  closesConnection,
  crashViolation,
  hasValueOf,
  NO_PANIC,
  originalPanics,
  panicViolation,
} from './panics.ts';
import type { SecondEvent } from './scenario.ts';
import { CLOSED_BY_KILL, DIFFERENT_ROWS, MISSING_ROWS, symptomOfText } from './signature.ts';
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
    unenforcedServerLimit(record),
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
