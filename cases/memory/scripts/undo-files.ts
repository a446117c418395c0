/** Tells the files that undo a migration from those that only have such a name. */
import { kindOf } from '../../../base/sql-text/kind.ts';
import { type SplitFile, withoutGzip } from './source-file.ts';

/** `1_users.down.sql`, `1_users/down.sql`, and Flyway's `U1__users.sql`. */
const UNDO = /(?:^|[/.])(?:down|rollback)\.sql$|(?:^|\/)U\d[\d._]*__[^/]*$/i;

/** `1_users_down.sql` is one too, but `sales-drill-down.sql` is not. */
const PERHAPS_UNDO = /^(.*)([_-])(?:down|rollback)\.sql$/;

/** @param names those of all files, in lower case and without `.gz` */
export function undoesMigration({ name, pieces }: SplitFile, names: ReadonlySet<string>): boolean {
  const plain = withoutGzip(name).toLowerCase();
  const isQuery = ({ sql }: SplitFile['pieces'][number]): boolean => kindOf(sql) === 'read';
  if (UNDO.test(plain)) return !pieces.every(isQuery);
  const [, stem, separator] = PERHAPS_UNDO.exec(plain) ?? [];
  const hasForward = names.has(`${stem}.sql`) || names.has(`${stem}${separator}up.sql`);
  return stem !== undefined && hasForward && !pieces.some(isQuery);
}
