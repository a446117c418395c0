/**
 * Finds the operator behind a wrong result from the output of EXPLAIN ANALYZE: the lowest one that
 * returns another number of rows under pressure than without.
 */
import type { Attribution } from './execution.ts';
import { MEMORY_OPERATORS, maySpillContainer } from './operators.ts';

/** A result of EXPLAIN ANALYZE. */
export interface AnalyzedPlan {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly unknown[])[];
}

interface PlanNode {
  /** `HashAgg_5`. */
  readonly id: string;
  readonly operator: string;
  readonly rows: number;
  readonly isInStore: boolean;
  readonly wroteToDisk: boolean;
  readonly ancestors: readonly PlanNode[];
}

/** They return all the rows that they get, or a fixed number, whatever the values are. */
const COUNT_PRESERVING = /^(?:Sort|TopN|Window|Shuffle|Projection|Union|CTE)$/;

const GROUPING = /^(?:HashAgg|StreamAgg)$/;

/** A store applies these to each page, so the rows of their reader depend on the paging. */
const PER_PAGE = /^(?:HashAgg|StreamAgg|TopN|Limit)$/;

/**
 * Undefined if all numbers agree, as when only values are wrong, or the execution was right.
 *
 * @param references executions without pressure; a number that varies among them means nothing
 * @param spilledBy the operators that are known to have spilled, even if they wrote no bytes
 */
export function attributeByRows(
  references: readonly AnalyzedPlan[],
  pressured: AnalyzedPlan,
  spilledBy: readonly string[] = [],
): Attribution | undefined {
  const nodes = nodesOf(pressured);
  const rightRows = stableRows(references);
  const below = (node: PlanNode): PlanNode[] =>
    nodes.filter(({ ancestors }) => ancestors.includes(node));
  const isComparable = (node: PlanNode): boolean =>
    !node.isInStore &&
    !node.ancestors.some(({ operator }) => operator === 'Limit') &&
    !below(node).some((one) => one.ancestors.at(-1) === node && isPerPage(one));
  const differing = nodes.filter(
    (node) => isComparable(node) && node.rows !== (rightRows.get(node.id) ?? node.rows),
  );
  const lowest = differing.filter((node) => !below(node).some((one) => differing.includes(one)));
  if (lowest.length === 0) return undefined;

  // Below a Shuffle, the plan shows the disk usage of only one worker.
  const mayHideSpill = ({ operator, ancestors }: PlanNode): boolean =>
    ancestors.at(-1)?.operator === 'Shuffle' && maySpillContainer(operator, spilledBy);
  const hasSpilled = (node: PlanNode): boolean =>
    !node.isInStore &&
    (node.wroteToDisk || spilledBy.includes(node.operator) || mayHideSpill(node));
  const suspects = lowest.flatMap((node) => {
    // A filter, a join or a grouping also changes its rows if it receives wrong values.
    const feeding = isIndependentOfValues(node) ? [] : below(node).filter(hasSpilled);
    return feeding.length === 0 || hasSpilled(node) ? [node, ...feeding] : feeding;
  });
  // An operator that runs dry makes a join stop reading its other input.
  const blamed = suspects.some(hasSpilled) ? suspects.filter(hasSpilled) : suspects;
  return {
    operators: [...new Set(blamed.map(({ operator }) => operator))].sort(inListOrder),
    losesRows: blamed.some((node) => node.rows < (rightRows.get(node.id) ?? 0)),
  };
}

/** Whether no values in its input explain its number of rows. Any input has at least one group. */
function isIndependentOfValues({ operator, rows }: PlanNode): boolean {
  return COUNT_PRESERVING.test(operator) || (GROUPING.test(operator) && rows === 0);
}

/** As in other signatures. Operators that hold no memory come first. */
function inListOrder(a: string, b: string): number {
  const names: readonly string[] = MEMORY_OPERATORS;
  return names.indexOf(a) - names.indexOf(b);
}

function isPerPage({ isInStore, operator }: PlanNode): boolean {
  return isInStore && PER_PAGE.test(operator);
}

function stableRows(references: readonly AnalyzedPlan[]): Map<string, number> {
  const [first = [], ...others] = references.map(nodesOf);
  const isStable = ({ id, rows }: PlanNode): boolean =>
    others.every((nodes) => nodes.some((node) => node.id === id && node.rows === rows));
  return new Map(first.filter(isStable).map(({ id, rows }) => [id, rows]));
}

/** The plan of a CTE follows the main one. Here it counts as the input of each of its readers. */
function nodesOf({ columns, rows }: AnalyzedPlan): PlanNode[] {
  const nodes: PlanNode[] = [];
  let path: { readonly indent: number; readonly node: PlanNode }[] = [];
  let readers: readonly PlanNode[] = [];
  for (const row of rows) {
    const cell = (column: string): string => String(row[columns.indexOf(column)] ?? '');
    const [, branches = '', id = '', name = ''] = /^(\W*)((\w+?)_\d+)/.exec(cell('id')) ?? [];
    const indent = branches.length;
    if (indent === 0) {
      const scans = nodes.filter((node) => node.id.startsWith('CTEFullScan'));
      readers = name === 'CTE' ? scans.flatMap((scan) => [...scan.ancestors, scan]) : [];
    }
    path = path.filter((outer) => outer.indent < indent);
    const node: PlanNode = {
      id,
      operator: name.startsWith('CTE') ? 'CTE' : name,
      rows: Number(cell('actRows')),
      isInStore: cell('task') !== 'root',
      wroteToDisk: Number.parseFloat(cell('disk')) > 0,
      ancestors: [...readers, ...path.map((outer) => outer.node)],
    };
    nodes.push(node);
    path.push({ indent, node });
  }
  return nodes;
}
