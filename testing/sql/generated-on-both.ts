/**
 * Sends the statements of the case `generated-sql` to the simulation and to MariaDB, and compares
 * the two responses directly. Both must also agree with the model.
 * `allowance` has the differences that are allowed. In the function library, MariaDB prints other
 * numbers of fractional digits, truncates fractions of a second instead of rounding them, accepts
 * invalid dates, and holds JSON as text.
 */

import { OperationGenerator } from '../../cases/generated-sql/generate/operations.ts';
import { Judge } from '../../cases/generated-sql/judge.ts';
import { comparisonOf, differenceOf, serverRows } from '../../cases/generated-sql/results.ts';
import { sessionSettings } from '../../cases/generated-sql/server.ts';
import type { Step } from '../../cases/generated-sql/step.ts';
import { Transcript } from '../../cases/generated-sql/transcript.ts';
import type { Choices } from '../../cases/shared/choices.ts';
import { type OracleResult, queryResultOf, type SqlOracle, sessionOver } from './sql-oracle.ts';

const SERVER = {
  dialect: 'mysql',
  savepoints: true,
  collations: true,
  isOptimistic: false,
  limitsMemory: false,
} as const;

export class GeneratedOnBoth {
  /** Statements by the outcome of their comparison: `same`, or an allowed difference. */
  readonly counts: Record<string, number> = {};
  /** The differences that are not allowed. */
  readonly differences: { sql: string; ours: OracleResult; theirs: OracleResult }[] = [];
  private rounds = 0;

  constructor(
    private readonly oracle: SqlOracle,
    private readonly choices: Choices,
  ) {}

  /** Runs operations on new tables, and reads the tables after each one that writes. */
  async round(operations: number): Promise<void> {
    const generator = new OperationGenerator(this.choices, SERVER, 4);
    const tables = generator.tables.map(({ name }) => name);
    const judge = new Judge(SERVER);
    const prefix = `round${this.rounds++}_`;
    const run = async (steps: readonly Step[]): Promise<void> => {
      for (const step of steps) {
        const session = sessionOver((sql) => this.onBoth(sql, step));
        await judge.run(step, new Transcript(session, prefix));
      }
    };
    for (const sql of sessionSettings(SERVER.dialect)) await this.onBoth(sql, { kind: 'begin' });
    await run(generator.first().steps);
    for (let turn = 0; turn < operations; turn++) {
      const { f, steps } = generator.next(judge.committed);
      await run(steps);
      if (f !== 'query' && f !== 'library') await run([{ kind: 'read', tables, turn }]);
    }
  }

  /** Returns the simulation's response. */
  private async onBoth(sql: string, step: Step): Promise<OracleResult> {
    const ours = await this.oracle.ours(sql);
    if (sql.startsWith('EXPLAIN')) return ours;
    const theirs = await this.oracle.theirs(sql);
    const outcome = agree(ours, theirs, step) ? 'same' : allowance(ours, theirs, step, sql);
    if (outcome === undefined) this.differences.push({ sql, ours, theirs });
    else this.counts[outcome] = (this.counts[outcome] ?? 0) + 1;
    return ours;
  }
}

function agree(ours: OracleResult, theirs: OracleResult, step: Step): boolean {
  if (ours.kind === 'error') return theirs.kind === 'error' && ours.code === theirs.code;
  if (ours.kind === 'ok') return theirs.kind === 'ok' && ours.affectedRows === theirs.affectedRows;
  if (theirs.kind !== 'rows') return false;
  const comparison = step.kind === 'query' ? comparisonOf(step.select) : undefined;
  const [left = [], right = []] = [ours, theirs].map((each) => serverRows(queryResultOf(each)));
  return differenceOf(left, right, comparison ?? { columns: [], isOrdered: false }) === undefined;
}

/** Why the responses may differ; undefined if they must not. */
function allowance(
  ours: OracleResult,
  theirs: OracleResult,
  step: Step,
  sql: string,
): string | undefined {
  if (step.kind === 'query') {
    const { isModelled, isLarge, variants } = step;
    const inVariant = variants.some((each) => each.check === 'partitions' && each.usesLibrary);
    const isRejected = ours.kind === 'error' || theirs.kind === 'error';
    const isLibrary =
      (!isModelled && !isLarge) || (inVariant && isRejected && sql.includes('(SELECT * FROM'));
    return isLibrary ? 'function library' : undefined;
  }
  if (step.kind !== 'write') return undefined;
  const { write } = step;
  if (ours.kind === 'error' && theirs.kind === 'error') return 'which of several errors';
  if (ours.kind === 'error' || theirs.kind === 'error') return undefined;
  if (write.kind === 'analyze' || write.kind === 'add-index') return 'response to DDL';
  const replaces = write.kind === 'insert' && (write.verb === 'REPLACE' || write.onDuplicate);
  return replaces ? 'affected rows of an upsert' : undefined;
}
