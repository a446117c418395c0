import type { JSX } from 'preact';
import { entryLines, TO_ACCEPT, WAVETANK_DEFECT } from '../../expected.ts';
import type { FailureAdvice } from '../../model/run-summary.ts';
import { ScrollBox } from './scroll-box.tsx';

/** Whose defect a failure is, and the lines that accept it. `subject` is for screen readers. */
export function Advice(props: FailureAdvice & { readonly subject: string }): JSX.Element {
  const { isWavetankDefect, unexpected, subject } = props;
  return (
    <>
      {isWavetankDefect && (
        <p>
          <b>{WAVETANK_DEFECT}</b>
        </p>
      )}
      {unexpected && (
        <details>
          <summary>{TO_ACCEPT}</summary>
          <ScrollBox label={`Signatures of ${subject}`}>
            <pre>{entryLines(unexpected).join('\n')}</pre>
          </ScrollBox>
        </details>
      )}
    </>
  );
}
