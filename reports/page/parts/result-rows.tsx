import type { JSX } from 'preact';
import type { ResultRow } from '../../result-rows.ts';
import { VERDICT_SIGN } from '../../wording.ts';
import { type Term, Terms } from './terms.tsx';

/** The rows of a result. The verdict that opens a row has its colour. */
export function ResultRows({ rows }: { readonly rows: readonly ResultRow[] }): JSX.Element {
  const terms = rows.map(([name, text]): Term => {
    const verdict = verdictOf(text);
    const end = text.search(/[:;(]|$/);
    return [name, verdict ? [<b class={verdict}>{text.slice(0, end)}</b>, text.slice(end)] : text];
  });
  return <Terms class="facts result-rows" terms={terms} />;
}

/** `✓ money ✗ memory`, for a page whose rows come later. */
export function RowSigns({ rows }: { readonly rows: readonly ResultRow[] }): JSX.Element {
  const signs = rows.map(([name, text]) => {
    const verdict = verdictOf(text);
    return (
      verdict && [
        ' · ',
        <b class={verdict}>
          {text[0]}&nbsp;{name}
        </b>,
      ]
    );
  });
  return <>{signs}</>;
}

function verdictOf(text: string): string | undefined {
  return Object.entries(VERDICT_SIGN).find(([, sign]) => text.startsWith(sign))?.[0];
}
