import { ER } from '../../../base/error-codes.ts';
import { defaultCollation } from '../../shared/charsets.ts';
import type { Costs } from '../../shared/costs.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import {
  type Database,
  PROFILES,
  type Profile,
  type ProfileName,
  serverVersion,
} from '../../shared/profiles.ts';
import type { Warning } from '../../shared/session.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import { catalogOf, type Variable } from './catalog.ts';
import type { SetContext, ValidatedValue } from './checks.ts';
import { formatDuration } from './go-duration.ts';
import { memoryVariables } from './memory-variables.ts';
import type { StatementSettings } from './statement-settings.ts';

/** Variables that exist in v5.5 but are hidden from SHOW VARIABLES. */
const HIDDEN: ReadonlySet<string> = new Set([
  'tidb_enable_change_multi_schema',
  'tidb_enable_extended_stats',
  'tidb_enable_paging',
  'tidb_enable_index_merge_join',
  'tidb_enable_local_txn',
  'tidb_enable_mutation_checker',
  'tidb_enable_point_get_cache',
  'tidb_enable_streaming',
  'tidb_partition_prune_mode',
  'tidb_read_consistency',
  'tidb_txn_assertion_level',
  'tx_read_ts',
  'txn_scope',
]);

/** A cluster's variables and their global values, which each new session copies. */
export class GlobalVariables implements SetContext {
  readonly global = true;
  readonly variables: ReadonlyMap<string, Variable>;
  /** Incremented on every change. */
  version = 0;
  private readonly values = new Map<string, string>();
  /** Cached initial values for new sessions; a change resets it to undefined. */
  private fresh: SessionValues | undefined = undefined;

  readonly tidbVersion: ProfileName;
  readonly database: Database;

  constructor(profile: Profile, costs: Costs) {
    this.tidbVersion = profile.name;
    this.database = profile.database;
    const variables = new Map(catalogOf(profile.name));
    for (const [name, own] of [...memoryVariables(profile, costs), ...serverVariables(profile)]) {
      const variable = variables.get(name);
      if (variable !== undefined) variables.set(name, { ...variable, ...own });
    }
    this.variables = variables;
    for (const [name, { value }] of variables) this.values.set(name, value);
  }

  /** Whether a variable is hidden from SHOW VARIABLES. */
  hides(name: string): boolean {
    return PROFILES[this.tidbVersion].shown.hidesVariables && HIDDEN.has(name);
  }

  forSession(): SessionValues {
    if (this.fresh === undefined) {
      const texts = new Map<string, string>();
      for (const [name, { scope }] of this.variables) {
        if (scope === 'both' || scope === 'session') texts.set(name, this.get(name));
      }
      this.fresh = sessionValues(texts);
    }
    return this.fresh;
  }

  /** Looks up a variable. Throws 1193 if it is unknown, or 8136 if it has been removed. */
  find(name: string): Variable {
    const found = this.variables.get(name);
    if (found !== undefined) return found;
    const reason = whyRemoved(name, this.tidbVersion);
    if (reason === undefined)
      throw new SqlError(ER.UNKNOWN_SYSTEM_VARIABLE, `Unknown system variable '${name}'`);
    throw new SqlError(
      ER.VARIABLE_NO_LONGER_SUPPORTED,
      `option '${name}' is no longer supported. Reason: ${reason}`,
    );
  }

  get(name: string): string {
    return this.values.get(name) ?? '';
  }

  /** Sets a global and returns the warning, if any. Throws if the value is invalid. */
  set(name: string, value: string): Warning | undefined {
    const { scope } = writable(this.find(name));
    if (scope === 'session' || scope === 'process') {
      throw new SqlError(
        ER.LOCAL_VARIABLE,
        `Variable '${name}' is a SESSION variable and can't be used with SET GLOBAL`,
      );
    }
    return this.put(name, value);
  }

  /** Sets a variable regardless of its scope. */
  put(name: string, value: string): Warning | undefined {
    const { text, warning } = validate(this.find(name), value, this);
    for (const each of namesOf(name)) this.values.set(each, text);
    this.version++;
    this.fresh = undefined;
    return warning;
  }

  /** Sets the lifetime and the interval of GC, without the minimum that SET GLOBAL enforces. */
  setGcLifeTime(us: number): void {
    const ms = Math.ceil(us / 1000);
    const text = ms % 1000 === 0 ? formatDuration(ms) : `${ms}ms`;
    for (const name of ['tidb_gc_life_time', 'tidb_gc_run_interval']) this.values.set(name, text);
    this.version++;
  }
}

/** Throws 1238 for a variable that is read-only. */
export function writable(variable: Variable): Variable {
  if (!variable.readOnly) return variable;
  throw new SqlError(
    ER.INCORRECT_GLOBAL_LOCAL_VAR,
    `Variable '${variable.name}' is a read only variable`,
  );
}

/** Validates a new value. Throws where TiDB does, and if its effect is not simulated. */
export function validate(variable: Variable, value: string, context: SetContext): ValidatedValue {
  const { name, domain, effect } = variable;
  const checked = domain.check(name, value, context);
  if (effect === 'constant' && checked.text.toLowerCase() !== context.get(name).toLowerCase()) {
    throw notSimulated(`${name} = ${checked.text === '' ? "''" : checked.text}`);
  }
  return checked;
}

/** The variables in which TiDB and MySQL differ. */
function serverVariables({ name, mysqlVersion, database }: Profile) {
  const compatible = mysqlVersion.slice(0, 3);
  const comment =
    database === 'mysql'
      ? 'MySQL, simulated by Wavetank'
      : `TiDB Server ${name}, simulated by Wavetank, MySQL ${compatible} compatible`;
  const collation = { value: defaultCollation(database) };
  return new Map([
    ['collation_server', collation],
    ['collation_database', collation],
    ['collation_connection', collation],
    ['default_collation_for_utf8mb4', collation],
    ['version', { value: serverVersion(name, database) }],
    ['version_comment', { value: comment }],
  ]);
}

/** A variable's value as expressions see it. */
export interface VariableValue {
  readonly value: string | number | bigint;
  readonly type: SqlType;
}

/** A session's variable values. Shared copy-on-write, since most sessions never set any. */
export interface SessionValues {
  readonly texts: ReadonlyMap<string, string>;
  /** Cache of typed values, valid for version `cacheVersion` of the globals. */
  readonly cache: Map<string, VariableValue>;
  cacheVersion: number;
  /** Computed lazily, for the first statement. */
  settings: StatementSettings | undefined;
}

/** Session values with empty caches. */
export function sessionValues(texts: ReadonlyMap<string, string>): SessionValues {
  return { texts, cache: new Map(), cacheVersion: 0, settings: undefined };
}

/** Aliases: the two names share one value. */
const ALIASES: readonly (readonly [string, string])[] = [
  ['transaction_isolation', 'tx_isolation'],
  ['transaction_read_only', 'tx_read_only'],
  ['tidb_prepared_plan_cache_size', 'tidb_session_plan_cache_size'],
];

/** A variable's name and its alias, if any. */
export function namesOf(name: string): readonly string[] {
  return ALIASES.find((pair) => pair.includes(name)) ?? [name];
}

const REMOVED_BEFORE_V5_5: ReadonlyMap<string, string> = new Map([
  ['placement_checks', 'placement_checks is removed and use tidb_placement_mode instead'],
  ['tidb_enable_alter_placement', 'alter placement is now always enabled'],
  ['tidb_enable_global_temporary_table', 'temporary table support is now always enabled'],
  ['tidb_slow_log_masking', 'use tidb_redact_log instead'],
]);

const QUOTAS = ['hashjoin', 'mergejoin', 'sort', 'topn', 'indexlookupreader', 'indexlookupjoin'];

const REMOVED_IN_V6: ReadonlyMap<string, string> = new Map([
  ...QUOTAS.map((of) => [`tidb_mem_quota_${of}`, 'use tidb_mem_quota_query instead'] as const),
  [
    'tidb_enable_change_multi_schema',
    'alter multiple schema objects in a table is now always enabled',
  ],
  ['tidb_enable_streaming', 'streaming is no longer supported'],
  ['tidb_opt_broadcast_join', 'tidb_opt_broadcast_join is removed and use tidb_allow_mpp instead'],
]);

/**
 * The reason a variable was removed, or undefined. SET silently ignores a removed variable, and
 * reading it is error 8136. Source: TiDB `sessionctx/variable/removed.go`.
 */
export function whyRemoved(name: string, version: ProfileName): string | undefined {
  return (
    REMOVED_BEFORE_V5_5.get(name) ??
    (PROFILES[version].sql.removedInV6 ? REMOVED_IN_V6.get(name) : undefined)
  );
}
