import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

interface CopyButtonProps {
  readonly label: string;
  /** Tells screen readers what is copied, where several buttons have the same label. */
  readonly purpose?: string | undefined;
  readonly class?: string;
  readonly title?: string;
  text(): string;
}

const CONFIRMATION_MS = 2000;

export function CopyButton({ label, purpose, text, ...rest }: CopyButtonProps): JSX.Element {
  const [shown, show] = useState(label);
  const copy = async (): Promise<void> => {
    show((await copyText(text())) ? 'Copied' : 'Not copied');
    setTimeout(() => show(label), CONFIRMATION_MS);
  };
  const spoken = purpose === undefined ? shown : `${shown}: ${purpose}`;
  return (
    <button {...rest} type="button" aria-live="polite" aria-label={spoken} onClick={copy}>
      {shown}
    </button>
  );
}

/** Falls back to `execCommand`, because some browsers deny the clipboard API to local files. */
async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const fill = (event: ClipboardEvent): void => {
      event.clipboardData?.setData('text/plain', text);
      event.preventDefault();
    };
    document.addEventListener('copy', fill);
    const done = document.execCommand('copy');
    document.removeEventListener('copy', fill);
    return done;
  }
}
