import { counted } from '../../base/counted.ts';
import type { Faulty } from '../../cluster/sim/faulty.ts';
import type { PlannedFault } from '../faults/fault.ts';
import type { ArmedFault, FaultHandler, NotNow } from './handler.ts';
import { imposed } from './imposed-faults.ts';

/** Describes the hits of each fault on the SQL connections of an instance. */
const EFFECTS = {
  cut: (hits: number) => `broke ${counted(hits, 'connection')}`,
  black_hole: (hits: number) => `held back ${counted(hits, 'packet')}`,
  deadlock: (hits: number) => `rolled back ${counted(hits, 'transaction')}`,
  quota_cancel: (hits: number) => `cancelled ${counted(hits, 'statement')}`,
} as const;

export interface ConnectionFault {
  readonly kind: keyof typeof EFFECTS;
  /** Share of the eligible statements that it hits. */
  readonly percent: number;
}

/** One instance of an application, as the target of faults. */
export interface InstanceSurface {
  /** Its name in a plan: `app-0`. */
  readonly name: string;
  /** All its SQL connections, including later ones. */
  readonly connections: Faulty<ConnectionFault>;
  /** Whether it has no process, and its supervisor starts none. */
  readonly isKilled: boolean;
  /** Kills its process, as SIGKILL does, and keeps it down until `restart`. */
  kill(): void;
  restart(): void;
}

export const notAnInstance: FaultHandler = (_, { target }) =>
  `${target} is not an instance of an application`;

export function armOnInstance(
  instance: InstanceSurface,
  { fault, parameters: { percent = 100 } }: PlannedFault,
  label: string,
): ArmedFault | NotNow {
  const { name: hit, connections } = instance;
  if (isConnectionFault(fault)) {
    const imposedFault = { kind: fault, percent: Number(percent) };
    return { hit, ...imposed(imposedFault, label, [connections], EFFECTS[fault]) };
  }
  if (fault !== 'kill') return `${fault} cannot hit an instance of an application`;
  return {
    hit,
    state: `process of ${hit}`,
    inject: () => void instance.kill(),
    heal: () => instance.restart(),
    isActive: () => instance.isKilled,
    isOver: () => !instance.isKilled,
  };
}

function isConnectionFault(fault: string): fault is ConnectionFault['kind'] {
  return Object.hasOwn(EFFECTS, fault);
}
