import type { JSX } from 'preact';
import type { ResultRow } from '../../../checker/rows/run-check.ts';
import { IN_THE_REPORT } from '../../summary/situations.ts';
import { signed } from '../../wording/wording.ts';
import { Card } from './card.tsx';
import { type Term, Terms } from './terms.tsx';

/** The rows of a result, with their details. The verdict that opens a row has its colour. */
export function ResultRows({ rows }: { readonly rows: readonly ResultRow[] }): JSX.Element {
  const terms = rows.map(({ name, verdict, lines, foldedAs, details = [] }): Term => {
    const [first, ...further] = lines.map((line, at) => (
      <div>
        {at === 0 && verdict ? (
          <b class={verdict}>{signed(verdict, line)}</b>
        ) : (
          line.replace(IN_THE_REPORT, '')
        )}{' '}
      </div>
    ));
    const rest = foldedAs ? (
      <details>
        <summary>{foldedAs}</summary>
        {further}
      </details>
    ) : (
      further
    );
    return [
      name,
      [first, rest, details.length > 0 && <div class="soft">{details.join('; ')}</div>],
    ];
  });
  return <Terms class="facts result-rows" terms={terms} />;
}

/** `✓ money ✗ memory`, for a page whose rows come later. */
export function RowSigns({ rows }: { readonly rows: readonly ResultRow[] }): JSX.Element {
  const signs = rows.map(
    ({ name, verdict }) => verdict && <span class={verdict}>{signed(verdict, name)} </span>,
  );
  return <p class="signs">{signs}</p>;
}

interface RemarksProps {
  readonly rows: readonly ResultRow[];
  /** Id of the tab that lists all that was not checked. */
  readonly tabOfGaps: string;
}

/** The rows that no tile states, such as what was not checked. */
export function Remarks({ rows, tabOfGaps }: RemarksProps): JSX.Element {
  const others = rows.filter(({ name }) => name !== 'not checked');
  const gaps = rows.find(({ name }) => name === 'not checked')?.lines.join('; ');
  const listed = gaps?.endsWith(IN_THE_REPORT) && <a href={`#${tabOfGaps}`}>See all</a>;
  return (
    <>
      {others.length > 0 && (
        <Card id="remarks" title="Remarks">
          <ResultRows rows={others} />
        </Card>
      )}
      {gaps && (
        <Card id="not-checked" title="Not checked">
          <p class="soft">
            {gaps.replace(IN_THE_REPORT, '')}. {listed}
          </p>
        </Card>
      )}
    </>
  );
}
