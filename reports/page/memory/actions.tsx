/** The look and the wording of quota actions, wherever they are shown. */
import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import type { QuotaAction } from '../../model/memory-report.ts';
import { nameOfAction } from '../../wording/memory-words.ts';
import { PANIC } from '../../wording/panics.ts';
import { bytes } from '../../wording/wording.ts';
import { ENDINGS, type Look, Marked } from './endings.tsx';

const SPILL = { ...ENDINGS.spilled, name: 'spill' };

/** Actions with the same effect share an entry in a legend. */
const LOOKS: Readonly<Record<string, Look>> = {
  'rate-limit': { name: 'rate-limit', colour: '--fits', symbol: '•' },
  delegate: { name: nameOfAction('delegate'), colour: '--fits', symbol: '◇' },
  spill: SPILL,
  'sort-spill': SPILL,
  'agg-spill': SPILL,
  'forced-spill': ENDINGS.forced,
  cancel: { ...ENDINGS.cancelled, name: 'cancel' },
  [PANIC]: { ...ENDINGS.panicked, name: PANIC },
  'server-kill': { ...ENDINGS.cancelled, name: 'server-kill', symbol: '✖' },
};

export function lookOf(action: string): Look {
  return LOOKS[action] ?? { name: action, colour: '--soft', symbol: '○' };
}

/** An action with its symbol. `label` replaces its name. */
export function ActionName({ action, label }: { action: string; label?: string }): JSX.Element {
  return <Marked {...lookOf(action)} name={label ?? nameOfAction(action)} />;
}

/** Rounds down, as the quota checks do, so that the page and the finding agree. */
export function percent(part: number, whole: number): string {
  return `${count(Math.floor((part / whole) * 100))} %`;
}

/** `cancel on tidb-0: 40 KiB, 501 % of a quota of 8 KiB`. */
export function describeAction({ action, node, consumed, quota = 0 }: QuotaAction): string {
  const part = quota > 0 ? `, ${percent(consumed, quota)} of a quota of ${bytes(quota)}` : '';
  return `${nameOfAction(action)} on ${node}: ${bytes(consumed)}${part}`;
}
