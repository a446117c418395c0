import type { Op } from '../../checker/history.ts';

/** Names of micro-operations in histories: `["r", 5, 1]`, or `read` with the value `[5, 1]`. */
const READS: ReadonlySet<unknown> = new Set(['r', 'read']);
const WRITES: ReadonlySet<unknown> = new Set(['w', 'write']);

/** A step of a transaction: its name, the key and the value. */
type Step = readonly [name: string, key: unknown, value: unknown];

/**
 * Formats an operation: `read key 26 = 11, write key 26 = 10`. Other kinds of value are shown as
 * they appear in the history.
 */
export function operationWords({ f, value, outcome }: Pick<Op, 'f' | 'value' | 'outcome'>): string {
  const hasResult = outcome === 'ok';
  if (isList(value) && value.length > 0 && value.every(isStep)) {
    return value.map((step) => stepWords(step, hasResult)).join(', ');
  }
  if (isList(value) && value.length === 2 && isStep([f, ...value])) {
    return stepWords([f, value[0], value[1]], hasResult);
  }
  return value === null || value === undefined ? f : `${f} ${valueText(value)}`;
}

function isStep(value: unknown): value is Step {
  if (!isList(value) || value.length !== 3) return false;
  const [name] = value;
  return READS.has(name) || WRITES.has(name) || name === 'append' || name === 'cas';
}

function stepWords([name, key, value]: Step, hasResult: boolean): string {
  if (READS.has(name)) return `read key ${key}${hasResult ? ` = ${valueText(value)}` : ''}`;
  if (WRITES.has(name)) return `write key ${key} = ${valueText(value)}`;
  if (name === 'append') return `append ${valueText(value)} to key ${key}`;
  const [from, to] = isList(value) ? value : [value];
  return `change key ${key} from ${valueText(from)} to ${valueText(to)}`;
}

/** Formats an object without JSON's braces and quoted keys: `from: 2, to: 5, amount: 4`. */
function valueText(value: unknown): string {
  if (typeof value !== 'object' || value === null || isList(value)) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, field]) => `${name}: ${JSON.stringify(field)}`);
  return fields.join(', ');
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}
