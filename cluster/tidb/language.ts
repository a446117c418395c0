/**
 * How TiDB parses and formats values, sizes, statements and settings, for code that needs no node.
 * Importing this file loads neither the planner nor any operator.
 */
export { formatDecimal, parseDecimal } from './decimal.ts';
export { textOf } from './executor/expression/stored-datum.ts';
export { formatReal, fromStored, valueText } from './executor/expression/value.ts';
export { formatBytes } from './memory/format-bytes.ts';
export { TRACKER_NAMES } from './memory/labels.ts';
export { LEVEL_US, snapshotOf } from './memory/observer.ts';
export { GlobalVariables } from './settings/global-variables.ts';
export { unsupportedMysqlSyntax } from './sql/not-simulated-mysql.ts';
export { keyword, symbol } from './sql/parser/keywords.ts';
export { type SqlToken, tokenize } from './sql/parser/tokenizer.ts';
export { sqlDigest } from './sql/sql-digest.ts';
