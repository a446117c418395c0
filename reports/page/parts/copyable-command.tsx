import type { ComponentChildren, JSX } from 'preact';
import { CopyButton } from './copy-button.tsx';

/** A shell command with a copy button; `purpose` labels the button for screen readers. */
export function CopyableCommand(props: { command: string; purpose?: string }): JSX.Element {
  const { command, purpose } = props;
  const words = command.split(' ').map((word, i) => [i > 0 && ' ', <span>{breakable(word)}</span>]);
  return (
    <div class="command">
      <code>{words}</code>
      <CopyButton label="Copy" purpose={purpose} text={() => command} />
    </div>
  );
}

/** A path or a list that is longer than its line breaks after a slash or a comma. */
function breakable(word: string): ComponentChildren {
  return word.split(/(?<=[/,])/).map((part, i) => [i > 0 && <wbr />, part]);
}
