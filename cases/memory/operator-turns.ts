/**
 * Takes the operators and the kinds of statement in turn. Random statements leave several of them
 * out for ten minutes, especially writes.
 */

import { CURSOR, type MEMORY_OPERATORS } from '../../checker/contract/operators.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import type { Choices } from '../shared/choices.ts';
import type { ExplainedScenario } from './execute/scenario-runner.ts';

/** A pattern of the statements whose plans usually have each operator. */
const OPERATORS: Readonly<Record<(typeof MEMORY_OPERATORS)[number], RegExp>> = {
  HashAgg: /HASH_AGG/,
  StreamAgg: /STREAM_AGG/,
  Expand: /WITH ROLLUP/,
  Sort: /^SELECT(?!.*LIMIT).* t ORDER BY [^)]*$/,
  TopN: / t ORDER BY [^)]* LIMIT [\d, ]+$/,
  Window: / OVER /,
  Shuffle: / OVER \(PARTITION BY/,
  HashJoin: /HASH_JOIN\(t, u\)/,
  MergeJoin: /MERGE_JOIN\(t, u\)/,
  IndexJoin: /INL_JOIN/,
  IndexHashJoin: /INL_HASH_JOIN/,
  Apply: /o\.d|u\.n <> t\.id/,
  CTE: /WITH (?:RECURSIVE r|w) AS/,
  Union: /^SELECT(?!.*RECURSIVE).* UNION /,
  Projection: /^SELECT/,
  Selection: /HAVING/,
  TableReader: /^SELECT/,
  IndexReader: /u\.(?:k|label) FROM/,
  IndexLookUp: /USE_INDEX\(/,
  IndexMerge: /USE_INDEX_MERGE/,
  UnionScan: /^BEGIN.*;(?:INSERT|UPDATE) .*;SELECT [^;]*$/,
  SelectLock: /^BEGIN PESSIMISTIC.*FOR UPDATE$/,
  Insert: /;INSERT INTO [^;]*$/,
  Update: /;UPDATE [^;]*$/,
  Delete: /;DELETE [^;]*$/,
};

/** Operators that only some servers or tables allow. */
const RARE_OPERATORS: Readonly<Record<string, RegExp>> = {
  Foreign_Key_Check: /;(?:INSERT INTO|UPDATE) t4 [^;]*$/,
  Foreign_Key_Cascade: /;(?:DELETE FROM|UPDATE) t3 [^;]*$/,
  Batch_Point_Get: /WHERE t\.id IN \([^;]*$/,
  Show: /^SHOW/,
  Analyze: /^ANALYZE/,
  [CURSOR]: /^SELECT.* as cursor$/,
};

/** Statements whose executors differ from those of the operator in their plan. */
const STATEMENT_KINDS: Readonly<Record<string, RegExp>> = {
  REPLACE: /;REPLACE [^;]*$/,
  'INSERT IGNORE': /;INSERT IGNORE [^;]*$/,
  'ON DUPLICATE KEY UPDATE': /ON DUPLICATE KEY UPDATE/,
  'write with a join': /;(?:UPDATE|DELETE) [^;]* JOIN [^;]*$/,
  'write with a CTE': /;INSERT INTO \S+ WITH [^;]*$/,
  'recursive CTE': /WITH RECURSIVE/,
  'prepared statement': / as prepared$/,
};

const PATTERNS: Readonly<Record<string, RegExp>> = {
  ...OPERATORS,
  ...RARE_OPERATORS,
  ...STATEMENT_KINDS,
};

export const SUBJECT_COUNT: number = Object.keys(PATTERNS).length;

/** Generating a statement takes microseconds, and explaining it a request. */
const TRIES = { statements: 1000, plans: 6 };

/** All that the patterns can match, in one line. */
function textOf({ past, sql, protocol }: Scenario): string {
  return [...past, sql].join(';') + (protocol === undefined ? '' : ` as ${protocol}`);
}

function hasSubject({ scenario, operators }: ExplainedScenario, subject: string): boolean {
  return STATEMENT_KINDS[subject]?.test(textOf(scenario)) ?? operators.includes(subject);
}

export function subjectsOf(statement: ExplainedScenario): string[] {
  return Object.keys(PATTERNS).filter((subject) => hasSubject(statement, subject));
}

export class OperatorTurns {
  /** Whether each subject has had a turn. */
  hasMetAll = false;
  private due: string[] = [];

  constructor(private readonly choices: Choices) {}

  /**
   * A statement with the next subject. Undefined if the round's tables or the server allow none;
   * that subject then waits for the next pass.
   */
  async next(
    generate: () => Scenario,
    explain: (scenario: Scenario) => Promise<ExplainedScenario>,
  ): Promise<ExplainedScenario | undefined> {
    if (this.due.length === 0)
      this.due = this.choices.some(Object.keys(PATTERNS), SUBJECT_COUNT, SUBJECT_COUNT);
    const subject = this.due.pop() as string;
    // Another job may begin the next pass while this one waits for its plans.
    const isLast = this.due.length === 0;
    const found = await this.statementWith(subject, generate, explain);
    if (found !== undefined) this.due = this.due.filter((other) => !hasSubject(found, other));
    this.hasMetAll ||= isLast || this.due.length === 0;
    return found;
  }

  /** Undefined if the round's tables or the server allow none. */
  async statementWith(
    subject: string,
    generate: () => Scenario,
    explain: (scenario: Scenario) => Promise<ExplainedScenario>,
  ): Promise<ExplainedScenario | undefined> {
    let plans = 0;
    for (let tries = 0; tries < TRIES.statements && plans < TRIES.plans; tries++) {
      const scenario = generate();
      if (!PATTERNS[subject]?.test(textOf(scenario))) continue;
      plans++;
      const explained = await explain(scenario);
      if (hasSubject(explained, subject)) return explained;
    }
    return undefined;
  }
}
