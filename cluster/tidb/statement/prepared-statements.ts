import { ER } from '../../../base/error-codes.ts';
import type { Datum, Parameter } from '../../shared/datum.ts';
import { refusedClause, SqlError } from '../../shared/errors.ts';
import type { PreparedText } from '../../shared/session.ts';
import type { Wait } from '../../sim/index.ts';
import type { SessionView } from '../executor/context.ts';
import type { TidbNode } from '../node.ts';
import type { Plannable, Planned } from '../planner/index.ts';
import type { Deallocate, Execute, Prepare, Statement } from '../sql/index.ts';

const PLANNABLE: readonly string[] = ['select', 'set-operation', 'insert', 'update', 'delete'];

/** Whether a statement goes through the planner. */
export function isPlannable(statement: Statement): statement is Plannable {
  return PLANNABLE.includes(statement.kind);
}

function severalStatements(): SqlError {
  return new SqlError(ER.PREPARE_MULTI, 'Can not prepare multiple statements');
}

function notPrepared(): SqlError {
  return new SqlError(ER.PREPARED_STMT_NOT_FOUND, 'Prepared statement not found');
}

/** The SQL statements PREPARE, EXECUTE and DEALLOCATE: one session's prepared SQL by name. */
export class PreparedStatements {
  private readonly texts = new Map<string, string | SqlError>();

  constructor(
    private readonly node: TidbNode,
    private readonly session: SessionView,
  ) {}

  /**
   * Parses and plans SQL without running it, as COM_STMT_PREPARE does. Throws parse and plan
   * errors, and 8115 for multiple statements.
   */
  *describe(sql: string): Wait<PreparedText> {
    const { statements, parameterCount } = this.node.statements.lookup(sql);
    if (statements.length > 1) throw severalStatements();
    const { parseUs, planUs } = this.node.parts.costs;
    yield* this.node.cpu.run(parseUs + planUs);
    const body = this.planAhead(statements[0], parameterCount)?.body;
    if (body?.kind !== 'query') return { parameterCount, columns: [], types: [] };
    return { parameterCount, columns: body.names, types: body.plan.types };
  }

  /** The plan with NULL for every `?`. */
  private planAhead(statement: Statement | undefined, marks: number): Planned | undefined {
    if (statement === undefined || !isPlannable(statement)) return undefined;
    return this.node.plan(statement, this.session, new Array(marks).fill(null));
  }

  /**
   * PREPARE. Throws parse and plan errors. A not-simulated error is stored under the name, so that
   * EXECUTE does not run an earlier statement.
   */
  prepare(statement: Prepare): void {
    const name = statement.name.toLowerCase();
    try {
      this.texts.set(name, this.readyText(statement));
    } catch (error) {
      if (error instanceof SqlError && refusedClause(error) !== undefined) {
        this.texts.set(name, error);
      }
      throw error;
    }
  }

  private readyText({ source }: Prepare): string {
    const text =
      source.kind === 'text'
        ? source.text
        : String(this.session.userVariable(source.name)?.value ?? '');
    const { statements, parameterCount } = this.node.statements.lookup(text);
    const [statement, ...others] = statements;
    if (statement === undefined || others.length > 0) throw severalStatements();
    this.planAhead(statement, parameterCount);
    if (/^(?:prepare|execute|deallocate)$/.test(statement.kind)) {
      const message = 'This command is not supported in the prepared statement protocol yet';
      throw new SqlError(ER.UNSUPPORTED_PS, message);
    }
    return text;
  }

  /** The SQL and the parameter values for EXECUTE. Throws 8111. */
  bind({ name, using }: Execute): { readonly text: string; readonly params: readonly Parameter[] } {
    const text = this.texts.get(name.toLowerCase());
    if (text === undefined) throw notPrepared();
    if (text instanceof SqlError) throw text;
    return { text, params: using.map((variable) => parameterOf(this.session, variable)) };
  }

  /** DEALLOCATE. Throws 8111. */
  remove({ name }: Deallocate): void {
    if (!this.texts.delete(name.toLowerCase())) throw notPrepared();
  }
}

/** Value of a user variable as a parameter; NULL if it was never set. */
function parameterOf(session: SessionView, variable: string): Datum {
  const found = session.userVariable(variable);
  if (found === undefined) return null;
  const { value, type } = found;
  return type.kind === 'real' && typeof value === 'number' ? { kind: 'real', value } : value;
}
