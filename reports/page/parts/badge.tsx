import type { JSX } from 'preact';
import type { VerdictKind } from '../../../checker/checker.ts';
import { signed } from '../../wording/wording.ts';

interface BadgeProps {
  readonly id?: string;
  /** `running`: there is no verdict yet. */
  readonly verdict: VerdictKind | 'running';
  /** Replaces the name of the verdict. */
  readonly label?: string | undefined;
}

/** A verdict with its symbol and colour. */
export function Badge({ verdict, label, ...rest }: BadgeProps): JSX.Element {
  return (
    <span {...rest} class={`badge ${verdict}`}>
      {verdict === 'running' ? `… ${label ?? verdict}` : signed(verdict, label)}
    </span>
  );
}
