import { RuleChecker } from '../checker/rule-checker.ts';
import { toInt } from '../cluster/shared/datum.ts';
import type { CaseDefinition, Operation } from './case-definition.ts';
import type { Workload } from './transactions/workload.ts';

export function workloadOf(definition: CaseDefinition): Workload {
  const { name, summary, tables, rules, concurrency, finalReads = [] } = definition;
  return {
    name,
    summary,
    checkedAs: () => new RuleChecker(name, rules),
    defaults: concurrency === undefined ? {} : { concurrency },
    tables: () => tables,
    start: () => ({
      client(random, client) {
        const next = definition.client(random, client);
        if (typeof next === 'function') return () => recordable(next());
        throw new Error('"client" must return a function that generates operations');
      },
      finalReads: finalReads.map((read) => () => recordable(read)),
    }),
  };
}

/** Wraps an operation so that its values can be stored as JSON. */
function recordable(operation: Operation): Operation {
  const { f, value, perform } = operation;
  if (typeof f !== 'string' || typeof perform !== 'function') {
    throw new Error('an operation must have a name "f" and a function "perform"');
  }
  return {
    f,
    value: inJson(value),
    perform: async (session) => inJson(await operation.perform(session)),
  };
}

/** Converts bigints at any depth; those beyond 2^53 become strings. */
function inJson(value: unknown): unknown {
  if (typeof value === 'bigint') {
    const int = toInt(value);
    return typeof int === 'number' ? int : String(int);
  }
  if (Array.isArray(value)) return value.map(inJson);
  if (typeof value !== 'object' || value === null) return value;
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, inJson(part)]));
}
