/**
 * Rules on the requests that a TiDB node makes for a statement. Stores cannot check them, because
 * they see no SQL, and checking them in every run would be too slow. So they are checked in the
 * replay of a failure, where they often show the step behind a wrong result.
 */
import type { SentStatement } from '../../../cluster/inspect/traffic.ts';
import type { Truth } from '../../../cluster/inspect/truth.ts';
import { flawOfCommit } from './audit-commit.ts';
import { type Flaw, READ_RULES, type Setting } from './audit-reads.ts';
import { flawOfWrites } from './audit-writes.ts';

/** Statements after which some rules no longer apply. To be safe, that goes for all sessions. */
const SETTINGS: Readonly<Record<Setting, RegExp>> = {
  'weak isolation': /read[ -](un)?committed/i,
  'stale reads': /staleness|as of timestamp|tidb_snapshot|low_resolution/i,
  'schema changes': /^\s*(alter table|create (unique )?index|drop index)/i,
};

export class Audit {
  private readonly settings = new Set<Setting>();

  constructor(private readonly truth: Truth) {}

  /** Must see every statement of the run. */
  observe({ sql }: SentStatement): void {
    for (const [setting, pattern] of Object.entries(SETTINGS)) {
      if (pattern.test(sql)) this.settings.add(setting as Setting);
    }
  }

  /** The first rule that the statements of an operation violate. */
  flawOf(statements: readonly SentStatement[]): Flaw | undefined {
    for (const transaction of transactionsIn(statements)) {
      for (const [at, statement] of transaction.entries()) {
        const earlier = transaction.slice(0, at);
        for (const rule of READ_RULES) {
          const flaw = rule({ statement, earlier, settings: this.settings });
          if (flaw !== undefined) return flaw;
        }
      }
      const flaw =
        flawOfCommit(transaction) ?? flawOfWrites(transaction, this.truth, this.settings);
      if (flaw !== undefined) return flaw;
    }
    return undefined;
  }
}

/** Splits statements wherever the session leaves a transaction or begins one. */
function transactionsIn(statements: readonly SentStatement[]): SentStatement[][] {
  const transactions: SentStatement[][] = [];
  let open: SentStatement[] | undefined;
  for (const statement of statements) {
    if (open === undefined || /^\s*(begin|start transaction)/i.test(statement.sql)) {
      open = [];
      transactions.push(open);
    }
    open.push(statement);
    const reply = statement.response?.reply;
    if (reply === undefined || reply.kind === 'closed' || !reply.state.inTransaction)
      open = undefined;
  }
  // The requests of a text with several statements cannot be told apart.
  return transactions.filter((all) => !all.some(({ sql }) => /;\s*\S/.test(sql)));
}
