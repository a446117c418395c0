import { SqlError } from '../../shared/errors.ts';
import type { Profile } from '../../shared/profiles.ts';
import type { Warning } from '../../shared/session.ts';
import type { ShowSubject, Statement } from '../sql/index.ts';

/** SHOW … of these tells what the statement before has left, and leaves it. */
const TELLING: readonly ShowSubject[] = ['warnings', 'errors', 'warning-count', 'error-count'];

/** Warnings and errors of a session's last statement, and those of the one before it. */
export class Diagnostics {
  warnings: Warning[] = [];
  previous: readonly Warning[] = [];

  /** A statement begins, with warnings of its own. */
  begin(statement: Statement): void {
    if (statement.kind === 'show' && TELLING.includes(statement.subject)) return;
    this.previous = this.warnings;
    this.warnings = [];
  }

  /** Keeps the error that ended a statement, or that no statement could be read for. */
  failed(error: unknown): void {
    if (!(error instanceof SqlError)) return;
    const { code, message } = error;
    this.warnings.push({ level: 'Error', code, message });
  }
}

/** An error in the words of a version: one of them read otherwise before v8.5. */
export function asWorded(error: unknown, { shown }: Profile): unknown {
  if (!(error instanceof SqlError) || error.code !== 1426 || shown.newWords) return error;
  const now = /^Too-big (precision \d+ specified for) '/;
  return new SqlError(error.code, error.message.replace(now, "Too big $1 column '"));
}
