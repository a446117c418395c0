import type { JSX } from 'preact';
import type { SituationRow } from '../../model/situation-row.ts';
import { HELD } from '../../summary/situations.ts';
import { asSentence, signed } from '../../wording/wording.ts';
import { Card } from './card.tsx';
import { type Columns, Table } from './table.tsx';

const COLUMNS: Columns<SituationRow> = [
  [
    'what',
    'what',
    ({ what, name }) => [asSentence(what), ' ', <code class="soft flag">{name}</code>],
  ],
  ['how often', 'tight', ({ howOften }) => howOften],
  [
    'result',
    'tight',
    ({ verdict }) => verdict && <span class={verdict}>{signed(verdict, HELD[verdict])}</span>,
  ],
  ['remark', 'wide soft', ({ remark }) => withWholeFlags(remark)],
];

/** What happened in a run or a soak, and how to provoke what did not. */
export function Situations({ rows }: { rows: readonly SituationRow[] }): JSX.Element | null {
  if (rows.length === 0) return null;
  return (
    <Card
      id="situations"
      title="What was tested"
      hint="A valid result says nothing about what never happened."
    >
      <Table class="stack" columns={COLUMNS} rows={rows} />
    </Card>
  );
}

/** A browser would break a flag after its hyphens. */
function withWholeFlags(text: string): (string | JSX.Element)[] {
  return text
    .split(/(--\S+)/)
    .map((part, at) => (at % 2 ? <code class="flag">{part}</code> : part));
}
