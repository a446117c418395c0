import { span } from '../base/virtual-time.ts';
import type { PlannedFault } from '../nemesis/fault.ts';

/** A fault with its parameters: `skew offset=-145 ms`, `shuffle-leader-scheduler`. */
export function describeFault(kind: string, parameters: PlannedFault['parameters'] = {}): string {
  const { [kind]: name = kind, ...others } = parameters;
  const values = Object.entries(others).map(([key, value]) =>
    key.endsWith('Us') && typeof value === 'number'
      ? `${key.slice(0, -2)}=${value < 0 ? '-' : ''}${span(Math.abs(value))}`
      : `${key}=${value}`,
  );
  return [name, ...values].join(' ');
}
