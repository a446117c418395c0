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

type Redact = (text: string, name: string) => string;

export function redactFields<T>(value: T): T {
  const keys = [...new Set(keysIn(value, ''))];
  const redact: Redact = (text, name) =>
    BY_NAME.get(name)?.(text) ?? keys.reduce(withoutKey, redactQuotedEntry(text));
  return redacted(value, '', redact) as T;
}

/** The violation of an invariant lists the keys that its sentences name, such as `orders(7)`. */
function keysIn(value: unknown, name: string): string[] {
  if (typeof value === 'string') return name === 'key' || name === 'keys' ? [value] : [];
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((item) => keysIn(item, name));
  return Object.entries(value).flatMap(([key, field]) => keysIn(field, key));
}

function withoutKey(text: string, key: string): string {
  return text.replaceAll(key, () => key.replace(/\(.*\)$/s, '(?)'));
}

function redacted(value: unknown, name: string, redact: Redact): unknown {
  if (typeof value === 'string') return redact(value, name);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => redacted(item, name, redact));
  const { scenario, plan, ...rest } = value as Fields;
  if (scenario?.setup === undefined) return redactedObject(value, redact);
  // Only a finding that fails the result keeps its script, and the plan of that script.
  const script =
    rest.isExpected === false
      ? { scenario, ...(plan && { plan }) }
      : { scenario: { ...withStatements(scenario, redactSql), lacksRows: true } };
  return { ...redactedObject(rest, redact), ...script };
}

function redactedObject(fields: Fields, redact: Redact): object {
  // The event of a statement in a sequence diagram has that statement as its text.
  const nameOf = (key: string): string =>
    key === 'text' && fields.kind === 'statement' ? 'sql' : key;
  return Object.fromEntries(
    Object.entries(fields).map(([key, field]) => [key, redacted(field, nameOf(key), redact)]),
  );
}
