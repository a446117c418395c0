import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { ShrunkRun } from '../../drawing/page-data.ts';
import { shrunkLanes, shrunkTimelineEndUs } from '../../drawing/timeline-lanes.ts';
import { explainShrunk, formatRunSize, formatShrunkSize } from '../../text/shrink-text.ts';
import { Timeline } from '../charts/timeline.tsx';
import { Card } from '../parts/card.tsx';
import { CopyableCommand } from '../parts/copyable-command.tsx';
import { FileLink } from '../parts/file-link.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { View } from '../time/view.ts';

/** The smallest run with the same failure: its faults, and when the failure became inevitable. */
export function Smallest(shrunk: ShrunkRun): JSX.Element {
  // The shrunk run has its own time axis.
  const view = useMemo(() => new View({ fromUs: 0, toUs: shrunkTimelineEndUs(shrunk) }), []);
  const { before, failure, command, words } = shrunk;
  const columns: Columns<(typeof words)[number]> = [
    ['remaining', '', ({ part }) => part],
    ['without it', '', ({ without }) => without],
    ['threshold', 'wide', ({ breaksAt }) => breaksAt.join('; ')],
  ];
  return (
    <Card id="smallest" title="Smallest failure" hint={`of ${formatRunSize(before)}`}>
      <p>
        {failure === undefined ? 'It still fails' : `Failure ${failure} still occurs`} with{' '}
        {formatShrunkSize(shrunk)}.{explainShrunk(shrunk).map((words) => ` ${words}`)}{' '}
        <ShrunkLink {...shrunk} />
      </p>
      <Timeline view={view} lanes={shrunkLanes(shrunk)} label="timeline of the smallest failure" />
      {words.length > 0 && <Table class="stack" columns={columns} rows={words} />}
      <CopyableCommand command={command} purpose="Run the smallest failure" />
    </Card>
  );
}

/** A link to the report of the shrunk run, if it has one. */
export function ShrunkLink({ report }: ShrunkRun): JSX.Element | null {
  if (report === undefined) return null;
  return <FileLink path={report}>Open the report of the shrunk run</FileLink>;
}
