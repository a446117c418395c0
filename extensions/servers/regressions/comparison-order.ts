/**
 * There is time to compare only some statements with the base. Those that run the change come
 * first, and each changed line gets an equal share of them. Other statements take turns by their
 * operators.
 */
import { LineCounts } from '../../../checker/contract/line-counts.ts';
import { suspectsAmong } from '../../../checker/contract/operators.ts';
import { environmentOf } from '../../../checker/contract/scenario.ts';
import type { SampledStatement } from './samples.ts';

/** The cost of a statement is the sum of those that apply to it, and the cheapest is next. */
const COSTS = {
  /** For each earlier statement with its rarest changed line, or with its operators. */
  sameLine: 1,
  sameOperators: 1.5,
  /** The same for each earlier one that has differed, because its finding has a script already. */
  afterFinding: 5,
  /** Only a quota that the search did not try could lead it into the change. */
  noChangedLine: 12,
  /** Filling tables takes as long as comparing a statement or two. */
  otherTables: 2.5,
  /** The tables of a script are tiny, so only a large difference shows. */
  ofScript: 1,
  /** In a fixed statement, one structure holds most of the memory. */
  notFixed: 1.5,
  /** A simpler plan has fewer suspects. */
  eachOperator: 0.1,
};

interface Entry {
  readonly statement: SampledStatement;
  readonly line: string | undefined;
  readonly operators: string;
  readonly tables: string;
}

export class ComparisonOrder {
  private readonly entries = new Map<SampledStatement, Entry>();
  private readonly open = new Set<Entry>();
  /** The cost that earlier statements have added to a line, or to a set of operators. */
  private readonly spent = new Map<string | undefined, number>();

  constructor(statements: readonly SampledStatement[]) {
    const counts = new LineCounts();
    for (const { changedLines } of statements) counts.add(changedLines);
    for (const statement of statements) {
      const { scenario, changedLines } = statement;
      const line = counts.rarest(changedLines);
      const entry = {
        statement,
        line,
        operators: kindOf(statement),
        tables: environmentOf(scenario),
      };
      this.entries.set(statement, entry);
      this.open.add(entry);
    }
  }

  /** @param previous the statement whose tables the caller's servers have */
  next(previous?: SampledStatement): SampledStatement | undefined {
    const tables = previous && this.entries.get(previous)?.tables;
    const [[entry] = []] = [...this.open]
      .map((one) => [one, this.costOf(one, tables)] as const)
      .sort(([, a], [, b]) => a - b);
    if (entry === undefined) return undefined;
    this.open.delete(entry);
    if (entry.line !== undefined) this.spend(entry.line, COSTS.sameLine);
    this.spend(entry.operators, COSTS.sameOperators);
    return entry.statement;
  }

  /** The quota under which the search has seen a statement run its rarest changed line. */
  aimedQuotaOf(statement: SampledStatement): number | undefined {
    const { line = '' } = this.entries.get(statement) as Entry;
    return statement.quotaOfLine?.get(line);
  }

  found(statement: SampledStatement): void {
    const { line, operators } = this.entries.get(statement) as Entry;
    this.spend(line ?? operators, COSTS.afterFinding);
  }

  private spend(key: string, cost: number): void {
    this.spent.set(key, (this.spent.get(key) ?? 0) + cost);
  }

  private costOf(
    { statement, line, operators, tables }: Entry,
    present: string | undefined,
  ): number {
    const { changedLines, isFixed, scenario } = statement;
    return (
      (this.spent.get(line) ?? 0) +
      (this.spent.get(operators) ?? 0) +
      (changedLines?.length === 0 ? COSTS.noChangedLine : 0) +
      (tables === present ? 0 : COSTS.otherTables) +
      (scenario.isScript ? COSTS.ofScript : 0) +
      (isFixed ? 0 : COSTS.notFixed) +
      COSTS.eachOperator * statement.operators.length
    );
  }
}

function kindOf({
  scenario: { sql, protocol, server },
  operators,
  isFixed,
}: SampledStatement): string {
  if (isFixed) return JSON.stringify([server, sql]);
  const [verb] = /\w+/.exec(sql.toUpperCase()) ?? [];
  return `${verb} ${suspectsAmong(operators)} ${protocol}`;
}
