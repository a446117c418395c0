import { toInt } from '../../shared/datum.ts';
import type { Value } from '../executor/expression/value.ts';
import type { DeclaredScope } from '../settings/catalog.ts';
import { defined, type SchemaTable } from './definition.ts';

const SCOPES: Readonly<Record<DeclaredScope, string>> = {
  none: 'NONE',
  global: 'GLOBAL',
  session: 'SESSION',
  both: 'SESSION,GLOBAL',
  instance: 'INSTANCE',
  process: 'SESSION',
};

/** These are no-ops in v6.5, and take effect only in later versions. */
const NOOP_IN_V6_5: ReadonlySet<string> = new Set([
  'default_password_lifetime',
  'div_precision_increment',
]);

/** DEFAULT_VALUE of variables that the server's configuration overrides at startup. */
const BUILT_IN_DEFAULTS: Readonly<Record<string, string>> = {
  last_sql_use_alloc: 'OFF',
  tidb_stmt_summary_enable_persistent: '',
  tidb_stmt_summary_file_max_backups: '',
  tidb_stmt_summary_file_max_days: '',
  tidb_stmt_summary_file_max_size: '',
  tidb_stmt_summary_filename: '',
};

/** v6.5 also shows the compiled-in default of variables that bootstrapping overrides. */
const BUILT_IN_DEFAULTS_V6_5: Readonly<Record<string, string>> = {
  ...BUILT_IN_DEFAULTS,
  tidb_enable_mutation_checker: 'OFF',
  tidb_row_format_version: '1',
  tidb_txn_assertion_level: 'OFF',
  tidb_txn_mode: '',
};

/** The system variables, with their allowed values. */
export const VARIABLES_INFO: SchemaTable = {
  name: 'VARIABLES_INFO',
  isIn: ({ shown }) => shown.allSystemTables,
  columns: defined(`
    VARIABLE_NAME varchar(64) not null, VARIABLE_SCOPE varchar(64) not null,
    DEFAULT_VALUE varchar(64) not null, CURRENT_VALUE varchar(64) not null,
    MIN_VALUE bigint(64), MAX_VALUE bigint(64) unsigned, POSSIBLE_VALUES varchar(256),
    IS_NOOP varchar(64) not null
  `),
  rows: ({ parts }) => {
    const { globals } = parts.shared;
    const older = !parts.profile.shown.newColumns;
    const first = older ? BUILT_IN_DEFAULTS_V6_5 : BUILT_IN_DEFAULTS;
    return [...globals.variables.values()].map(({ name, scope, value, domain, effect }) => {
      const [low, high] = domain.bounds ?? [];
      const members = name === 'tx_isolation_one_shot' ? undefined : domain.members;
      const idle = effect === 'ignored' || name === 'lower_case_table_names';
      const noop = idle || (older && NOOP_IN_V6_5.has(name));
      return [
        name,
        SCOPES[scope],
        first[name] ?? value,
        globals.get(name),
        bound(low),
        bound(high),
        members?.join().replace(/[[\]]/g, '') ?? null,
        noop ? 'YES' : 'NO',
      ];
    });
  },
};

function bound(text: string | undefined): Value {
  return text === undefined ? null : toInt(BigInt(text));
}
