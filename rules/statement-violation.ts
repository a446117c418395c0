import { redactSql } from '../base/sql-text/redact.ts';
import type { RuleId } from './catalogue/index.ts';
import type { InvolvedStatement } from './evidence.ts';
import { type Message, type Part, say } from './message.ts';
import { render } from './render.ts';
import type { StatedViolation } from './violation.ts';

/** The violation of a rule by one statement, as the rules of memory control state it. */
export interface StatementViolation extends Pick<StatedViolation, 'variant' | 'site'> {
  readonly rule: RuleId;
  /** A clause about the statement. */
  readonly text: Message | string;
  readonly expected: Message | string;
  /** Absent: the text. */
  readonly observed?: Message | string;
}

/** A statement. Its text is unknown if it never ended. */
export type BlamedStatement = Required<Omit<InvolvedStatement, 'sql' | 'quotaBytes'>> & {
  readonly sql?: string;
};

export function violationBy(
  statement: BlamedStatement,
  violation: StatementViolation,
): StatedViolation {
  const { node, connection, beganUs, sql } = statement;
  const { text, expected, observed = text, variant, site } = violation;
  return {
    message: say`${{ node }}, connection ${connection}: ${text}`,
    ...(variant && { variant }),
    ...(site && { site }),
    evidence: {
      kind: 'cause',
      expected: render([expected].flat()),
      observed: render([observed].flat()),
      nodes: [node],
      ...(sql !== undefined && { statement: { sql, node, connection, beganUs } }),
    },
  };
}

const SQL_SHOWN = 60;

/** The start of a statement after a colon, for the list of checks. */
export function sqlDetail(sql: string): Part {
  const line = redactSql(sql).replace(/\s+/g, ' ');
  return { detail: say`: ${line.length <= SQL_SHOWN ? line : `${line.slice(0, SQL_SHOWN)}…`}` };
}
