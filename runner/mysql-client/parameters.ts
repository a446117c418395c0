import mysql from 'mysql2';
import type { Parameter } from '../../cluster/shared/datum.ts';
import { formatDecimal } from '../../cluster/tidb/language.ts';

/** mysql2 would send a number as a DOUBLE, for which TiDB plans no point get. */
export function bound(value: Parameter): mysql.TypedParameterValue | ReturnType<typeof plain> {
  if (typeof value === 'bigint' || (typeof value === 'number' && Number.isSafeInteger(value)))
    return mysql.TypedParameter.BIGINT(value);
  return plain(value);
}

/** A prepared statement as a text that a script or a page can show. */
export function withValues(sql: string, params: readonly Parameter[] | undefined): string {
  return params === undefined ? sql : mysql.format(sql, params.map(plain));
}

function plain(value: Parameter): string | number | bigint | Buffer | null {
  if (typeof value !== 'object' || value === null) return value;
  if ('hex' in value) return Buffer.from(value.hex, 'hex');
  return value.kind === 'real' ? value.value : formatDecimal(value);
}
