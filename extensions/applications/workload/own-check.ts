/** Runs the `check` of an application's definition. */

import { stripVTControlCharacters } from 'node:util';
import { quotedName } from '../../../base/sql-text/tokens.ts';
import { messageOf } from '../../../checker/errors/error-message.ts';
import type { Breach } from '../../../checker/user-defined/rule.ts';
import type { Datum } from '../../../cluster/shared/datum.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { datumText } from '../../../cluster/wire/rows.ts';
import { say } from '../../../rules/message.ts';
import type { AppDefinition, Query } from '../definition.ts';
import { unscoped } from '../node/scope.ts';
import type { Machine } from '../runtime/machine.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Sql } from '../sql/statement-parts.ts';
import { type AppViolation, roleOf, turningPoint } from './app-violation.ts';
import type { Observations } from './observations.ts';
import { backgroundWorkFor, withAdjacentSteps } from './suspects/background-work.ts';
import { NO_SUSPECTS, SUSPECTS_SHOWN, suspectsIn } from './suspects/suspects.ts';

/** Requests whose statements are shown. */
const ACTIVITIES_MAX = 4;

export async function runOwnCheck(
  check: NonNullable<AppDefinition<unknown>['check']>,
  process: SimulatedProcess,
  observations: Observations,
): Promise<void> {
  const { cluster, databases } = process.machine;
  const session = await cluster.source.connect();
  try {
    const [database = 'test'] = databases.has('test') ? [] : databases;
    if (database !== 'test') await session.execute(`USE ${quotedName(database)}`);
    const queries: Sql[] = [];
    const query = queryOn(session, observations, queries);
    const result = process.call(() => check(query, observations.history));
    const breach = breachIn(await result.catch(failedAssertion));
    if (breach)
      observations.violated(
        'check',
        violationOfBreach(breach, queries, observations, process.machine),
      );
  } catch (error) {
    observations
      .guardOf('check')
      .caught(messageOf(error), "the application's check threw an exception");
  } finally {
    session.close();
  }
}

/** @param queries receives each one */
function queryOn(session: Session, observations: Observations, queries: Sql[]): Query {
  return async <Row>(...[sql, params]: Parameters<Query>) => {
    const values = params?.map((value) =>
      typeof value === 'number' && !Number.isInteger(value)
        ? ({ kind: 'real', value } as const)
        : value,
    );
    queries.push({ sql, params: values ?? [] });
    const { columns, rows } = await unscoped(() => session.execute(sql, values)).catch((error) => {
      observations.failed(sql, error);
      throw error;
    });
    const entries = rows.map((row) => columns.map((name, i) => [name, plain(row[i])]));
    return entries.map((row) => Object.fromEntries(row) as Row);
  };
}

function plain(value: Datum = null): unknown {
  return typeof value === 'object' && value !== null ? Number(datumText(value)) : value;
}

/** An assertion of a test runner or `node:assert` is a violation; any other error is a defect. */
function failedAssertion(error: unknown): string {
  // Jest's error has the name `Error`.
  const isAssertion = Object(error).name === 'AssertionError' || 'matcherResult' in Object(error);
  if (!isAssertion) throw error;
  return stripVTControlCharacters(messageOf(error)).replace(/\s+/g, ' ');
}

function breachIn(result: unknown): Breach | undefined {
  // `() => expect(…).toBe(…)` returns Chai's assertion after it has passed.
  if (!result || Object(result).__flags !== undefined) return undefined;
  if (typeof result === 'string') return { cause: result };
  if (typeof Object(result).cause === 'string') return result as Breach;
  throw new Error('it must return nothing, a string or { cause, ops }');
}

function violationOfBreach(
  breach: Breach,
  queries: readonly Sql[],
  observations: Observations,
  { cluster, requests: callers }: Machine,
): AppViolation {
  const { cause, ops = [] } = breach;
  const { truth } = cluster;
  const named = ops.flatMap((index) => observations.activities.get(index) ?? []);
  const statements = [...observations.statements, ...observations.failedConnects].sort(
    (a, b) => a.atUs - b.atUs,
  );
  const base = {
    evidence: { kind: 'symptom', expected: "the application's check passes", observed: cause },
    variant: cause,
  } as const;
  if (named.length === 0) {
    const suspects = suspectsIn({ cause, queries }, { statements, callers }, truth);
    const activities = withAdjacentSteps(suspects.slice(0, ACTIVITIES_MAX), statements, callers);
    const expected = `${base.evidence.expected}. ${suspects.length > 0 ? SUSPECTS_SHOWN : NO_SUSPECTS}`;
    const evidence = { ...base.evidence, expected };
    return { ...base, evidence, message: [cause], atUs: cluster.nowUs(), activities };
  }
  const requests = named.slice(0, ACTIVITIES_MAX);
  const related = [...requests, ...backgroundWorkFor(requests, statements)];
  const activities = withAdjacentSteps(related, statements, callers);
  const [statement] = activities.flatMap((activity) => turningPoint(activity, truth) ?? []);
  const course = statement && `; ${statement.activity.name} ${roleOf(statement.activity, truth)}`;
  const last = observations.history.findLast(({ index }) => ops.includes(index));
  const atUs = last?.completedAtUs ?? cluster.nowUs();
  return { ...base, message: say`${cause}${course ?? ''}`, atUs, activities, statement };
}
