import { RuleChecker } from '../checker/rule-checker.ts';
import { toInt } from '../cluster/shared/datum.ts';
import type { CaseDefinition, Operation } from './case-definition.ts';
import type { Workload } from './transactions/workload.ts';

export function workloadOf(definition: CaseDefinition): Workload {
  const { name, summary, tables, rules, concurrency, finalReads = [] } = definition;
  return {
    name,
    summary,
    judgedAs: () => new RuleChecker(name, rules),
    defaults: concurrency === undefined ? {} : { concurrency },
    tables: () => tables,
    start: () => ({
      client(random, client) {
        const next = definition.client(random, client);
        if (typeof next === 'function') return () => recordable(next());
        throw new Error('"client" must return a function that makes operations');
      },
      finalReads: finalReads.map((read) => () => recordable(read)),
    }),
  };
}

/** The operation with values that a history can hold. */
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

/** JSON has no integers beyond 2^53: they become text, at any depth. */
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
