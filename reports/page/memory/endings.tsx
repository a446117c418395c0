/** The ways in which a statement under a quota can end. Every page draws them in these looks. */
import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import type { BreachCounts } from '../../../checker/quota/breach-counts.ts';
import type { PressureEnding } from '../../../checker/quota/pressure-record.ts';
import { Card } from '../parts/card.tsx';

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
  forced: { name: 'spill forced by the test', colour: '--soft', symbol: '▽' },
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

interface BreachEndingsProps {
  readonly breaches: BreachCounts;
  /** How many of them were those of a ledger's verification. */
  readonly ofVerification: number | undefined;
}

/** The share of each ending among the quota breaches of a run. */
export function BreachEndings({ breaches, ofVerification }: BreachEndingsProps): JSX.Element {
  const { total, spilled, cancelled, panicked, interrupted } = breaches;
  const rest = total - spilled - cancelled - panicked - (interrupted ?? 0);
  // Without a count of interruptions, the rest is not known to have completed.
  const other = { ...ENDINGS.completed, name: 'throttled, logged or ended by a fault' };
  const parts = [
    [interrupted === undefined ? other : ENDINGS.completed, rest],
    [ENDINGS.spilled, spilled],
    [ENDINGS.cancelled, cancelled],
    [ENDINGS.interrupted, interrupted ?? 0],
    [ENDINGS.panicked, panicked],
  ] as const;
  const occurred = parts.filter(([, times]) => times > 0);
  const others = total - (ofVerification ?? total);
  const hint =
    others > 0 &&
    `${count(total - others)} of the verification, ${count(others)} of other statements`;
  return (
    <Card id="endings" title="How the quota breaches ended" hint={hint}>
      <div class="shares" aria-hidden="true">
        {occurred.map(([{ colour }, times]) => (
          <i style={{ flexGrow: times, background: `var(${colour})` }} />
        ))}
      </div>
      <dl class="counts">
        {occurred.map(([look, times]) => (
          <div>
            <dt>
              <Marked {...look} />
            </dt>
            <dd>{count(times)}</dd>
          </div>
        ))}
      </dl>
    </Card>
  );
}
