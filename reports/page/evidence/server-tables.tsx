import type { JSX } from 'preact';
import type { ServerEvidence } from '../../../rules/server-evidence.ts';
import { evidenceTables } from '../../server-evidence.ts';
import { Card } from '../parts/card.tsx';
import { FileLink } from '../parts/file-link.tsx';
import { Table, textColumns } from '../parts/table.tsx';

/** The timestamps, versions, regions and log lines of a violation on real servers. */
export function ServerTables(evidence: ServerEvidence): JSX.Element {
  const tables = evidenceTables(evidence).map(({ title, columns, rows }) =>
    rows.length === 0 ? (
      <p>{title}</p>
    ) : (
      <Table caption={title} columns={textColumns(columns)} rows={rows} />
    ),
  );
  return (
    <Card id="server-evidence" title="What the servers hold" tools={<FileLink path="issue.md" />}>
      {tables}
    </Card>
  );
}
