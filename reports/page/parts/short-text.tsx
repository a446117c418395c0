import type { JSX } from 'preact';
import { LONG_NUMBERS, short } from '../../wording.ts';
import { CopyButton } from './copy-button.tsx';

/** A text whose timestamps and ids are abbreviated by {@link short}. A click copies one in full. */
export function ShortText({
  text,
  context = text,
}: {
  text: string;
  context?: string;
}): JSX.Element {
  const number = (digits: string): JSX.Element => (
    <CopyButton
      key={digits}
      class="number"
      title={`Copy ${digits}`}
      label={short(digits, context)}
      text={() => digits}
    />
  );
  return <>{text.split(LONG_NUMBERS).map((part, at) => (at % 2 === 1 ? number(part) : part))}</>;
}
