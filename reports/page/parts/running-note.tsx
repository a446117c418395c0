import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Running } from '../../model/run-report.ts';
import { reloadInPlace } from './reload.ts';

const RELOAD_MS = 5000;
/** Data of this age is no longer being updated. A busy process can be a minute late. */
const STALE_MS = 120_000;
/** Each of these postpones the next reload. */
const ACTIVITY = ['pointerdown', 'pointermove', 'keydown', 'wheel', 'touchmove'] as const;

interface RunningNoteProps extends Running {
  readonly what: 'run' | 'soak';
}

/** Marks a page whose run or soak has not ended, and reloads it until the reader pauses that. */
export function RunningNote({ what, updatedAt, progress }: RunningNoteProps): JSX.Element {
  const [isPaused, setPaused] = useState(false);
  useEffect(() => (isPaused ? undefined : reloadWhenIdle()), [isPaused]);
  // The age is measured once, because a paused page knows nothing about later updates.
  const [loadedAt] = useState(() => Date.now());
  const updated = new Date(updatedAt);
  const isStale = loadedAt - updated.getTime() > STALE_MS;
  const text = isStale
    ? `This ${what} has not been updated since ${updated.toLocaleString()}. Its process was ` +
      'probably killed or suspended, or this page is a copy. The results are incomplete.'
    : `This ${what} is in progress${progress ? `: ${progress}` : ''}. ` +
      `Results as of ${updated.toLocaleTimeString()}; ` +
      (isPaused ? 'reloading is paused.' : `the page reloads every ${RELOAD_MS / 1000} s.`);
  return (
    <div id="running" class={isStale ? 'running-note stale' : 'running-note'}>
      <p role="status">{text}</p>
      <button type="button" aria-pressed={isPaused} onClick={() => setPaused(!isPaused)}>
        Pause reloading
      </button>
    </div>
  );
}

/** Returns a function that cancels the reload. */
function reloadWhenIdle(): () => void {
  let timer: number | undefined;
  const wait = (): void => {
    clearTimeout(timer);
    timer = setTimeout(() => (isInUse() ? wait() : reloadInPlace()), RELOAD_MS);
  };
  wait();
  for (const type of ACTIVITY) addEventListener(type, wait, { passive: true });
  return () => {
    clearTimeout(timer);
    for (const type of ACTIVITY) removeEventListener(type, wait);
  };
}

/** Whether a reload would discard a search, a selection or an open dialog. */
function isInUse(): boolean {
  const hasSelection = getSelection()?.isCollapsed === false;
  return hasSelection || document.querySelector('input:focus, select:focus, dialog[open]') !== null;
}
