import type { JSX } from 'preact';
import type { Reproduction } from '../../model/reproduction.ts';
import { formatLineRun, logNotes, logTable } from '../../wording/reproduction-outcome.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { Table, textColumns } from '../parts/table.tsx';

/** The log of each run's worst statement next to the log in the issue, one message per row. */
export function LogComparison(report: Reproduction): JSX.Element {
  const { head, rows } = logTable(
    report,
    (line) => `${line.found ? '✓' : '✗'} ${formatLineRun(line)}`,
  );
  const hint = 'One message per row. ✓: the affected version logged it too, in the same order.';
  return (
    <Card id="log" title="The log of the worst statement" hint={hint}>
      <ScrollBox label="Logs side by side">
        <Table id="logs" columns={textColumns(head)} rows={rows} />
      </ScrollBox>
      {logNotes(report).map((note) => (
        <p key={note} class="quote">
          {note}
        </p>
      ))}
    </Card>
  );
}
