import type { JSX } from 'preact';
import { clockMs } from '../../../base/virtual-time.ts';
import type { View } from './view.ts';

/** A time that moves the cursor when it is pressed. */
export function TimeLink({ view, atUs }: { view: View; atUs: number }): JSX.Element {
  return (
    <button type="button" class="time" onClick={() => view.moveTo(atUs)}>
      {clockMs(atUs)}
    </button>
  );
}
