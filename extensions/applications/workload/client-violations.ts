/** The violations that a client experiences. */

import { counted } from '../../../base/counted.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { clockMs } from '../../../base/virtual-time.ts';
import type { WaitLink } from '../../../rules/evidence.ts';
import { say } from '../../../rules/message.ts';
import type { Machine } from '../runtime/machine.ts';
import type { ProcessCrash, SimulatedProcess } from '../runtime/process.ts';
import { type AppStatement, hasFailed, textOf } from '../sql/statement.ts';
import type { AppViolation } from './app-violation.ts';
import type { AppClient, SentRequest } from './client.ts';
import { summaryOf } from './connection-violations.ts';
import type { Instance } from './instance.ts';
import type { LastingFailure } from './recovery/recovery.ts';

/** Idle connections whose last requests are shown. */
const IDLE_SHOWN = 3;
/** A failed statement within this time before a crash is shown with it. */
const RECENT_US = SECOND_US;

/** @param statements of the process */
export function crashed(
  { name: instance, output, loop }: SimulatedProcess,
  crash: ProcessCrash,
  statements: readonly AppStatement[],
): AppViolation {
  const atUs = loop.nowUs();
  const recent = statements.filter(
    ({ response }) => response?.outcome !== 'ok' && atUs - (response?.atUs ?? atUs) < RECENT_US,
  );
  // Its death has abandoned the statements that were still running.
  const failed = recent.findLast(hasFailed) ?? recent.at(-1);
  const activities = [crash.request, failed?.activity].flatMap((activity) => activity ?? []);
  return {
    atUs,
    message: say`${{ node: instance }} ${crash.cause}`,
    variant: crash.cause,
    evidence: {
      kind: 'cause',
      expected: 'the application handles the error and keeps running',
      observed: `the process ${crash.cause}`,
    },
    instance,
    activities: [...new Set(activities)],
    statement: failed && hasFailed(failed) ? failed : undefined,
    output,
  };
}

export function hung<App>(
  client: AppClient<App>,
  request: SentRequest,
  machine: Machine,
): AppViolation {
  const { activity, invokedAtUs: sinceUs } = request;
  const { name: instance, process } = client.instance;
  const last = activity.statements.at(-1);
  const waiter = `client ${client.options.number}`;
  const waiting: WaitLink = { waiter, waitsFor: activity.name, on: instance, sinceUs };
  const base = {
    atUs: sinceUs,
    evidence: {
      kind: 'symptom',
      expected: 'every request returns or throws',
      observed: `no result from ${clockMs(sinceUs)} until ${clockMs(machine.cluster.nowUs())}`,
      wait: [waiting],
    },
    instance,
    activities: [activity],
    statement: last,
  } as const;
  const never = `${activity.name} never returned`;
  if (last?.response !== undefined)
    return { ...base, message: say`${never}: its last statement was ${summaryOf(last)}` };
  if (last !== undefined) {
    const link = { waiter: instance, waitsFor: textOf(last), on: last.node, sinceUs: last.atUs };
    return {
      ...base,
      message: say`${never}: it still waits for ${summaryOf(last)}`,
      evidence: { ...base.evidence, wait: [waiting, link] },
    };
  }
  const idle = machine.connectionsOf(process).flatMap(({ session }) => session?.last ?? []);
  const [first] = idle;
  if (first === undefined) return { ...base, message: say`${never}, and sent no SQL` };
  const held = `${instance} holds ${counted(idle.length, 'connection')}, as with an exhausted pool`;
  return {
    ...base,
    message: say`${never} and sent no SQL, while ${held}; connection ${first.connection} was last used for ${summaryOf(first)}`,
    activities: [...new Set([activity, ...idle.slice(0, IDLE_SHOWN).map((each) => each.activity)])],
    statement: first,
  };
}

/**
 * @param failure undefined if the instance is not running
 * @param statements of its latest process
 */
export function notRecovered<App>(
  { name: instance, trouble, process }: Instance<App>,
  failure: LastingFailure | undefined,
  statements: readonly AppStatement[],
  [healedUs, atUs]: readonly [number, number],
): AppViolation {
  const isDown = failure === undefined;
  const state = isDown
    ? `${instance} ${trouble}`
    : `${failure.attempt.activity.name} on ${instance} still fails: ${failure.reason}`;
  // A process that fails without SQL has not got over an earlier error, often one of its start.
  const own = isDown ? [] : failure.attempt.activity.statements;
  const statement = own.findLast(hasFailed) ?? statements.findLast(hasFailed);
  const isEarlier = statement !== undefined && !own.includes(statement);
  const since = isEarlier
    ? `; its last SQL error was ${summaryOf(statement)}, at ${clockMs(statement.atUs)}`
    : '';
  const wait = {
    waiter: 'a client',
    waitsFor: 'a successful request',
    on: instance,
    sinceUs: healedUs,
    ...(!isDown && { attempts: failure.count, lastError: failure.reason }),
  };
  return {
    atUs,
    message: say`5 min after the last fault, ${state}${since}`,
    evidence: {
      kind: 'symptom',
      expected: 'every kind of request works again once the database is healthy',
      observed: isDown ? state : `${counted(failure.count, 'such request')} failed`,
      wait: [wait],
    },
    instance,
    activities: isDown ? [] : [failure.attempt.activity],
    statement,
    output: process?.output,
  };
}
