import { cached } from '../../base/cached.ts';
import type { ExecutionRecord } from './execution.ts';
import { type ContractFinding, type ContractProblem, worstFirst } from './finding.ts';
import { isPlainSql } from './scenario.ts';
import { folderNameOf, possibleSignatures, signatureOf } from './signature.ts';

interface Example {
  readonly problem: ContractProblem;
  readonly record: ExecutionRecord;
  /** Executions of the same statement that have had this signature. */
  readonly hits: number;
}

interface Group {
  readonly firstAtUs: number;
  count: number;
  best: Example;
  latest: Example;
}

/** A statement that has failed this often is reliable enough, and a shorter one is preferred. */
const RELIABLE_HITS = 3;

/** Problems by signature. It keeps two executions of each, so it does not grow with the run. */
export class FindingGroups {
  private readonly groups = new Map<string, Group>();
  private readonly expectedNames: ReadonlySet<string>;

  /** @param expected signatures, or the names of their folders */
  constructor(expected: readonly string[]) {
    this.expectedNames = new Set(expected.map(folderNameOf));
  }

  add(problem: ContractProblem, record: ExecutionRecord, atUs: number): void {
    const first = { problem, record, hits: 0 };
    const group = cached(this.groups, signatureOf(problem), () => ({
      firstAtUs: atUs,
      count: 0,
      best: first,
      latest: first,
    }));
    const hits = group.latest.record.sql === record.sql ? group.latest.hits + 1 : 1;
    group.count++;
    group.latest = { problem, record, hits };
    if (isEasier(group.latest, group.best)) group.best = group.latest;
  }

  /**
   * The signature under which a problem is reported. One with several suspects is no new finding
   * if one of them is known to have that symptom.
   */
  resolve(problem: ContractProblem): string {
    const isKnown = (signature: string): boolean =>
      this.groups.has(signature) || this.isExpected(signature);
    return possibleSignatures(problem).find(isKnown) ?? signatureOf(problem);
  }

  /** New ones before expected ones, and then the worst first. */
  findings(): ContractFinding[] {
    const merged = new Map<string, Group[]>();
    for (const group of this.groups.values()) {
      cached(merged, this.resolve(group.best.problem), () => []).push(group);
    }
    return [...merged]
      .map(([signature, groups]) => this.findingOf(signature, groups))
      .sort(
        (a, b) =>
          Number(a.isExpected) - Number(b.isExpected) ||
          worstFirst(a, b) ||
          a.firstAtUs - b.firstAtUs,
      );
  }

  private isExpected(signature: string): boolean {
    return this.expectedNames.has(folderNameOf(signature));
  }

  private findingOf(signature: string, groups: readonly Group[]): ContractFinding {
    const { problem, record } = (this.groups.get(signature) ?? (groups[0] as Group)).best;
    return {
      signature,
      name: folderNameOf(signature),
      count: groups.reduce((sum, { count }) => sum + count, 0),
      firstAtUs: Math.min(...groups.map(({ firstAtUs }) => firstAtUs)),
      isExpected: this.isExpected(signature),
      ...exampleOf(problem, record),
    };
  }
}

type ExampleFields = Omit<
  ContractFinding,
  'signature' | 'name' | 'count' | 'firstAtUs' | 'isExpected'
>;

/** The parts of a finding that describe one execution. */
export function exampleOf(problem: ContractProblem, record: ExecutionRecord): ExampleFields {
  const { kind, rule, expected, observed, stack } = problem;
  const { sql, quotaBytes, plan, scenario } = record;
  return {
    kind,
    rule,
    expected,
    observed,
    sql,
    quotaBytes,
    ...(plan && { plan }),
    ...(stack && { stack }),
    ...(scenario && { scenario }),
  };
}

function isEasier(a: Example, b: Example): boolean {
  const others = difficultiesOf(b);
  const differences = difficultiesOf(a).map((difficulty, at) => difficulty - (others[at] ?? 0));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

/** The obstacles to repeating an execution, the most important first. */
function difficultiesOf({ record: { scenario, sql }, hits }: Example): number[] {
  return [
    Number(scenario === undefined),
    -Math.min(hits, RELIABLE_HITS - 1),
    Number(scenario !== undefined && !isPlainSql(scenario)),
    Number(scenario?.event !== undefined) + Object.keys(scenario?.server ?? {}).length,
    -Math.min(hits, RELIABLE_HITS),
    sql.length + (scenario?.past.join().length ?? 0),
  ];
}
