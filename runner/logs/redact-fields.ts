/**
 * An operation or a report without the values of a user's SQL. Many parts of a report show a
 * statement, and all call it `sql`, so this goes by the names of fields and not by their places.
 */
import { redactSql } from '../../base/sql-text/redact.ts';
import { redactError, redactText } from '../../checker/contract/redact.ts';
import { type Scenario, withStatements } from '../../checker/contract/scenario.ts';
import { redactQuotedEntry } from './redact-line.ts';

const BY_NAME: ReadonlyMap<string, (text: string) => string> = new Map([
  ['sql', redactSql],
  ['errorText', redactText],
  ['example', redactError],
  ['lastError', redactError],
  // A line of a log was redacted before it was saved.
  ['line', (line) => line],
]);

interface Fields {
  readonly kind?: unknown;
  readonly scenario?: Scenario;
  readonly plan?: string;
  readonly isExpected?: boolean;
}

export function redactFields<T>(value: T): T {
  return redacted(value, '') as T;
}

function redacted(value: unknown, name: string): unknown {
  if (typeof value === 'string') return (BY_NAME.get(name) ?? redactQuotedEntry)(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => redacted(item, name));
  const { scenario, plan, ...rest } = value as Fields;
  if (scenario?.setup === undefined) return redactedObject(value);
  // Only a finding that fails the result keeps its script, and the plan of that script.
  const script =
    rest.isExpected === false
      ? { scenario, ...(plan && { plan }) }
      : { scenario: { ...withStatements(scenario, redactSql), lacksRows: true } };
  return { ...redactedObject(rest), ...script };
}

function redactedObject(fields: Fields): object {
  // The event of a statement in a sequence diagram has that statement as its text.
  const nameOf = (key: string): string =>
    key === 'text' && fields.kind === 'statement' ? 'sql' : key;
  return Object.fromEntries(
    Object.entries(fields).map(([key, field]) => [key, redacted(field, nameOf(key))]),
  );
}
