import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

/** A key, as `KeyboardEvent.key` names it, with its description and its action. */
export type Shortcut = readonly [key: string, description: string, act: () => void];

/** Listens for shortcuts, and shows a button that lists them. */
export function Shortcuts({ shortcuts }: { shortcuts: readonly Shortcut[] }): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  // Single-key shortcuts conflict with speech input, so they can be turned off (WCAG 2.1.4).
  const [isOn, setOn] = useState(true);
  const open = (): void => dialog.current?.showModal();
  const all: readonly Shortcut[] = [...shortcuts, ['?', 'Show this list', open]];
  useLayoutEffect(() => {
    const listener = (event: KeyboardEvent): void => {
      const [, , act] = all.find(([key]) => key === event.key) ?? [];
      if (act === undefined || !isOn || dialog.current?.open || isForOthers(event)) return;
      event.preventDefault();
      act();
    };
    addEventListener('keydown', listener);
    return () => removeEventListener('keydown', listener);
  });
  const rows = all.map(([key, description]) => (
    <div key={key}>
      <dt>
        <kbd>{key}</kbd>
      </dt>
      <dd>{description}</dd>
    </div>
  ));
  return (
    <>
      <button type="button" class="keys" onClick={open}>
        Shortcuts
      </button>
      <dialog ref={dialog} aria-label="Keyboard shortcuts">
        <h2>Keyboard shortcuts</h2>
        <dl>{rows}</dl>
        <form method="dialog">
          <label>
            <input type="checkbox" checked={isOn} onChange={() => setOn(!isOn)} /> Enabled
          </label>
          <button type="submit">Close</button>
        </form>
      </dialog>
    </>
  );
}

/** Keys of the browser, and text that is being typed. Some layouts need AltGr for a shortcut. */
function isForOthers(event: KeyboardEvent): boolean {
  const isCommand = event.metaKey || (event.ctrlKey && !event.getModifierState('AltGraph'));
  return isCommand || (event.target as Element).matches('input[type=search], select, textarea');
}
