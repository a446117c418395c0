import { decisiveSql } from '../../checker/generated-sql/records.ts';
import type { Op } from '../../checker/history.ts';
import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import type { WorstStatement } from '../../reports/model/memory-report.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type {
  Sequence,
  SequenceEvent,
  SequenceLane,
  SequenceNote,
} from '../../reports/model/sequence.ts';
import { oneLine, shortened } from '../../reports/terminal/terminal.ts';
import { operationWords } from '../../reports/wording/operation-words.ts';
import { bytes } from '../../reports/wording/wording.ts';
import type { Evidence } from '../../rules/evidence.ts';
import { arrangeSequence, lanesOfEvent } from './arrange-sequence.ts';
import { CLUSTER_LANE, DATABASE_LANE, faultNotes, PD_LANE } from './fault-notes.ts';

interface SequenceInput extends Pick<RunReport, 'nodes' | 'faults'> {
  readonly evidence: Evidence;
  /** When the violation was seen. */
  readonly atUs: number;
  readonly events: readonly SequenceEvent[];
}

/** Completes the events of a violation with its faults and its mark, and arranges them. */
export function composeSequence({
  nodes,
  faults,
  evidence,
  atUs,
  events,
}: SequenceInput): Sequence {
  const marked = events.some(({ violating }) => violating)
    ? events
    : [...events, markOf(evidence, atUs, events)];
  const { related, folded } = faultNotes(faults, marked, evidence);
  const names = [...marked, ...related, ...folded].flatMap(lanesOfEvent);
  const lanes = [
    ...nodes.map(({ name, kind }) => ({ name, kind: laneKindOf(kind) })),
    ...names
      .filter((name) => !nodes.some((node) => node.name === name))
      .map((name) => ({ name, kind: kindOfLane(name) })),
  ];
  return arrangeSequence(lanes, [...related, ...marked], folded);
}

/** A node that a fault has added may have left again. */
function kindOfLane(name: string): SequenceLane['kind'] {
  if (name === PD_LANE) return 'pd';
  if (name === DATABASE_LANE || name === CLUSTER_LANE) return 'server';
  return (['tidb', 'tikv', 'pd'] as const).find((kind) => name.startsWith(`${kind}-`)) ?? 'client';
}

function laneKindOf(kind: string): SequenceLane['kind'] {
  return kind === 'tidb' || kind === 'tikv' || kind === 'pd' ? kind : 'server';
}

/** The violation as a note: on the node that caused it, or else on the client that saw it. */
function markOf(evidence: Evidence, atUs: number, events: readonly SequenceEvent[]): SequenceNote {
  const { nodes: [node] = [], transactions: [first] = [], observed, expected } = evidence;
  const own = events.find(({ transaction }) => first !== undefined && transaction === first.name);
  return {
    kind: 'violation',
    atUs,
    lane: node ?? own?.lane ?? events.at(-1)?.lane ?? DATABASE_LANE,
    text: shortened(observed),
    detail: `expected: ${expected}`,
    ...(first && { transaction: first.name }),
    violating: true,
  };
}

const OUTCOMES = { ok: 'ok', fail: 'error', info: 'lost' } as const;

/** Operations as the history has them: all that is known on real servers, and without a replay. */
export function operationEvents(
  ops: readonly Op[],
  { transactions = [] }: Evidence,
  nodes: RunReport['nodes'],
): SequenceEvent[] {
  const [only, ...others] = nodes;
  const to = only !== undefined && others.length === 0 ? only.name : DATABASE_LANE;
  return ops.map((op) => {
    const { name, role } = transactions.find((one) => one.op === op.index) ?? {};
    const words = shortened(decisiveSql(op.value) ?? operationWords(op));
    // The value of a read is its result.
    const isRead = op.f === 'read' || op.f === LEDGER_F.verify;
    return {
      kind: 'operation',
      atUs: op.invokedAtUs,
      lane: `client ${op.process}`,
      to,
      text: isRead ? `${op.f} #${op.index}` : words,
      ...(name !== undefined && { transaction: name, detail: `${name} ${role}` }),
      response: {
        atUs: op.completedAtUs,
        outcome: OUTCOMES[op.outcome],
        text: op.error ?? (isRead ? words : 'ok'),
      },
    };
  });
}

/** A statement and its quota actions. */
export function memoryEvents(statement: WorstStatement): SequenceEvent[] {
  const { node, connection, beganUs, endedUs, errorCode, errorText, actions } = statement;
  const failure = errorCode === undefined ? 'lost' : 'error';
  const response = {
    atUs: endedUs,
    outcome: errorText === undefined ? 'ok' : failure,
    text: errorText === undefined ? 'ok' : `${errorCode ?? ''} ${errorText}`.trim(),
  } as const;
  return [
    // The outcome of a statement that leaked is not known: the leak ended the run.
    {
      kind: 'statement',
      atUs: beganUs,
      lane: `connection ${connection}`,
      to: node,
      text: shortened(oneLine(statement.sql)),
      ...(!statement.isLeft && { response }),
    },
    ...actions.map(({ atUs, action, consumed }): SequenceNote => {
      const detail = `${bytes(consumed)} tracked, quota ${bytes(statement.quota)}`;
      return { kind: 'memory', atUs, lane: node, text: action, detail };
    }),
  ];
}
