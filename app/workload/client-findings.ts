/** The violations that a client experiences. */

import { counted } from '../../base/counted.ts';
import { clockMs } from '../../base/virtual-time.ts';
import type { WaitLink } from '../../rules/evidence.ts';
import { say } from '../../rules/message.ts';
import type { Machine } from '../runtime/machine.ts';
import type { Crash } from '../runtime/process.ts';
import { type Statement, textOf } from '../sql/statement.ts';
import type { AppFinding } from './app-finding.ts';
import type { Client, SentRequest } from './client.ts';
import { summaryOf } from './connection-findings.ts';

/** Idle connections whose last requests are shown. */
const IDLE_SHOWN = 3;

/** @param failed a statement of the instance that failed just before */
export function crashed(
  instance: string,
  crash: Crash,
  failed: Statement | undefined,
  atUs: number,
): AppFinding {
  const activity = crash.request ?? failed?.activity;
  return {
    kind: 'cause',
    atUs,
    message: say`${{ node: instance }} ${crash.cause}`,
    variant: crash.cause,
    expected: 'the application handles the error and keeps running',
    observed: `the process ${crash.cause}`,
    instance,
    activities: activity === undefined ? [] : [activity],
  };
}

export function hung<App>(client: Client<App>, request: SentRequest, machine: Machine): AppFinding {
  const { activity, invokedAtUs: sinceUs } = request;
  const { name: instance, process } = client.options.instance;
  const last = activity.statements.at(-1);
  const waiter = `client ${client.options.number}`;
  const waiting: WaitLink = { waiter, waitsFor: activity.name, on: instance, sinceUs };
  const base = {
    kind: 'symptom',
    atUs: sinceUs,
    expected: 'every request returns or throws',
    observed: `no result from ${clockMs(sinceUs)} until ${clockMs(machine.cluster.nowUs())}`,
    instance,
    activities: [activity],
    statement: last,
    wait: [waiting],
  } as const;
  const never = `${activity.name} never returned`;
  if (last?.response !== undefined)
    return { ...base, message: say`${never}: its last statement was ${summaryOf(last)}` };
  if (last !== undefined) {
    const link = { waiter: instance, waitsFor: textOf(last), on: last.node, sinceUs: last.atUs };
    return {
      ...base,
      message: say`${never}: it still waits for ${summaryOf(last)}`,
      wait: [waiting, link],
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

export function notRecovered<App>(client: Client<App>, atUs: number): AppFinding {
  const { failure, attempts, healedUs, options } = client;
  const { name: instance, trouble } = options.instance;
  const isDown = failure === undefined || attempts === 0;
  const state = isDown
    ? `${instance} ${trouble}`
    : `${failure.activity.name} on ${instance} still fails: ${failure.error}`;
  const wait = {
    waiter: `client ${options.number}`,
    waitsFor: 'a successful request',
    on: instance,
    sinceUs: healedUs,
    ...(!isDown && { attempts, lastError: failure.error }),
  };
  return {
    kind: 'symptom',
    atUs,
    message: say`5 min after the last fault, ${state}`,
    expected: 'a request succeeds once the database is healthy',
    observed: isDown ? state : `${counted(attempts, 'request')} in a row threw`,
    instance,
    activities: isDown ? [] : [failure.activity],
    wait: [wait],
  };
}
