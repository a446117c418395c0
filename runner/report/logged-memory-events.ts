/** The quota actions of a statement on a real TiDB, which only its log shows. */

import { SECOND_US } from '../../base/time-units.ts';
import type { MemoryLineKind } from '../../reports/model/reproduction.ts';
import type { SequenceEvent, SequenceNote } from '../../reports/model/sequence.ts';
import { PANIC } from '../../reports/wording/panics.ts';
import { bytes } from '../../reports/wording/wording.ts';
import type { InvolvedStatement } from '../../rules/evidence.ts';
import { CONNECTION_FIELDS, LogEntry } from '../logs/log-entry.ts';
import type { LogStore } from '../store/log-files.ts';
import { kindOf } from './memory-line-kinds.ts';

/** The log's times have milliseconds, and workers may log after the response. */
const SLACK_US = SECOND_US / 20;

/** Named like the actions of the simulation. */
const ACTIONS: Readonly<Partial<Record<MemoryLineKind, string>>> = {
  'destroy-token': 'rate-limit',
  delegate: 'delegate',
  'spill-rows': 'spill',
  'spill-groups': 'agg-spill',
  kill: 'cancel',
  panic: PANIC,
};

/**
 * The statement of a violation, with the actions that its node logged meanwhile. Most lines name no
 * connection, so those of another statement are told by their quota.
 */
export function loggedMemoryEvents(
  statement: InvolvedStatement,
  endedUs: number,
  logs: Pick<LogStore, 'window'>,
): SequenceEvent[] | undefined {
  const { node, connection, beganUs, sql } = statement;
  if (node === undefined || beganUs === undefined) return undefined;
  const notes = logs
    .window(beganUs, endedUs + SLACK_US, Infinity)
    .logs.flatMap((logged): SequenceNote[] => {
      const kind = logged.node === node ? kindOf(logged.line) : undefined;
      const text = kind && ACTIONS[kind];
      if (text === undefined) return [];
      const entry = new LogEntry(logged.line, '', '');
      if (!mayBelongTo(statement, entry)) return [];
      return [
        {
          kind: 'memory',
          atUs: Math.min(logged.atUs, endedUs),
          lane: node,
          text,
          detail: detailOf(entry),
        },
      ];
    });
  return [
    { kind: 'statement', atUs: beganUs, lane: `connection ${connection}`, to: node, text: sql },
    ...notes,
  ];
}

function mayBelongTo({ connection, quotaBytes }: InvolvedStatement, entry: LogEntry): boolean {
  const named = Number(entry.text(...CONNECTION_FIELDS) ?? connection);
  return named === connection && (entry.number('quota') ?? quotaBytes) === quotaBytes;
}

function detailOf(entry: LogEntry): string {
  const consumed = entry.number('consumed');
  return `${consumed === undefined ? '' : `${bytes(consumed)} tracked; `}logged "${entry.message}"`;
}
