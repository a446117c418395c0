import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import { formatDatetime } from '../executor/expression/dates/temporal.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { Listing } from './listing.ts';
import { listing } from './listing.ts';

export function statsMeta({ node }: StatementSession): Listing {
  const { schema, statistics } = node.parts.shared;
  const rows = schema.allTables().flatMap(({ id, database, name }) => {
    const found = statistics.get(id);
    if (found === undefined) return [];
    const time = formatDatetime(VIRTUAL_EPOCH_US + found.atUs, 0);
    return [[database, name, '', time, 0, found.rows, time]];
  });
  const analyzed = node.parts.profile.shown.newColumns ? ['Last_analyze_time'] : [];
  const nameColumns = ['Db_name', 'Table_name', 'Partition_name'];
  return listing([...nameColumns, 'Update_time', '#Modify_count', '#Row_count', ...analyzed], rows);
}
