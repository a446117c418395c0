import { SqlError } from '../../shared/errors.ts';
import type { Warning } from '../../shared/session.ts';
import type { ShowSubject, Statement } from '../sql/index.ts';

/** These SHOW statements report the previous statement's diagnostics without clearing them. */
const DIAGNOSTIC_SUBJECTS: readonly ShowSubject[] = [
  'warnings',
  'errors',
  'warning-count',
  'error-count',
];

/** Warnings and errors of a session's last statement, and those of the one before it. */
export class Diagnostics {
  warnings: Warning[] = [];
  previous: readonly Warning[] = [];

  /** Starts a new warning list for a statement. */
  begin(statement: Statement): void {
    if (statement.kind === 'show' && DIAGNOSTIC_SUBJECTS.includes(statement.subject)) return;
    this.previous = this.warnings;
    this.warnings = [];
  }

  /** Records an execution or parse error. */
  failed(error: unknown): void {
    if (!(error instanceof SqlError)) return;
    const { code, message } = error;
    this.warnings.push({ level: 'Error', code, message });
  }
}
