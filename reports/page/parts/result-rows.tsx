import type { JSX } from 'preact';
import type { ResultRow } from '../../../checker/rows/run-check.ts';
import { signed } from '../../wording/wording.ts';
import { type Term, Terms } from './terms.tsx';

/** The rows of a result, with their details. The verdict that opens a row has its colour. */
export function ResultRows({ rows }: { readonly rows: readonly ResultRow[] }): JSX.Element {
  const terms = rows.map(({ name, verdict, lines, foldedAs, details = [] }): Term => {
    const [first, ...further] = lines.map((line, at) => (
      <div>{at === 0 && verdict ? <b class={verdict}>{signed(verdict, line)}</b> : line} </div>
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

/** The rows that no tile states, and the link to what was tested. */
export function Remarks({ rows }: { readonly rows: readonly ResultRow[] }): JSX.Element {
  return (
    <>
      {rows.length > 0 && (
        <div id="remarks" class="card">
          <ResultRows rows={rows} />
        </div>
      )}
      <p class="footnote">
        <a href="#situations">What was tested, and what was not</a>
      </p>
    </>
  );
}
