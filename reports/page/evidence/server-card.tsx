import type { JSX } from 'preact';
import { hasTimestampLine } from '../../drawing/timestamp-line.ts';
import { type EvidenceTable, evidenceTables } from '../../wording/server-evidence.ts';
import { Card } from '../parts/card.tsx';
import { FileLink } from '../parts/file-link.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { ShortText } from '../parts/short-text.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { type ServerEvidenceProps, TimestampDrawing } from './timestamp-drawing.tsx';

/** A violation on real servers: its drawing, and folded below it, what the servers hold. */
export function ServerCard(evidence: ServerEvidenceProps): JSX.Element {
  const isDrawn = hasTimestampLine(evidence);
  const tables = evidenceTables(evidence.servers);
  return (
    <Card
      id="server-evidence"
      title={isDrawn ? 'Transactions by timestamp' : 'Evidence from the servers'}
      tools={<FileLink path="issue.md" />}
    >
      {isDrawn && <TimestampDrawing {...evidence} />}
      {tables
        .filter(({ isConclusion }) => isConclusion)
        .map(({ title }) => (
          <p>
            <ShortText text={title} />.
          </p>
        ))}
      <details>
        <summary>Tables: transactions, stored versions, regions and log lines</summary>
        {tables.map(tableOf)}
      </details>
    </Card>
  );
}

function tableOf({ title, columns, rows }: EvidenceTable): JSX.Element {
  const isTimestamp = (at: number): boolean => columns[at]?.endsWith('_ts') === true;
  const context = rows.flatMap((row) => row.filter((_, at) => isTimestamp(at))).join();
  const shown: Columns<readonly string[]> = columns.map((name, at) =>
    isTimestamp(at)
      ? [name, 'tight', (row) => <ShortText text={row[at] ?? ''} context={context} />]
      : [name, '', (row) => row[at]],
  );
  return (
    <>
      <h3>
        <ShortText text={title} />
      </h3>
      {rows.length > 0 && (
        <ScrollBox label={title}>
          <Table columns={shown} rows={rows} />
        </ScrollBox>
      )}
    </>
  );
}
