import type { Evidence } from '../../../rules/evidence.ts';
import type { NamedTrace } from './recorder.ts';

/**
 * A store knows a reader only by its timestamp, so evidence can name one transaction twice. The
 * replay shows that: both names have the same statements. The first name then gets both roles.
 */
export function distinctTransactions(all: readonly NamedTrace[], evidence: Evidence) {
  const firstOf = (trace: NamedTrace): NamedTrace =>
    all.find(({ statements }) => statements.some((one) => one === trace.statements[0])) ?? trace;
  const traces = [...new Set(all.map(firstOf))];
  let { transactions = [] } = evidence;
  for (const trace of all) {
    const [first, second] = [firstOf(trace), trace].map(({ name }) =>
      transactions.find((one) => one.name === name),
    );
    if (first === undefined || second === undefined || first === second) continue;
    const merged = { ...second, ...first, role: `${first.role}, and itself ${second.role}` };
    // An operation that was retried has several transactions.
    if (second.startTs !== undefined && second.startTs !== merged.startTs) continue;
    transactions = transactions
      .filter((one) => one !== second)
      .map((one) => (one === first ? merged : one));
  }
  return {
    traces,
    evidence: traces.length === all.length ? evidence : { ...evidence, transactions },
  };
}
