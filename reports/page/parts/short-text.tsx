import type { JSX } from 'preact';
import { LONG_NUMBERS, short } from '../../wording/wording.ts';
import { CopyButton } from './copy-button.tsx';

/** A timestamp or an id, abbreviated by {@link short}. A click copies it in full. */
export function ShortNumber({ digits, context }: { digits: string; context: string }): JSX.Element {
  const label = short(digits, context);
  return <CopyButton class="number" title={`Copy ${digits}`} label={label} text={() => digits} />;
}

export function ShortText(props: { text: string; context?: string }): JSX.Element {
  const { text, context = text } = props;
  const parts = text
    .split(LONG_NUMBERS)
    .map((part, at) => (at % 2 === 1 ? <ShortNumber digits={part} context={context} /> : part));
  return <>{parts}</>;
}
