/** The ways in which a statement under a quota can end. Every page draws them in these looks. */
import type { JSX } from 'preact';
import type { PressureEnding } from '../../../checker/quota/pressure-record.ts';

export interface Look {
  /** Its entry in a legend. */
  readonly name: string;
  /** Custom property of the style sheet. */
  readonly colour: string;
  readonly symbol: string;
  readonly isLarge?: boolean;
}

export const ENDINGS: Readonly<Record<PressureEnding, Look>> = {
  completed: { name: 'completed in memory', colour: '--fits', symbol: '●' },
  throttled: { name: 'throttled, then completed', colour: '--fits', symbol: '◇' },
  forced: { name: 'spilled early, forced by a fault', colour: '--soft', symbol: '▽' },
  spilled: { name: 'spilled to disk', colour: '--spill', symbol: '▼' },
  cancelled: { name: 'cancelled', colour: '--cancel', symbol: '■' },
  killed: { name: "killed by the server's limit", colour: '--cancel', symbol: '✖' },
  interrupted: { name: 'ended by a fault or KILL', colour: '--fault', symbol: '◆' },
  panicked: { name: 'panicked', colour: '--mark', symbol: '✹', isLarge: true },
};

/** A name after the symbol of its look. */
export function Marked({ name, colour, symbol }: Look): JSX.Element {
  return (
    <span class="action" data-symbol={symbol} style={{ '--symbol': `var(${colour})` }}>
      {name}
    </span>
  );
}
