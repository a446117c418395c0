import type { Profile } from '../../shared/profiles.ts';
import type { Warning } from '../../shared/session.ts';
import type { Compiled, SessionView } from '../executor/context.ts';
import type { SharedCte } from '../executor/cte/cte.ts';
import { columnInSessionZone } from '../executor/expression/dates/zoned.ts';
import { compile, type Resolver } from '../executor/expression/expression.ts';
import { columnAt, constant } from '../executor/expression/expression-constant.ts';
import type { Subquery } from '../executor/expression/subquery.ts';
import type { Value } from '../executor/expression/value.ts';
import type { AppliedSubquery, CorrelatedColumn } from '../executor/join/apply.ts';
import type { Plan } from '../executor/plan.ts';
import { defaultOf } from '../executor/write/assign.ts';
import type { SystemTable } from '../information-schema/described-table.ts';
import type { ColumnInfo, SchemaStore } from '../schema/catalog.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import { checkNoopFeature } from '../settings/checks.ts';
import type {
  ColumnReference,
  CommonTableExpression,
  Expression,
  QueryExpression,
  Select,
} from '../sql/ast/ast.ts';
import type { CostSettings } from './aggregation/aggregation-cost.ts';
import { ambiguousColumn, subqueryInOn, unknownColumn } from './clause.ts';
import type { ExplainTexts } from './explain-text.ts';
import type { Hints } from './hints.ts';
import type { TableStatistics } from './reading/estimate.ts';

/** A column that names can resolve to. Its index in the scope is its position in the row. */
export interface ScopeColumn {
  readonly database: string;
  /** Table or alias, lower case. */
  readonly table: string;
  readonly name: string;
  /** The name in its original case, if that is not lower case. */
  readonly shown?: string;
  readonly type: SqlType;
  /** Its definition, if it is a table column. */
  readonly info?: ColumnInfo;
  /** Its position in its table, if the plan has reordered the columns. */
  readonly written?: number;
  /**
   * The column names of each unique key of its table; undefined if TiDB knows no keys, as for a
   * CTE.
   */
  readonly keys?: readonly (readonly string[])[] | undefined;
  /** Not part of `*`. */
  readonly hidden?: boolean;
  /** Needs a table qualifier, because the other side of a USING has the unqualified name. */
  readonly shadowed?: boolean;
  /** Name in EXPLAIN: `test.t.a`, `Column#7`. */
  readonly label: string;
  /** Its estimated number of distinct values. */
  readonly distinct: number;
  /** It is never NULL. */
  readonly notNull?: boolean;
}

/** An operator's output columns, for name resolution. */
export type Scope = readonly ScopeColumn[];

export interface PlannedQuery {
  readonly plan: Plan;
  readonly names: readonly string[];
  /** Each column's EXPLAIN name and estimated distinct count. */
  readonly columns: readonly PlannedColumn[];
  /** The unique keys of its first table, which TiDB passes on to a derived table. */
  readonly keys?: ScopeColumn['keys'];
}

/** Known facts about a query's column. */
export interface PlannedColumn extends Pick<ScopeColumn, 'label' | 'distinct' | 'notNull'> {
  /** For EXPLAIN: the expression that a projection computes it from. */
  readonly text?: string;
}

/** An uncorrelated subquery, which runs once before the statement's body. */
interface EagerSubquery {
  /** Index of its result in `ctx.subqueries`. */
  readonly index: number;
  readonly plan: Plan;
}

/**
 * Memoizes facts found by planning a subquery alone, to avoid replanning it at every nesting level.
 */
class PlanMemo {
  /** The outer columns that each subquery references. */
  readonly outerColumns = new Map<QueryExpression, readonly ColumnReference[]>();
  /** The rewritten form of each query. */
  readonly rewritten = new Map<Select, Select>();
  /** The column types of each query; undefined if it is correlated. */
  readonly types = new Map<QueryExpression, readonly SqlType[] | undefined>();
}

/** Everything besides the plan that planning a statement, or a trial subquery, produces. */
export class PlanState {
  /** Subqueries to be run first, in this order. */
  readonly subqueries: EagerSubquery[] = [];
  /** Materialized CTEs, in order of their numbers. */
  readonly ctes: SharedCte[] = [];
  /** Number of subquery results allocated so far. */
  results = 0;
  /** Number of correlated column slots allocated so far. */
  slots = 0;
  /** The session variables that the plan depends on, with their values at planning time. */
  readonly settings = new Map<string, Value>();
  /** The plan depends on transient session state and must not be cached. */
  volatile = false;
  /** Some part of it reads at for_update_ts. */
  readsNewest = false;
  /** The earliest snapshot at which all its tables and indexes are fully populated. */
  filledTs = 0;
  /** Types of the user variables that the statement assigns. */
  readonly variableTypes = new Map<string, SqlType>();
  /** Statement-level hints: MEMORY_QUOTA in bytes, and MAX_EXECUTION_TIME. */
  readonly statementHints: { memoryQuota?: number; maxExecutionMs?: number } = {};
  /** Warnings that every execution of the plan reports. */
  readonly warnings: Warning[] = [];

  constructor(readonly memo = new PlanMemo()) {}

  warn(code: number, message: string): void {
    this.warnings.push({ level: 'Warning', code, message });
  }
}

/**
 * Plans a reference to a CTE, which EXPLAIN shows as `object`. `narrow` may push conditions into
 * its query.
 */
export type CtePlanner = (
  object: string,
  narrow: (definition: CommonTableExpression) => QueryExpression,
) => PlannedQuery;

/** Schema, session and settings that a statement is planned for. */
export interface PlannerRequest {
  readonly schema: SchemaStore;
  readonly statistics: TableStatistics;
  /** Looks up an INFORMATION_SCHEMA table. */
  systemTableOf(database: string, name: string): SystemTable | undefined;
  readonly database: string;
  readonly session: SessionView;
  /** The TiDB version whose planner is simulated. */
  readonly profile: Profile;
  readonly paramTypes: readonly SqlType[];
  /** Set only for EXPLAIN. */
  readonly texts?: ExplainTexts | undefined;
}

/** The request, and state for planning one query of the statement. */
export interface PlanEnvironment extends PlannerRequest {
  readonly state: PlanState;
  readonly hints: Hints;
  /** The CTEs in scope. */
  readonly tables: ReadonlyMap<string, CtePlanner>;
  /** Tables are read at for_update_ts instead of the snapshot, as for FOR UPDATE. */
  readonly readsNewest: boolean;
  /** The outer query, if this is a subquery in an expression. */
  readonly outer: OuterQuery | undefined;
  planQuery(query: QueryExpression, env: PlanEnvironment, wanted?: WantedColumns): PlannedQuery;
}

/** Whether the parent reads a query's column, given its name and position. */
export type WantedColumns = (name: string, position: number) => boolean;

/** Resolves a reference to a position in the scope; undefined if it is not there. Throws 1052. */
export function findColumn(
  scope: Scope,
  name: ColumnReference,
  clause?: string,
): number | undefined {
  const [at, another] = columnsNamed(scope, name);
  if (another !== undefined) throw ambiguousColumn(name.name, clause);
  return at;
}

/** Like `findColumn`, but undefined for an ambiguous name or any other expression. */
export function soleColumn(scope: Scope, expression: Expression): number | undefined {
  const found = expression.kind === 'column' ? columnsNamed(scope, expression) : [];
  return found.length === 1 ? found[0] : undefined;
}

/** The scope column that an expression references, if it is such a reference. Throws 1052. */
export function columnOf(scope: Scope, expression: Expression): ScopeColumn | undefined {
  return expression.kind === 'column' ? scope[findColumn(scope, expression) ?? -1] : undefined;
}

function columnsNamed(scope: Scope, reference: ColumnReference): number[] {
  const name = reference.name.toLowerCase();
  const table = reference.table?.toLowerCase();
  const database = reference.schema?.toLowerCase();
  return [...scope.keys()].filter((at) => {
    const column = scope[at] as ScopeColumn;
    const isSeen = table === undefined ? !column.shadowed : column.table === table;
    return column.name === name && isSeen && column.database === (database ?? column.database);
  });
}

/** Resolves a subquery's references to its outer queries. */
export class OuterQuery {
  /** The columns of the immediate outer query that the subquery references. */
  readonly columns: CorrelatedColumn[] = [];
  /** The subquery depends on a row of some outer query. */
  correlated = false;

  constructor(private readonly resolver: ScopeResolver) {}

  /** Resolves a correlated column; undefined if no outer query has it. */
  find(reference: ColumnReference): Compiled | undefined {
    const source = this.resolver.resolveForSubquery(reference);
    const found =
      source === undefined ? this.resolver.env.outer?.find(reference) : this.slotFor(source);
    this.correlated ||= found !== undefined;
    return found;
  }

  /** Name of one of its columns in EXPLAIN. */
  label(reference: ColumnReference): string | undefined {
    return this.resolver.label(reference) ?? this.resolver.env.outer?.label(reference);
  }

  private slotFor(source: Compiled): Compiled {
    const { column } = source;
    const known = this.columns.find(
      (each) => column !== undefined && each.source.column === column,
    );
    const slot = known?.slot ?? this.resolver.env.state.slots++;
    if (known === undefined) this.columns.push({ slot, source });
    return constant(source.type, (ctx) => ctx.correlated[slot] ?? null);
  }
}

/** Resolves names in a scope. Throws 1054. */
export class ScopeResolver implements Resolver {
  readonly session: SessionView;
  readonly paramTypes: readonly SqlType[];

  constructor(
    readonly env: PlanEnvironment,
    readonly scope: Scope,
  ) {
    this.session = env.session;
    this.paramTypes = env.paramTypes;
  }

  column(reference: ColumnReference): Compiled {
    const found = this.ownColumn(reference) ?? this.env.outer?.find(reference);
    if (found === undefined) throw unknownColumn(reference);
    return found;
  }

  /** The column if this query has it. */
  ownColumn(reference: ColumnReference): Compiled | undefined {
    const at = findColumn(this.scope, reference);
    if (at === undefined) return undefined;
    const { type, label } = this.scope[at] as ScopeColumn;
    return { ...columnInSessionZone(columnAt(at, type), this.session.settings.zone), name: label };
  }

  /** Resolves a name on behalf of a subquery. */
  resolveForSubquery(reference: ColumnReference): Compiled | undefined {
    return this.ownColumn(reference);
  }

  replaced(_expression: Expression): Compiled | undefined {
    return undefined;
  }

  /** Name in EXPLAIN of an expression that is a column here. */
  label(expression: Expression): string | undefined {
    if (expression.kind !== 'column') return undefined;
    return columnOf(this.scope, expression)?.label ?? this.env.outer?.label(expression);
  }

  /** An expression's EXPLAIN text; empty unless planning for EXPLAIN. */
  text(expression: Expression): string {
    return this.env.texts?.expression(expression, (each) => this.label(each)) ?? '';
  }

  /** Compiles an expression and attaches its EXPLAIN text. */
  bind(expression: Expression): Compiled {
    const compiled = compile(expression, this);
    return this.env.texts === undefined ? compiled : { ...compiled, text: this.text(expression) };
  }

  /** The EXPLAIN text of a list of conditions. */
  describe(conditions: readonly Expression[]): string {
    return this.env.texts?.list(conditions, (each) => this.label(each)) ?? '';
  }

  subquery(query: QueryExpression, make: (subquery: Subquery) => Compiled): Compiled {
    const outer = new OuterQuery(this);
    const { plan } = this.env.planQuery(query, { ...this.env, outer });
    const { state } = this.env;
    const index = state.results++;
    const value = make({ index, types: plan.types });
    if (outer.correlated) return this.applied({ index, plan, columns: outer.columns, value });
    state.subqueries.push({ index, plan });
    return value;
  }

  insertedValue(reference: ColumnReference): Compiled {
    throw unknownColumn(reference);
  }

  defaultValue(reference: ColumnReference): Compiled {
    const info = columnOf(this.scope, reference)?.info;
    if (info === undefined) throw unknownColumn(reference);
    return defaultOf(info, this.session.settings.zone);
  }

  get variableTypes(): Map<string, SqlType> {
    return this.env.state.variableTypes;
  }

  volatile(): void {
    this.env.state.volatile = true;
  }

  /** Plans a correlated subquery. The base class has no plan to put an Apply on. */
  protected applied(_subquery: AppliedSubquery): Compiled {
    throw subqueryInOn();
  }
}

/** Reads a session variable and records that the plan depends on its value. */
export function settingOf(name: string, { session, state }: PlanEnvironment): Value {
  const { value } = session.systemVariable(name);
  state.settings.set(name, value);
  return value;
}

/**
 * Handles a feature that is a no-op in TiDB. Throws 1235 unless `tidb_enable_noop_functions` is
 * set.
 */
export function warnOfNoop(feature: string, env: PlanEnvironment): void {
  const allowed = settingOf('tidb_enable_noop_functions', env);
  const warning = checkNoopFeature(feature, String(allowed));
  if (warning !== undefined) env.state.warnings.push(warning);
}

/** `settingOf` for a numeric variable. */
export function numericSetting(name: string, env: PlanEnvironment): number {
  return Number(settingOf(name, env));
}

export function costSettings(env: PlanEnvironment): CostSettings {
  const model =
    env.profile.planner.costModel === 2 ? numericSetting('tidb_cost_model_version', env) : 1;
  return {
    model: model === 2 ? 2 : 1,
    concurrency: numericSetting('tidb_executor_concurrency', env),
  };
}

/** Allocates an EXPLAIN name for an unnamed column. */
export function newLabel({ texts }: PlanEnvironment): string {
  return texts?.newColumn() ?? '';
}
