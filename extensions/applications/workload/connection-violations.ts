/** The violations that are found on a connection. */

import { clockMs, span } from '../../../base/virtual-time.ts';
import { shortened } from '../../../reports/terminal/terminal.ts';
import { say } from '../../../rules/message.ts';
import { type AppStatement, textOf } from '../sql/statement.ts';
import type { AppViolation } from './app-violation.ts';

export function nestedBegin(statement: AppStatement, open: AppStatement): AppViolation {
  const { instance, connection, activity, atUs, startTs } = statement;
  const isOwn = open.activity === activity;
  const whose = isOwn
    ? 'its own transaction'
    : `the transaction that ${open.activity.name} left open`;
  const effect = startTs === undefined ? 'ends it' : 'commits its writes';
  return {
    atUs,
    message: say`${{ node: instance }} sent ${textOf(statement)} inside ${whose} on connection ${connection}, which ${effect}`,
    evidence: {
      kind: 'cause',
      expected: 'COMMIT or ROLLBACK before the next BEGIN',
      observed: `BEGIN in a transaction that was open since ${clockMs(open.atUs)}`,
    },
    activities: [...new Set([open.activity, activity])],
    statement,
  };
}

export function openTransaction(
  begin: AppStatement,
  last: AppStatement,
  nowUs: number,
): AppViolation {
  const { instance, connection, activity, atUs } = begin;
  const statement = activity.statements.findLast((each) => each.connection === connection) ?? last;
  return {
    atUs: statement.atUs,
    message: say`${activity.name} left a transaction open (${{ node: instance }}, connection ${connection}) after ${summaryOf(statement)}`,
    evidence: {
      kind: 'cause',
      expected: 'COMMIT or ROLLBACK on every path',
      observed: `the transaction was still open ${span(nowUs - atUs)} after it began`,
    },
    activities: [...new Set([activity, last.activity])],
    statement,
  };
}

export function leakedConnection(last: AppStatement, replacements: number): AppViolation {
  const { instance, connection, activity, atUs } = last;
  return {
    atUs,
    message: say`${{ node: instance }} leaked connection ${connection}, last used by ${activity.name} for ${summaryOf(last)}`,
    evidence: {
      kind: 'symptom',
      expected: 'the connection is released to its pool, or closed',
      observed: `it stayed open and unused while ${replacements} later requests each opened a new one`,
    },
    activities: [activity],
    statement: last,
  };
}

/** `UPDATE … → 1213 Deadlock found …`. */
export function summaryOf(statement: AppStatement): string {
  const { response } = statement;
  const result = response === undefined || response.outcome === 'ok' ? '' : ` → ${response.text}`;
  return shortened(textOf(statement), 80) + shortened(result, 60);
}
