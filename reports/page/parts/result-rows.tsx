import type { JSX } from 'preact';
import type { ResultRow } from '../../../checker/rows/run-check.ts';
import { signed, VERDICT_SIGN } from '../../wording/wording.ts';
import { type Term, Terms } from './terms.tsx';

/** The rows of a result, with their details. The verdict that opens a row has its colour. */
export function ResultRows({ rows }: { readonly rows: readonly ResultRow[] }): JSX.Element {
  const terms = rows.map(({ name, verdict, lines, details = [] }): Term => {
    const shown = lines.map((line, at) => (
      <div>{at === 0 && verdict ? <b class={verdict}>{signed(verdict, line)}</b> : line} </div>
    ));
    return [name, [...shown, details.length > 0 && <div class="soft">{details.join('; ')}</div>]];
  });
  return <Terms class="facts result-rows" terms={terms} />;
}

/** `✓ money ✗ memory`, for a page whose rows come later. */
export function RowSigns({ rows }: { readonly rows: readonly ResultRow[] }): JSX.Element {
  const signs = rows.map(
    ({ name, verdict }) =>
      verdict && [
        ' · ',
        <b class={verdict}>
          {VERDICT_SIGN[verdict]}&nbsp;{name}
        </b>,
      ],
  );
  return <>{signs}</>;
}
