import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import { HashAgg } from '../executor/aggregate/hash/hash-agg.ts';
import { Projection } from '../executor/basic/projection.ts';
import { SetDifference, UnionAll } from '../executor/basic/set-operations.ts';
import type { Compiled } from '../executor/context.ts';
import { comparisonType } from '../executor/expression/coerce.ts';
import {
  comparisonCollation,
  unitedType,
  withDerivation,
} from '../executor/expression/collation.ts';
import { commonType } from '../executor/expression/expression-case.ts';
import { castTo } from '../executor/expression/expression-cast.ts';
import { columnAt } from '../executor/expression/expression-constant.ts';
import type { Plan } from '../executor/plan.ts';
import { Coercibility, type SqlType, storageKind } from '../schema/catalog-type.ts';
import type { SetOperation } from '../sql/ast/ast.ts';
import { itemNode } from '../sql/ast/nodes.ts';
import { orderKeys } from './clause-names.ts';
import { castText } from './explain-text.ts';
import { sortAndLimit } from './order-by.ts';
import { distinctOf } from './reading/estimate.ts';
import { HIDDEN } from './rewrite.ts';
import {
  newLabel,
  type PlanEnvironment,
  type PlannedColumn,
  type PlannedQuery,
  type ScopeColumn,
} from './scope.ts';
import { PlanResolver, referenceTo } from './source.ts';

/**
 * Plans UNION [ALL], EXCEPT and INTERSECT. Throws 1222 if the column counts differ, and 1105 for
 * EXCEPT ALL and INTERSECT ALL, which TiDB does not support.
 */
export function planSetOperation(query: SetOperation, env: PlanEnvironment): PlannedQuery {
  const { operator } = query;
  if (operator !== 'UNION' && query.all) {
    throw new SqlError(ER.UNKNOWN_ERROR, `TiDB do not support ${operator.toLowerCase()} all`);
  }
  const left = env.planQuery(query.left, env);
  const right = env.planQuery(query.right, env);
  if (left.plan.types.length !== right.plan.types.length) {
    throw new SqlError(
      ER.WRONG_NUMBER_OF_COLUMNS_IN_SELECT,
      'The used SELECT statements have a different number of columns',
    );
  }
  const { names } = left;
  const sides = { left, right, env };
  const { plan, labels } = operator === 'UNION' ? union(query, sides) : difference(operator, sides);
  const columns = labels.map((label) => ({ label, distinct: distinctOf(plan.estimate) }));
  const scope = names.map((name, i): ScopeColumn => {
    const qualifier = { database: '', table: `${HIDDEN}${i}`, name: name.toLowerCase() };
    return { ...qualifier, ...(columns[i] as PlannedColumn), type: plan.types[i] as SqlType };
  });
  const items = scope.map((column) => itemNode(referenceTo(column)));
  const resolver = new PlanResolver(env, { scope, plan });
  const orderBy = orderKeys(query, items, scope);
  return { plan: sortAndLimit({ orderBy, limit: query.limit }, resolver), names, columns };
}

interface Sides {
  readonly left: PlannedQuery;
  readonly right: PlannedQuery;
  readonly env: PlanEnvironment;
}

/** The types and EXPLAIN names of the columns that an operand must return. */
interface TargetColumns {
  readonly types: readonly SqlType[];
  readonly labels: readonly string[];
}

function union(query: SetOperation, { left, right, env }: Sides) {
  const types = left.plan.types.map((type, i) => {
    const both = [type, right.plan.types[i] as SqlType];
    return unitedType(commonType(both), both, env.session);
  });
  const members = membersOf(query, left.plan, types);
  const labels = left.columns.map(({ label }) => (members === undefined ? newLabel(env) : label));
  const fitted = (part: PlannedQuery): Plan => side(part, { types, labels }, env);
  const plan = new UnionAll([...(members ?? [fitted(left)]), fitted(right)], types);
  if (query.all) return { plan, labels };
  const keys = types.map((type, i) => columnAt(i, type));
  const firsts = labels.map((label) => `funcs:firstrow(${label})->${label}`);
  const info = [`group by:${labels.join(', ')}`, ...firsts].join(', ');
  return { plan: new HashAgg(plan, keys, [], info), labels };
}

/** The inputs of a UNION on the left, if it can be flattened into this one. */
function membersOf(
  { left, all }: SetOperation,
  plan: Plan,
  types: readonly SqlType[],
): readonly Plan[] | undefined {
  if (left.kind !== 'set-operation' || left.orderBy.length > 0 || left.limit !== undefined) {
    return undefined;
  }
  const united = plan instanceof HashAgg && !all ? plan.inputs[0] : plan;
  return united instanceof UnionAll && needsNoCast(united.types, types) ? united.inputs : undefined;
}

function difference(operator: 'EXCEPT' | 'INTERSECT', { left, right, env }: Sides) {
  const types = left.plan.types.map((type, i) => comparedAs(type, right.plan.types[i] as SqlType));
  const named = ({ columns }: PlannedQuery): string[] => columns.map(({ label }) => label);
  const labels = named(left);
  const pairs = labels.map((label, i) => `nulleq(${label}, ${named(right)[i]})`);
  const sides = {
    left: needsNoCast(left.plan.types, types)
      ? side(left, { types, labels }, env)
      : withKeys(left.plan, types).described(sideText(left, { types, labels }, env)),
    right: side(right, { types, labels: named(right) }, env),
  };
  const info = `equal:[${pairs.join(' ')}]`;
  return { plan: new SetDifference({ operator, ...sides, types, info }), labels };
}

/** The type in which two columns are compared for equality. */
function comparedAs(a: SqlType, b: SqlType): SqlType {
  const mixed = (a.kind === 'string') !== (b.kind === 'string');
  if (mixed) return comparisonType(a, b);
  const type = commonType([a, b]);
  if (type.kind !== 'string') return type;
  const collation = comparisonCollation([a, b], '<=>');
  return withDerivation(type, { collation, coercibility: Coercibility.implicit });
}

/** Appends a copy of a plan's columns, cast to other types. */
function withKeys(plan: Plan, types: readonly SqlType[]): Projection {
  const own = plan.types.map((type, i) => columnAt(i, type));
  return new Projection(plan, [...own, ...castColumns(plan, types)], 'cast');
}

/** An operand of a set operation, projected to the result's columns. */
function side(query: PlannedQuery, wanted: TargetColumns, env: PlanEnvironment): Plan {
  const casts = cast(query.plan, wanted.types);
  return casts instanceof Projection ? casts.described(sideText(query, wanted, env)) : casts;
}

/** The columns of a side, as EXPLAIN shows them. */
function sideText(
  query: PlannedQuery,
  { types, labels }: TargetColumns,
  env: PlanEnvironment,
): string {
  const { plan, columns } = query;
  const alike = needsNoCast(plan.types, types);
  const shown = columns.map(({ label, text = label }, i) => {
    const given = text === label && !env.profile.planner.showsRenaming ? label : labels[i];
    if (alike) return text === given ? text : `${text}->${given}`;
    const type = types[i] as SqlType;
    const own = plan.types[i] as SqlType;
    return `${own.kind === type.kind ? label : castText(label, type)}->${labels[i]}`;
  });
  return shown.join(', ');
}

/**
 * Casts an operand of a set operation to other types.
 *
 * @param truncates also truncate strings that are too long
 */
export function cast(plan: Plan, types: readonly SqlType[], truncates = false): Plan {
  if (needsNoCast(plan.types, types, truncates)) return plan;
  return new Projection(plan, castColumns(plan, types), 'cast');
}

function castColumns(plan: Plan, types: readonly SqlType[]): Compiled[] {
  return types.map((type, i) => castTo(columnAt(i, plan.types[i] as SqlType), type));
}

function needsNoCast(
  given: readonly SqlType[],
  types: readonly SqlType[],
  truncates = false,
): boolean {
  return types.every((type, i) => {
    const own = given[i] as SqlType;
    const wide = type.kind !== 'decimal' || own.length === type.length;
    const kept = storageKind(own) === storageKind(type) && own.scale === type.scale && wide;
    if (truncates && type.kind === 'string' && own.length > type.length) return false;
    if (own.json !== type.json) return false;
    return kept && own.kind === type.kind && own.unsigned === type.unsigned;
  });
}
