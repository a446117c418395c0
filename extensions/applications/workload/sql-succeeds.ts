/** Faults test nothing in a service that sends no SQL, or whose SQL is wrong. */

import { cached } from '../../../base/cached.ts';
import { counted } from '../../../base/counted.ts';
import { beginsWith, verbOf } from '../../../base/sql-text/kind.ts';
import { oneLine, shortened } from '../../../reports/terminal/terminal.ts';
import { failureOf } from '../sql/failures.ts';
import { type AppStatement, isWrite, shapeOf, touchesRows } from '../sql/statement.ts';
import { partsOf } from '../sql/statement-parts.ts';
import { summaryOf } from './connection-violations.ts';
import type { Observations } from './observations.ts';
import { withRefusedConnections } from './refused-connections.ts';

/** Rejections by a constraint that may be chance. */
const REJECTIONS_MAX = 9;
const SKIP = "If that is intended, add skip: ['sql-succeeds']";

interface Workload {
  /** When the clients began. */
  readonly fromUs: number;
  /** Starts of instances. Each may probe the schema with a statement that fails. */
  readonly starts: number;
  /** The ports of an instance, if the definition does not say which one gets the requests. */
  readonly ports: readonly number[];
}

/** Returns the number of distinct statements, and those that failed too rarely to decide. */
export function checkSqlSucceeds(observations: Observations, workload: Workload) {
  const sent = observations.statements.filter(({ instance }) => instance !== 'setup');
  checkAnySql(observations, sent, workload);
  const shapes = new Map<string, AppStatement[]>();
  for (const statement of sent.filter(({ sql }) => touchesRows(sql))) {
    cached(shapes, shapeOf(statement.sql), () => []).push(statement);
  }
  const working = [...shapes.values()].flatMap((all) => all.find(hasSucceeded) ?? []);
  const notes: string[] = [];
  for (const [shape, all] of shapes) {
    const errors = all.filter((each) => (failureOf(each) ?? 'transient') !== 'transient');
    const last = errors.at(-1);
    if (last === undefined || all.some(hasSucceeded)) continue;
    if (isDefect(errors, working, workload)) {
      const attempts = counted(all.length, 'attempt');
      observations.inconclusive(
        'sql-succeeds',
        `a statement never succeeded in ${attempts}: ${summaryOf(last)}. ${SKIP}`,
      );
    } else notes.push(`never succeeded: ${shortened(oneLine(shape), 80)}`);
  }
  return { cases: shapes.size, ...(notes.length > 0 && { note: notes.join('; ') }) };
}

function checkAnySql(
  observations: Observations,
  sent: readonly AppStatement[],
  { fromUs, ports }: Workload,
): void {
  const last = observations.history.at(-1);
  const isAmbiguous = ports.length > 1;
  // A request may leave its SQL to background work.
  const counts = (each: AppStatement): boolean =>
    isOfRequest(each) || (each.atUs > fromUs && isWrite(each) && !isAmbiguous);
  if (last === undefined || sent.some(counts) || observations.failedConnects.some(isOfRequest))
    return;
  const advice = isAmbiguous
    ? `the service listens on the ports ${ports.join(' and ')}, and the first got the requests: set env.PORT to the right one`
    : `the last one, "${last.f}", ended with ${last.error ?? last.outcome}. ${SKIP}`;
  observations.inconclusive(
    'sql-succeeds',
    withRefusedConnections(`no request sent any SQL; ${advice}`, observations),
  );
}

function isDefect(
  errors: readonly AppStatement[],
  working: readonly AppStatement[],
  { starts }: Workload,
): boolean {
  const wrong = errors.filter((each) => failureOf(each) === 'statement');
  if (wrong.length > starts || wrong.some((each) => isOfRequest(each) && !isBesideDdl(each)))
    return true;
  const allowed = REJECTIONS_MAX + (errors.some(isOfRequest) ? 0 : starts);
  if (errors.length <= allowed) return false;
  // Invalid input may have a shape of its own, such as one with NULL.
  const action = actionOf(errors[0] as AppStatement);
  return !working.some((each) => actionOf(each) === action);
}

function actionOf(statement: AppStatement): string {
  const { tables, assigned } = partsOf(statement);
  return JSON.stringify([verbOf(statement.sql), tables, assigned]);
}

/** Whether its request also creates something, probably what it found missing. */
function isBesideDdl({ activity }: AppStatement): boolean {
  return activity.statements.some(({ sql }) => beginsWith(sql, 'create', 'alter'));
}

function isOfRequest({ activity }: AppStatement): boolean {
  return activity.op !== undefined;
}

function hasSucceeded({ effect }: AppStatement): boolean {
  return effect === 'read' || effect === 'wrote';
}
