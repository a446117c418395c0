import type { JSX } from 'preact';
import type { FailureAdvice } from '../../model/run-summary.ts';
import { entryLines, howToAccept, WAVETANK_DEFECT } from '../../wording/expected.ts';
import { ScrollBox } from './scroll-box.tsx';

/** Whose defect a failure is, and the lines that accept it. `subject` is for screen readers. */
export function Advice(props: FailureAdvice & { readonly subject: string }): JSX.Element {
  const { isWavetankDefect, acceptable, subject } = props;
  return (
    <>
      {isWavetankDefect && (
        <p>
          <b>{WAVETANK_DEFECT}</b>
        </p>
      )}
      {acceptable && (
        <details>
          <summary>{howToAccept(props)}</summary>
          <ScrollBox label={`Signatures of ${subject}`}>
            <pre>{entryLines(acceptable).join('\n')}</pre>
          </ScrollBox>
        </details>
      )}
    </>
  );
}
