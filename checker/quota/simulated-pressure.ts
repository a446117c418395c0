/** The records of statements under pressure, from the events of simulated nodes. */
import { groupBy } from '../../base/group-by.ts';
import type { ActionEvent, ActionName, PickEvent } from '../../cluster/tidb/index.ts';
import { isOutOfSpace, quotaEnding } from '../errors/errors.ts';
import { isVerification } from '../ledger/ledger-ops.ts';
import {
  distinctActions,
  type PressureAction,
  type PressureRecord,
  type RecordOutcome,
} from './pressure-record.ts';
import { isSessionPanic } from './quota.ts';
import { type Episode, type Episodes, nameOf, reachedQuota } from './quota-evidence.ts';

/** A rate limit that delegates does nothing itself. */
const ACTIONS: Readonly<Partial<Record<ActionName, PressureAction['action']>>> = {
  'rate-limit': 'rate limit',
  spill: 'spill',
  'sort-spill': 'spill',
  'agg-spill': 'spill',
  'forced-spill': 'spill',
  log: 'log',
  cancel: 'cancel',
};

const STOPS: readonly PressureAction['action'][] = ['cancel', 'kill', 'full storage'];

/** The records of the statements that have ended. */
export function endedRecords({ panics, picks, statements }: Episodes): PressureRecord[] {
  const panicked = new Set(panics.filter(isSessionPanic).map(nameOf));
  const kills = new Map(picks.map((pick) => [nameOf(pick), pick]));
  return statements.filter(hasRecord).map((statement) => {
    const { beganUs, endedUs, exceededUs = beganUs, sql, quota, maxConsumed, maxDisk } = statement;
    const name = nameOf(statement);
    return {
      fromUs: beganUs,
      untilUs: endedUs,
      isVerification: isVerification(sql),
      connection: statement.connection,
      quotaBytes: Math.max(0, quota),
      peakBytes: maxConsumed,
      breachUs: reachedQuota(statement) ? exceededUs : undefined,
      actions: actionsOf(statement, kills.get(name)),
      hasSpilled: maxDisk > 0,
      outcome: panicked.has(name) ? 'panicked' : outcomeOf(statement),
    };
  });
}

/** The records of the statements that were lost with their node. Only their actions are known. */
export function lostRecords({ actions, statements }: Episodes): PressureRecord[] {
  const ended = new Set(statements.map(nameOf));
  const lost = actions.filter((action) => !ended.has(nameOf(action)));
  return [...groupBy(lost, nameOf).values()].map((steps) => {
    const [{ beganUs, atUs, sql = '', quota, connection }] = steps;
    return {
      fromUs: beganUs,
      untilUs: steps.at(-1)?.atUs ?? atUs,
      isVerification: isVerification(sql),
      connection,
      quotaBytes: Math.max(0, quota),
      peakBytes: steps.reduce((peak, { consumed }) => Math.max(peak, consumed), 0),
      breachUs: steps.find(isAtQuota)?.atUs,
      actions: distinctActions(steps.flatMap(actionOf)),
      hasSpilled: false,
      outcome: 'interrupted',
    };
  });
}

/** A statement that has only leaked something was under no pressure. */
function hasRecord(statement: Episode): boolean {
  const { actions, picked, sql } = statement;
  return actions > 0 || picked || reachedQuota(statement) || isVerification(sql);
}

function actionsOf(statement: Episode, kill: PickEvent | undefined): PressureAction[] {
  const { steps, errorText = '', endedUs, deferredSpills } = statement;
  // A flag that its operator has never seen again has had no effect.
  const actions = steps
    .filter(
      ({ isDeferred, operator }) => !isDeferred || (operator && deferredSpills?.has(operator)),
    )
    .flatMap(actionOf);
  if (kill)
    actions.push({
      atUs: kill.atUs,
      action: 'kill',
      reason: 'server limit',
      limitBytes: kill.limit,
    });
  if (isOutOfSpace(errorText))
    actions.push({ atUs: endedUs, action: 'full storage', reason: 'storage limit' });
  // An operator that cannot spill any further ends its statement without TiDB's action.
  const isStopped = actions.some(({ action }) => STOPS.includes(action));
  if (!isStopped && outcomeOf(statement) === 'cancelled')
    actions.push({ atUs: endedUs, action: 'cancel', reason: 'quota' });
  return distinctActions(actions);
}

function actionOf(event: ActionEvent): PressureAction | [] {
  const action = ACTIONS[event.action];
  return action
    ? { atUs: event.atUs, action, reason: reasonOf(event), operator: event.operator }
    : [];
}

function reasonOf(event: ActionEvent): PressureAction['reason'] {
  if (event.action === 'forced-spill') return 'forced';
  if (isAtQuota(event)) return 'quota';
  return event.forServer ? 'server limit' : 'soft limit';
}

function isAtQuota({ consumed, quota }: ActionEvent): boolean {
  return quota > 0 && consumed >= quota;
}

/** The error decides: a fault may end a statement before its cancellation does. */
function outcomeOf({ errorCode = 0, errorText, maxDisk }: Episode): RecordOutcome {
  if (errorText === undefined) return maxDisk > 0 ? 'spilled' : 'completed';
  return quotaEnding(`${errorCode} ${errorText}`, false) ?? 'interrupted';
}
