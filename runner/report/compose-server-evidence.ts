import { SECOND_US } from '../../base/time-units.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { SequenceEvent } from '../../reports/model/sequence.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import { sqlLine } from '../../reports/wording/server-evidence.ts';
import type { ServerEvidence } from '../../rules/server-evidence.ts';
import type { LogStore } from '../store/log-files.ts';
import { DATABASE_LANE } from './fault-notes.ts';

/** A lock is often resolved, and logged, long after its transaction. */
const MARGIN_US = 120 * SECOND_US;
const LINES_PER_NODE = 12;
const LINE_CHARS = 1000;

/** Adds the log lines that name a timestamp of the violation. */
export function withServerLogs(check: CheckResult, store: LogStore): CheckResult {
  const { evidence, atUs = 0 } = check;
  if (evidence?.servers === undefined) return check;
  const { transactions } = evidence.servers;
  const timestamps = transactions.flatMap(({ startTs = [], commitTs = [] }) =>
    [startTs, commitTs].flat(),
  );
  const fromUs = Math.min(...transactions.map(({ statements }) => statements[0]?.fromUs ?? atUs));
  const window = store.window(fromUs - MARGIN_US, atUs + MARGIN_US, Number.POSITIVE_INFINITY);
  const counts = new Map<string, number>();
  const logs: [string, string][] = [];
  for (const { node, line } of window.logs) {
    const count = counts.get(node) ?? 0;
    if (count === LINES_PER_NODE || !timestamps.some((ts) => line.includes(ts))) continue;
    counts.set(node, count + 1);
    logs.push([node, shortened(line, LINE_CHARS)]);
  }
  return { ...check, evidence: { ...evidence, servers: { ...evidence.servers, logs } } };
}

/** Undefined if the statements of the first transaction are no longer known. */
export function statementEvents({ transactions }: ServerEvidence): SequenceEvent[] | undefined {
  if (!transactions[0]?.statements.length) return undefined;
  return transactions.flatMap(({ name, process, node, statements, startTs, commitTs, protocol }) =>
    statements.map(({ sql, fromUs, untilUs, outcome, result }, at): SequenceEvent => {
      let text = at === 0 ? `start_ts ${startTs}` : shortened(result);
      if (sql === 'COMMIT' && commitTs) text = `commit_ts ${commitTs}, ${protocol ?? 'ok'}`;
      return {
        kind: 'statement',
        atUs: fromUs,
        lane: `client ${process}`,
        to: node ?? DATABASE_LANE,
        text: sqlLine(sql),
        transaction: name,
        response: { atUs: untilUs, outcome, text },
      };
    }),
  );
}
