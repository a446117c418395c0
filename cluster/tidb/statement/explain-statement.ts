import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { QueryResult } from '../../shared/session.ts';
import type { Wait } from '../../sim/index.ts';
import { RuntimeStats } from '../executor/explain/runtime-stats.ts';
import type { ExplainNode } from '../executor/plan.ts';
import { formatBytes } from '../memory/format-bytes.ts';
import { okResult } from '../ok-result.ts';
import { ExplainTexts } from '../planner/explain-text.ts';
import type { Plannable, Planned } from '../planner/index.ts';
import type { BoundStatement, StatementSession } from '../session/statement-session.ts';
import { showRows } from '../show/index.ts';
import type { Explain } from '../sql/index.ts';
import { isPlannable } from './prepared-statements.ts';

/** EXPLAIN and EXPLAIN ANALYZE. Throws 1105 for a format that TiDB does not support, or 1235. */
export function* explainStatement(
  session: StatementSession,
  explain: Explain,
  bound: BoundStatement,
): Wait<QueryResult> {
  const { analyze, statement } = explain;
  if (statement.kind === 'show') return yield* showRows(session, statement, bound);
  if (!isPlannable(statement)) throw notSimulated(`EXPLAIN of ${statement.kind}`);
  const format = formatOf(explain.format);
  const texts = new ExplainTexts(bound.literals, bound.params, yield* session.txn.buffer());
  const planned = session.node.planUncached(statement, session, bound.params, { texts });
  const runtime = analyze ? new RuntimeStats() : undefined;
  if (runtime === undefined) session.warnings.push(...planned.warnings);
  else yield* session.runExplained(planned, { ...bound, statement }, runtime);
  return render(planned, columnsOf(session, format, runtime));
}

/** EXPLAIN FOR CONNECTION: the plan of a session's running or last statement. */
export function explainPlan(
  session: StatementSession,
  format: string,
  { statement, literals, params }: BoundStatement,
): QueryResult {
  const columns = columnsOf(session, formatOf(format));
  const texts = new ExplainTexts(literals, params);
  return render(
    session.node.planUncached(statement as Plannable, session, params, { texts }),
    columns,
  );
}

/** TiDB's formats that are not simulated. */
const UNSUPPORTED_FORMATS: readonly string[] = [
  'dot',
  'hint',
  'binary',
  'tidb_json',
  'true_card_cost',
  'cost_trace',
  'plan_cache',
];

/** With operator numbers, without them, or with estimated costs as well. */
type ExplainFormat = 'row' | 'brief' | 'verbose';

function formatOf(format: string): ExplainFormat {
  if (format === 'row' || format === 'brief' || format === 'verbose') return format;
  if (format === 'traditional') return 'row';
  if (format === 'json')
    throw new SqlError(ER.UNKNOWN_ERROR, "explain format 'json' is not supported now");
  if (UNSUPPORTED_FORMATS.includes(format)) throw notSimulated(`EXPLAIN FORMAT = '${format}'`);
  throw new SqlError(ER.UNKNOWN_EXPLAIN_FORMAT, `Unknown EXPLAIN format name: '${format}'`);
}

/** The statement's plan, followed by those of its CTEs in order of first reference. */
function rootsOf({ body }: Planned): ExplainNode[] {
  const roots = [(body.kind === 'query' ? body.plan : body.change).explain()];
  const seen = new Set<ExplainNode['reads']>();
  const visit = ({ reads, children }: ExplainNode): void => {
    if (reads !== undefined && !seen.has(reads)) {
      seen.add(reads);
      roots.push(reads.explain());
    }
    for (const child of children) visit(child);
  };
  for (const root of roots) visit(root);
  return roots;
}

/** A result column: its name, and its cell for an operator with the given tree prefix. */
type Column = [name: string, cell: (node: ExplainNode, branch: string) => string];

/** @param runtime measurements of EXPLAIN ANALYZE */
function columnsOf(
  { memory }: StatementSession,
  format: ExplainFormat,
  runtime?: RuntimeStats,
): Column[] {
  const brief = format === 'brief';
  const nameOf = ({ name, id, numbered, role }: ExplainNode): string =>
    `${name}${numbered !== false && !brief ? `_${id}` : ''}${role ? `(${role})` : ''}`;
  const stats = ({ task, id }: ExplainNode) =>
    task === 'root' ? runtime?.find(id) : runtime?.findStores(id);
  const held = ({ task, id }: ExplainNode, where: 'memory' | 'disk'): string => {
    const bytes = task === 'root' ? memory.statement.maxConsumed(id, where) : undefined;
    return bytes === undefined ? 'N/A' : formatBytes(bytes);
  };
  const cost = (node: ExplainNode) => (node.rows === undefined ? 'N/A' : weight(node).toFixed(2));
  const columns: (Column | undefined)[] = [
    ['id', (node, branch) => branch + nameOf(node)],
    ['estRows', ({ rows }) => rows?.toFixed(2) ?? 'N/A'],
    format === 'verbose' ? ['estCost', cost] : undefined,
    runtime && ['actRows', (node) => String(stats(node)?.rows ?? 0)],
    ['task', ({ task }) => task],
    ['access object', ({ access }) => access],
    runtime && ['execution info', (node) => String(stats(node) ?? '')],
    ['operator info', ({ info }) => (brief ? unnumbered(info) : info)],
    runtime && ['memory', (node) => held(node, 'memory')],
    runtime && ['disk', (node) => held(node, 'disk')],
  ];
  return columns.filter((column) => column !== undefined);
}

/**
 * Renders the plans one after another, each as a tree with its root on top. Source: TiDB
 * `explainPlanInRowFormat`.
 */
function render(planned: Planned, columns: readonly Column[]): QueryResult {
  const rows: string[][] = [];
  const visit = (node: ExplainNode, first: string, rest: string): void => {
    rows.push(columns.map(([, cell]) => cell(node, first)));
    for (const [i, child] of node.children.entries()) {
      const last = i === node.children.length - 1;
      visit(child, `${rest}${last ? '└─' : '├─'}`, `${rest}${last ? '  ' : '│ '}`);
    }
  };
  for (const root of rootsOf(planned)) visit(root, '', '');
  return { ...okResult(), columns: columns.map(([name]) => name), rows };
}

/** `data:TableFullScan_4`: a reader's pushed-down operator, whose id `brief` omits. */
const READER_INFO = /^((?:data|index):(?!CTE_)\w+)_\d+$/;

/** `data sources:[TableReader_4]`: the same for a Shuffle. */
const SHUFFLE_INFO = /(data sources:\[\w+)_\d+\]$/;

function unnumbered(info: string): string {
  return info.replace(READER_INFO, '$1').replace(SHUFFLE_INFO, '$1]');
}

/** Total estimated rows of an operator and its descendants, the planner's join order cost. */
function weight({ rows = 0, children }: ExplainNode): number {
  return children.reduce((sum, child) => sum + weight(child), rows);
}
