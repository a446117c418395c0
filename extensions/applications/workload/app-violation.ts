import { counted } from '../../../base/counted.ts';
import { beginsWith } from '../../../base/sql-text/kind.ts';
import type { Truth } from '../../../cluster/inspect/truth.ts';
import type { SequenceEvent } from '../../../reports/model/sequence.ts';
import type { Evidence } from '../../../rules/evidence.ts';
import type { StatedViolation } from '../../../rules/violation.ts';
import {
  type Activity,
  type AppStatement,
  CONNECT,
  hasFailed,
  kindOf,
  textOf,
} from '../sql/statement.ts';

/** A violation by the application, with the requests and statements that show it. */
export interface AppViolation extends StatedViolation {
  readonly atUs: number;
  /** The instance in which it was observed. */
  readonly instance?: string;
  readonly activities: readonly Activity[];
  /** The statement that violated the rule, or the last one before the violation. */
  readonly statement?: AppStatement | undefined;
  /** The last lines that the instance has written. */
  readonly output?: readonly string[] | undefined;
}

/** Statements of one activity that a diagram shows at most. */
const STATEMENTS_MAX = 24;
const ERRORS_MAX = 3;
const COMMITTED = 'it had committed';

export function withEvidence(
  violation: AppViolation,
  truth: Truth,
  note?: string,
): StatedViolation {
  const { message, variant, instance, activities, statement, output = [] } = violation;
  const nodes = [instance ?? statement?.instance, statement?.node].flatMap((name) => name ?? []);
  const transactions = activities.map((activity) => ({
    name: activity.name,
    role: roleOf(activity, truth),
    ...(activity.op !== undefined && { op: activity.op }),
  }));
  const involved = statement && {
    sql: textOf(statement),
    node: statement.node,
    connection: statement.connection,
    beganUs: statement.atUs,
  };
  const evidence: Evidence = {
    ...violation.evidence,
    component: 'application',
    ...(note !== undefined && { note }),
    ...(nodes.length > 0 && { nodes }),
    ...(transactions.length > 0 && { transactions }),
    ...(involved && { statement: involved }),
    ...(output.length > 0 && { output: [...output] }),
  };
  const ops = activities.flatMap(({ op }) => op ?? []);
  return { message, evidence, ops, ...(variant && { variant }) };
}

/** Called at the end of the run, when the fate of every transaction is known. */
export function eventsOf(violation: AppViolation, truth: Truth): SequenceEvent[] {
  const { activities, statement: violating, instance, atUs, evidence } = violation;
  const shown = new Set(activities.flatMap(({ statements }) => latestOf(statements, violating)));
  if (violating !== undefined) shown.add(violating);
  const arrows = [...shown].map((statement): SequenceEvent => {
    const { response } = statement;
    const fate = fateOf(statement, truth);
    return {
      kind: 'statement',
      atUs: statement.atUs,
      lane: statement.instance,
      to: statement.node,
      text: textOf(statement),
      ...(statement.connection !== 0 && { detail: `connection ${statement.connection}` }),
      transaction: statement.activity.name,
      ...(response && { response: { ...response, text: response.text + (fate && `; ${fate}`) } }),
      ...(statement === violating && { violating: true }),
    };
  });
  arrows.push(...activities.flatMap(callsOf));
  if (violating !== undefined) return arrows;
  const lane = instance ?? arrows.at(-1)?.lane ?? 'app-0';
  return [...arrows, { kind: 'violation', atUs, lane, text: evidence.observed, violating: true }];
}

function callsOf({ name, instance, calls }: Activity): SequenceEvent[] {
  return calls.slice(-STATEMENTS_MAX).map(({ host, ...call }) => ({
    kind: 'rpc',
    lane: instance,
    to: host,
    transaction: name,
    ...call,
  }));
}

/** Keeps the first errors, however early. Leaves out the session settings of a new connection. */
function latestOf(
  statements: readonly AppStatement[],
  violating: AppStatement | undefined,
): AppStatement[] {
  const isSetting = ({ sql, response }: AppStatement): boolean =>
    response?.outcome === 'ok' &&
    (sql === CONNECT || beginsWith(sql, 'use', 'set names', 'set time_zone'));
  const own = statements.filter((statement) => !isSetting(statement));
  const at = violating === undefined ? -1 : own.indexOf(violating);
  const latest = (at < 0 ? own : own.slice(0, at + STATEMENTS_MAX / 2)).slice(-STATEMENTS_MAX);
  return [...own.filter(hasFailed).slice(0, ERRORS_MAX), ...latest];
}

/** The true effect of a statement whose client cannot know it; otherwise empty. */
function fateOf(statement: AppStatement, truth: Truth): string {
  const { sql, response, effect, startTs, inTransaction } = statement;
  if (response === undefined || response.outcome === 'ok') return '';
  if (effect === 'not sent') return 'it never reached the server';
  const isCommit = kindOf(sql) === 'commit';
  const fate = isCommit && startTs !== undefined ? truth.fateOf(startTs) : undefined;
  if (fate === 'committed') return COMMITTED;
  if (fate === 'rolled back') return 'it was rolled back';
  if (effect === undefined || effect === 'failed') return '';
  return isCommit || (effect === 'wrote' && !inTransaction) ? COMMITTED : 'it had run';
}

export function hasCommittedUnseen({ statements }: Activity, truth: Truth): boolean {
  return statements.some((statement) => fateOf(statement, truth) === COMMITTED);
}

/** The statement that took effect although its client saw a failure, or else the first failure. */
export function turningPoint({ statements }: Activity, truth: Truth): AppStatement | undefined {
  const failures = statements.filter(({ response }) => response?.outcome !== 'ok');
  return failures.find((each) => fateOf(each, truth) === COMMITTED) ?? failures[0];
}

/** The course of an activity, as a clause. */
export function roleOf(activity: Activity, truth: Truth): string {
  const { statements } = activity;
  const failed = turningPoint(activity, truth);
  const [call] = activity.calls;
  if (statements.length === 0) return call === undefined ? 'sent no SQL' : `called ${call.host}`;
  if (failed === undefined)
    return `ran ${counted(statements.length, 'statement')} without an error`;
  const [verb = ''] = /[A-Z]+/.exec(failed.sql.toUpperCase()) ?? [];
  const { outcome, text = '' } = failed.response ?? {};
  if (outcome === undefined) return `got no response to its ${verb}`;
  if (failed.sql === CONNECT) return `could not connect (${text})`;
  const later = statements.slice(statements.indexOf(failed) + 1);
  const hasWritten = later.some(({ effect }) => effect === 'wrote');
  const failure =
    outcome === 'lost'
      ? `lost its connection during ${verb}`
      : `got error ${Number.parseInt(text, 10)} for its ${verb}`;
  if (fateOf(failed, truth) === COMMITTED) {
    return `${failure}, which had committed${hasWritten ? ', and then wrote again' : ''}`;
  }
  const hasCommitted = later.some(
    ({ sql, effect }) => kindOf(sql) === 'commit' && effect === 'read',
  );
  if (hasCommitted) return `${failure}, and later committed`;
  return hasWritten ? `${failure}, and then wrote` : failure;
}
