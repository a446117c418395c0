import { ER } from '../../../base/error-codes.ts';
import { SqlError, unsupported } from '../../shared/errors.ts';
import { Projection } from '../executor/basic/projection.ts';
import { CteFullScan, CteTable, SharedCte } from '../executor/cte/cte.ts';
import type { Plan } from '../executor/plan.ts';
import { shownType } from '../information-schema/described-table.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import type {
  CommonTableExpression,
  Delete,
  QueryExpression,
  SetOperation,
  Statement,
  TableReference,
  TableSource,
  Update,
} from '../sql/ast/ast.ts';
import { partsOfFrom } from '../sql/ast/nodes.ts';
import { aggregatesIn, nodesIn, windowsIn } from '../sql/ast/walk.ts';
import { renamed } from './join/from.ts';
import { windowFor } from './order-by.ts';
import { distinctOf } from './reading/estimate.ts';
import { type CtePlanner, newLabel, type PlanEnvironment, type PlannedQuery } from './scope.ts';
import { cast } from './set-operation.ts';

/** A CTE that has a single reference and is inlined there. */
function inlinedCte(definition: CommonTableExpression, env: PlanEnvironment): CtePlanner {
  return (_, narrow) => renamed(env.planQuery(narrow(definition), env), definition.columns);
}

/**
 * A CTE that is materialized once for all references, and may be recursive. It is planned at its
 * first reference, which may throw 1222, 1235, 1353 or 3573 to 3577. Source: TiDB
 * `PlanBuilder.buildCte`, `buildRecursiveCTE`.
 */
function sharedCte(
  definition: CommonTableExpression,
  env: PlanEnvironment,
  isRecursive: boolean,
): CtePlanner {
  const { name, columns, query } = definition;
  const plan = (): CtePlanner => {
    const parts = isRecursive ? partsOf(definition) : undefined;
    const seed = renamed(env.planQuery(parts?.seed ?? query, env), columns);
    const cte = new SharedCte(env.state.ctes.length, seed.plan, parts?.distinct ?? false);
    env.state.ctes.push(cte);
    if (parts !== undefined) {
      const itself = () => readBy(new CteTable(cte), seed, env);
      const tables = new Map(env.tables).set(name.toLowerCase(), itself);
      const part = env.planQuery(parts.recursive, { ...env, tables });
      const window = query.limit && windowFor(query.limit, env);
      cte.complete({ plan: sameColumns(part, seed, env), window });
    }
    return (object) => readBy(new CteFullScan(cte, `CTE:${object}`), seed, env);
  };
  let planned: CtePlanner | undefined;
  return (object, narrow) => {
    planned ??= plan();
    return planned(object, narrow);
  };
}

/** In EXPLAIN, table columns keep their names and all others get new numbers. */
function readBy(plan: Plan, seed: PlannedQuery, env: PlanEnvironment): PlannedQuery {
  const columns = seed.columns.map(({ label }) => ({
    label: label.startsWith('Column#') ? newLabel(env) : label,
    distinct: distinctOf(plan.estimate),
  }));
  return { plan, names: seed.names, columns };
}

/** Casts the recursive part to the seed's types, truncating strings to the seed's length. */
function sameColumns(
  { plan, columns }: PlannedQuery,
  seed: PlannedQuery,
  { profile }: PlanEnvironment,
): Plan {
  const { types } = seed.plan;
  if (plan.types.length === types.length) {
    const same = cast(plan, types, true);
    if (same !== plan || !(plan instanceof Projection)) return same;
    const shown = columns.map(({ label, text = label }, i) => {
      if (text === label) return text;
      const type = types[i] as SqlType;
      // An integer literal's display width is its digit count.
      const length = /^\d+$/.exec(seed.columns[i]?.text ?? '')?.[0].length ?? type.length;
      const computed = type.kind === 'int' && text.endsWith(')');
      return `${computed ? `cast(${text}, ${shownType({ ...type, length }, profile.name)} BINARY)` : text}->${label}`;
    });
    return plan.described(shown.join(', '));
  }
  throw new SqlError(
    ER.WRONG_NUMBER_OF_COLUMNS_IN_SELECT,
    'The used SELECT statements have a different number of columns',
  );
}

/** Counts the unqualified references to a table name in a tree. */
function countReferences(tree: Statement, name: string): number {
  // A nested WITH that defines the same name shadows it.
  const nodes = nodesIn(tree, (node) => node === tree || !('with' in node && defines(node, name)));
  return nodes.filter((node) => node.kind === 'table' && isNamed(node, name)).length;
}

/** Whether the WITH of a query defines a table of this name. */
function defines(query: Pick<QueryExpression, 'with'>, name: string): boolean {
  return (query.with?.tables ?? []).some((each) => each.name.toLowerCase() === name.toLowerCase());
}

function isNamed({ table }: TableSource, name: string): boolean {
  return table.schema === undefined && table.name.toLowerCase() === name.toLowerCase();
}

/** Splits a recursive CTE into its seed and its recursive part. Throws 1235, 3573, 3574. */
function partsOf({ name, query }: CommonTableExpression) {
  if (query.kind !== 'set-operation')
    throw definitionError(ER.CTE_RECURSIVE_REQUIRES_UNION, name, 'should contain a UNION');
  if (query.orderBy.length > 0) {
    throw unsupported('ORDER BY over UNION in recursive Common Table Expression');
  }
  const operations = chainOf({ ...query, limit: undefined });
  const first = operations.findIndex(({ left }) => countReferences(left, name) === 0);
  const split = operations[first];
  const allLater = operations
    .slice(0, first + 1)
    .every(({ right }) => countReferences(right, name) > 0);
  if (split === undefined || !allLater) {
    throw definitionError(
      ER.CTE_RECURSIVE_REQUIRES_NONRECURSIVE_FIRST,
      name,
      'should have one or more non-recursive query blocks followed by one or more recursive ones',
    );
  }
  for (const { right } of operations.slice(0, first + 1)) checkRecursive(right, name);
  if (split.operator !== 'UNION') {
    throw unsupported(
      `${split.operator} between seed part and recursive part, hint: The operator between seed part and recursive part must bu UNION[DISTINCT] or UNION ALL`,
    );
  }
  let recursive = split.right;
  for (const operation of operations.slice(0, first).reverse()) {
    recursive = { ...operation, left: recursive };
  }
  return { seed: split.left, recursive, distinct: !split.all };
}

/** The operations of `a UNION b UNION c`, outermost (last) first. */
function chainOf(query: SetOperation): SetOperation[] {
  const { left } = query;
  const plain =
    left.kind === 'set-operation' && left.orderBy.length === 0 && left.limit === undefined;
  return plain ? [query, ...chainOf(left)] : [query];
}

/** Throws 1235, 3575, 3576 or 3577 for clauses not allowed in a recursive part. */
function checkRecursive(part: QueryExpression, name: string): void {
  const references = countReferences(part, name);
  if (part.kind !== 'select' || part.from === undefined) {
    throw singleReference(name);
  }
  const { distinct, orderBy, limit, groupBy, items } = part;
  if (distinct || orderBy.length > 0 || limit !== undefined) {
    throw unsupported(
      'ORDER BY / LIMIT / SELECT DISTINCT in recursive query block of Common Table Expression',
    );
  }
  if (groupBy.length > 0 || aggregatesIn(items).length > 0 || windowsIn(items).length > 0) {
    throw definitionError(
      ER.CTE_RECURSIVE_FORBIDS_AGGREGATION,
      name,
      'can contain neither aggregation nor window functions in recursive query block',
    );
  }
  if (references > 1 || countDirectReferences(part.from, name) !== references)
    throw singleReference(name);
  if (isOptional(part.from, name)) {
    throw new SqlError(
      ER.CTE_RECURSIVE_FORBIDDEN_JOIN_ORDER,
      `In recursive query block of Recursive Common Table Expression '${name}', the recursive table must neither be in the right argument of a LEFT JOIN, nor be forced to be non-first with join order hints`,
    );
  }
}

/** Counts the references in FROM itself, excluding derived tables and subqueries. */
function countDirectReferences(from: TableReference, name: string): number {
  return partsOfFrom(from).filter((part) => part.kind === 'table' && isNamed(part, name)).length;
}

/** Whether the table is on the NULL-extended side of an outer join. */
function isOptional(from: TableReference, name: string): boolean {
  if (from.kind !== 'join') return false;
  const { type, left, right } = from;
  if (type === 'left' && countDirectReferences(right, name) > 0) return true;
  if (type === 'right' && countDirectReferences(left, name) > 0) return true;
  return isOptional(left, name) || isOptional(right, name);
}

function definitionError(code: number, name: string, problem: string): SqlError {
  return new SqlError(code, `Recursive Common Table Expression '${name}' ${problem}`);
}

function singleReference(name: string): SqlError {
  return new SqlError(
    ER.CTE_RECURSIVE_REQUIRES_SINGLE_REFERENCE,
    `In recursive query block of Recursive Common Table Expression '${name}', the recursive table must be referenced only once, and not in any subquery`,
  );
}

/**
 * Adds a statement's CTEs to the environment. Each sees the earlier ones, and a recursive one also
 * sees itself. An invalid recursive CTE throws only when it is referenced.
 */
export function withCtes(
  statement: QueryExpression | Update | Delete,
  env: PlanEnvironment,
): PlanEnvironment {
  const { with: clause } = statement;
  if (clause === undefined) return env;
  const tables = new Map(env.tables);
  const names = new Set(clause.tables.map(({ name }) => name.toLowerCase()));
  // TiDB's message has this unexpanded format specifier.
  if (names.size < clause.tables.length)
    throw new SqlError(ER.NONUNIQ_TABLE, "Not unique table/alias: '%-.192s'");
  for (const definition of clause.tables) {
    const visible = { ...env, tables: new Map(tables) };
    const { name, query } = definition;
    const recursive = clause.recursive && !defines(query, name) && countReferences(query, name) > 0;
    const inlined =
      env.profile.planner.inlinesCommonTables && countReferences(statement, name) === 1;
    const table = recursive
      ? sharedCte(definition, withCtes(query, visible), true)
      : inlined
        ? inlinedCte(definition, visible)
        : sharedCte(definition, visible, false);
    tables.set(name.toLowerCase(), table);
  }
  return { ...env, tables };
}
