import { SECOND_US } from '../../base/time-units.ts';
import type { Op } from '../../checker/history.ts';
import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import { groupPoints } from '../../reports/group-points.ts';
import type { RunReport, WorstStatement } from '../../reports/model/run-report.ts';
import type {
  Sequence,
  SequenceEvent,
  SequenceLane,
  SequenceNote,
} from '../../reports/model/sequence.ts';
import { operationWords } from '../../reports/text/operation-words.ts';
import { shortened } from '../../reports/text/terminal.ts';
import { bytes } from '../../reports/wording.ts';
import type { Evidence } from '../../rules/evidence.ts';
import { arrangeSequence } from './arrange-sequence.ts';

/** A fault that ended longer than this before the first event is not shown; µs. */
const RECENT_US = 30 * SECOND_US;
/** The lane of a cluster whose nodes the history does not tell apart. */
const DATABASE = 'database';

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
  const names = [
    ...new Set(marked.flatMap((one) => ('to' in one ? [one.lane, one.to] : [one.lane]))),
  ];
  const times = marked.filter(({ kind }) => kind !== 'leader').map((event) => event.atUs);
  const waits = (evidence.wait ?? []).map(({ sinceUs }) => sinceUs);
  const [fromUs, untilUs] = [Math.min(...times, ...waits), Math.max(...times)];
  const home = marked.find(({ violating }) => violating)?.lane ?? DATABASE;
  const isNode = (name: string): boolean => nodes.some((node) => node.name === name);
  const notes = groupPoints(faults)
    .filter((fault) => fault.tookEffect && fault.atUs <= untilUs)
    .flatMap((fault) => {
      const targets = fault.hit.split(',');
      const own = targets.find((name) => names.includes(name));
      // A fault that has ended is shown only on a node that takes part in the events.
      if (fault.untilUs < fromUs - (own === undefined ? 0 : RECENT_US)) return [];
      return faultNote(fault, own ?? targets.find(isNode) ?? home);
    });
  const lanes = [
    ...nodes.map(({ name, kind }): SequenceLane => ({ name, kind: laneKindOf(kind) })),
    ...names
      .filter((name) => !isNode(name))
      .map((name): SequenceLane => ({ name, kind: name === DATABASE ? 'server' : 'client' })),
  ];
  return arrangeSequence(lanes, [...notes, ...marked]);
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
    lane: node ?? own?.lane ?? events.at(-1)?.lane ?? DATABASE,
    text: shortened(observed),
    detail: `expected: ${expected}`,
    ...(first && { transaction: first.name }),
    violating: true,
  };
}

function faultNote({ fault, hit, atUs, untilUs, effect }: FaultRecord, lane: string): SequenceNote {
  const text = `${fault} ${hit}${effect && ` (${effect})`}`;
  return { kind: 'fault', atUs, untilUs, lane, text };
}

const OUTCOMES = { ok: 'ok', fail: 'error', info: 'lost' } as const;

/** Operations as the history has them: all that is known on real servers, and without a replay. */
export function operationEvents(
  ops: readonly Op[],
  { transactions = [] }: Evidence,
  nodes: RunReport['nodes'],
): SequenceEvent[] {
  const [only, ...others] = nodes;
  const to = only !== undefined && others.length === 0 ? only.name : DATABASE;
  return ops.map((op) => {
    const { name, role } = transactions.find((one) => one.op === op.index) ?? {};
    const words = shortened(operationWords(op));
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
  const { node, connection, sql, beganUs, endedUs, errorCode, errorText, actions } = statement;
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
      text: sql,
      ...(!statement.isLeft && { response }),
    },
    ...actions.map(({ atUs, action, consumed }): SequenceNote => {
      const detail = `${bytes(consumed)} tracked, quota ${bytes(statement.quota)}`;
      return { kind: 'memory', atUs, lane: node, text: action, detail };
    }),
  ];
}
