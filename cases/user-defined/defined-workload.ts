import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import { describeAssertion, isFailedAssertion } from '../../checker/user-defined/assertion.ts';
import { RuleChecker } from '../../checker/user-defined/rule-checker.ts';
import { SETUP } from '../../checker/workload/workload-checker.ts';
import type { CaseDefinition, NamedSession, Operation } from '../shared/case-definition.ts';
import { UnexpectedAnswer } from '../shared/responses.ts';
import type { Workload, WorkloadOperation } from '../shared/transactions/workload.ts';
import { jsonValue } from './json-value.ts';

export function workloadOf(definition: CaseDefinition): Workload {
  const { name, summary, tables, rules, concurrency, finalReads = [] } = definition;
  return {
    name,
    summary,
    checkedAs: () => new RuleChecker(name, rules, finalReads.length),
    defaults: concurrency === undefined ? {} : { concurrency },
    isUserDefined: true,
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

/** Wraps an operation so that its values can be stored, and a failed assertion is recorded. */
function recordable(operation: Operation<NamedSession>): WorkloadOperation {
  const { f, value, perform } = operation;
  if (typeof f !== 'string' || typeof perform !== 'function') {
    throw new Error('an operation must have a name "f" and a function "perform"');
  }
  if (f === SETUP || f === LEDGER_F.progress) {
    throw new Error(`the history reserves the name "${f}": give the operation another "f"`);
  }
  return {
    f,
    value: jsonValue(value, `the value of "${f}"`),
    async perform(_, asUser) {
      try {
        const result = await asUser(operation);
        return jsonValue(result, `the result of "${f}"`);
      } catch (error) {
        if (!isFailedAssertion(error)) throw error;
        throw new UnexpectedAnswer(describeAssertion(error));
      }
    },
  };
}
