import { ADDED_PREFIX } from '../../../cases/shared/schema-changes/changes.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { PROBE_TABLE } from '../../../runner/phases/progress-probe.ts';
import type { HexRange } from './pd-api.ts';
import { rowsOrNone } from './server-queries.ts';
import { OWNER_TABLE } from './test-database.ts';

export interface CaseTable {
  readonly name: string;
  readonly range: HexRange;
}

export async function tablesOfCase(session: Session): Promise<CaseTable[]> {
  const { rows } = await session.execute(
    'SELECT table_name, tidb_table_id FROM information_schema.tables ' +
      `WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE' AND table_name NOT IN ('${OWNER_TABLE}', '${PROBE_TABLE}')`,
  );
  return rows.map(([name, id]) => ({
    name: String(name),
    range: rangeOfTable(BigInt(String(id))),
  }));
}

/** Each partition has an id and a range of its own. */
export async function partitionRanges(session: Session): Promise<HexRange[]> {
  const rows = await rowsOrNone(
    session,
    'SELECT tidb_partition_id FROM information_schema.partitions ' +
      `WHERE table_schema = DATABASE() AND table_name NOT LIKE '${ADDED_PREFIX}%'`,
  );
  return rows.flatMap(([id]) => (id ? [rangeOfTable(BigInt(String(id)))] : []));
}

/** The keys of a table and its indexes, as PD has them. */
export function rangeOfTable(id: bigint): HexRange {
  return [tablePrefix(id), tablePrefix(id + 1n)];
}

/** `t` and the id with its sign bit flipped, in groups of eight bytes with a marker after each. */
function tablePrefix(id: bigint): string {
  const key = `74${(id + 2n ** 63n).toString(16).toUpperCase()}`;
  return `${key.slice(0, 16)}FF${key.slice(16).padEnd(16, '0')}F8`;
}

export function quoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}
