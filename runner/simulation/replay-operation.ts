import type { Op, Origin } from '../../checker/history.ts';
import { endOf, sqlOf } from '../../cluster/inspect/sent-statements.ts';
import type { SentStatement } from '../../cluster/inspect/traffic.ts';
import type { OperationReplay } from '../../reports/model/attempt.ts';
import type { AnsweredStatement, ReplayedOperation } from '../../reports/model/history-excerpt.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import { Halted } from '../phases/active-run.ts';
import { type Observer, UNWATCHED } from '../phases/input-and-result.ts';
import { runPhases } from '../phases/run-phases.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from './assemble.ts';

/** The recording of traffic, which slows a run down, begins this long before the operation; µs. */
const LEAD_US = 1_000_000;

/**
 * Repeats a run up to the end of one operation, and records its statements. Also runs in the report
 * page, so no Node APIs. Throws if the run has another operation at that place.
 */
export async function replayOperation(
  { options, operation: wanted }: OperationReplay,
  drain: () => Promise<void>,
  reached: (nowUs: number) => void,
): Promise<ReplayedOperation> {
  const { invokedAtUs, completedAtUs } = wanted;
  const sent: SentStatement[] = [];
  const logs: LogLine[] = [];
  let found: { readonly op: Op; readonly origin: Origin | undefined } | undefined;
  let isWatching = false;
  const watchIfDue = (nowUs: number): void => {
    if (isWatching || nowUs < invokedAtUs - LEAD_US) return;
    isWatching = true;
    cluster.watchTraffic({
      messagesFromUs: Number.POSITIVE_INFINITY,
      statement: (one) => found === undefined && one.atUs >= invokedAtUs && sent.push(one),
      storeRequest() {},
      pdCall() {},
      message() {},
    });
  };
  const observer: Observer = {
    ...UNWATCHED,
    operation(op, origin) {
      if (op.index === wanted.index) found = { op, origin };
    },
    log: (line) => line.atUs >= invokedAtUs && line.atUs <= completedAtUs && logs.push(line),
    step({ nowUs }) {
      watchIfDue(nowUs);
      reached(nowUs);
    },
  };
  const { cluster, ...input } = assemble(options as RunOptions, observer, drain);
  watchIfDue(0);
  await runPhases({ ...input, cluster }, { haltUs: completedAtUs + 1 }).catch((error) => {
    if (!(error instanceof Halted)) throw error;
  });
  // A halted run has not passed on the lines of its last step.
  cluster.drainLogs((node, line, atUs = completedAtUs) => observer.log({ atUs, node, line }));
  if (found?.op.invokedAtUs !== invokedAtUs || found.op.completedAtUs !== completedAtUs)
    throw new Error(`operation #${wanted.index} is not the one of this run`);
  const { connection } = found.origin ?? {};
  const own = sent.filter((one) => one.connection === connection);
  const statements = own.map((one) => answered(one, completedAtUs));
  return { statements, logs, ...(connection !== undefined && { connection }) };
}

function answered(statement: SentStatement, endUs: number): AnsweredStatement {
  const { atUs: untilUs = endUs, outcome, text = 'no response' } = endOf(statement) ?? {};
  const { to: node, atUs } = statement;
  return { node, atUs, untilUs, sql: sqlOf(statement), answer: text, failed: outcome !== 'ok' };
}
