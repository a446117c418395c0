/** The operations of each workload as reads and writes of keys. */
import type { BankTransfer } from '../workload/bank-losses.ts';
import type { WorkloadName } from '../workload/workloads.ts';
import type { Cell, KeyAccess, KeyModel, KeyRead, KeyWrite, Visibility } from './transaction.ts';

/** How the statements of a workload read. */
export interface ReadModes {
  /** In a transaction without writes. */
  readonly readOnly: Visibility;
  /** A SELECT in a transaction that writes. */
  readonly beforeWrite: Visibility;
  /** A read that is part of an update. */
  readonly inUpdate: Visibility;
}

export interface KeyedWorkload extends Omit<KeyModel, 'nameOf'> {
  /** Undefined if the operation does not show what it writes. */
  accessesOf(f: string, value: unknown, modes: ReadModes): KeyAccess[] | undefined;
}

const absent = (): null => null;
const unknown = (): undefined => undefined;

const REGISTERS: KeyedWorkload = {
  holds: 'register',
  initial: absent,
  accessesOf: (_, value, modes) => microOperations(value, modes, null),
};

export const KEYED_WORKLOADS: Readonly<Partial<Record<WorkloadName, KeyedWorkload>>> = {
  'list-append': {
    holds: 'list',
    initial: absent,
    accessesOf: (_, value, modes) => microOperations(value, modes, []),
  },
  'rw-register': REGISTERS,
  'long-fork': REGISTERS,
  'cas-register': {
    holds: 'register',
    repeatsValues: true,
    hasIdleWrites: true,
    initial: unknown,
    accessesOf: ofRegister,
  },
  monotonic: { holds: 'register', initial: unknown, accessesOf: ofCounters },
  bank: { holds: 'register', repeatsValues: true, initial: unknown, accessesOf: ofBank },
  sequential: { holds: 'set', initial: absent, accessesOf: ofChain },
  set: {
    holds: 'set',
    initial: absent,
    accessesOf: (f, value, modes) => ofChain(f, [0, value], modes),
  },
};

export function write(key: Cell, value: Cell | undefined): KeyWrite {
  return { kind: 'write', key, value };
}

export function read(kind: Visibility, key: Cell, value: KeyRead['value']): KeyAccess {
  return { kind, key, value };
}

function microOperations(value: unknown, modes: ReadModes, empty: KeyRead['value']): KeyAccess[] {
  const steps = (value ?? []) as readonly (readonly [string, Cell, Cell])[];
  const isRead = (f: string): boolean => f === 'r' || f === 'read';
  const kind = steps.every(([f]) => isRead(f)) ? modes.readOnly : modes.beforeWrite;
  return steps.map(([f, key, one]) =>
    isRead(f) ? read(kind, key, one ?? empty) : write(key, one),
  );
}

/** A history of a single register has no keys. */
function ofRegister(f: string, value: unknown, modes: ReadModes): KeyAccess[] | undefined {
  const hasKey = Array.isArray(value) && (f !== 'cas' || Array.isArray(value[1]));
  const [key, operand] = (hasKey ? value : [0, value]) as [Cell, Cell | [Cell, Cell]];
  if (Array.isArray(operand))
    return f === 'cas'
      ? [read(modes.inUpdate, key, operand[0]), write(key, operand[1])]
      : undefined;
  if (f === 'read') return [read(modes.readOnly, key, operand)];
  return f === 'write' ? [write(key, operand)] : undefined;
}

/** Jepsen invokes an increment with its key alone. */
function ofCounters(f: string, value: unknown, modes: ReadModes): KeyAccess[] | undefined {
  if (f === 'read') return readsOfMap(value, modes);
  if (value === null) return undefined;
  if (typeof value !== 'object') return [write(String(value), undefined)];
  return Object.entries(value).flatMap(([key, count]) =>
    typeof count === 'number'
      ? [read(modes.inUpdate, key, count - 1), write(key, count)]
      : [write(key, undefined)],
  );
}

function ofBank(f: string, value: unknown, modes: ReadModes): KeyAccess[] | undefined {
  if (f === 'read') return readsOfMap(value, modes);
  const { from, to, amount, balances } = value as BankTransfer;
  if (balances === undefined) return undefined;
  const [left, right] = balances;
  return [
    read(modes.beforeWrite, String(from), left),
    read(modes.beforeWrite, String(to), right),
    write(String(from), left - amount),
    write(String(to), right + amount),
  ];
}

/** Jepsen writes a whole chain in one operation of several transactions. */
function ofChain(f: string, value: unknown, modes: ReadModes): KeyAccess[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const [chain, elements] = value as [Cell, Cell];
  return [f === 'read' ? read(modes.readOnly, chain, elements ?? []) : write(chain, elements)];
}

function readsOfMap(value: unknown, { readOnly }: ReadModes): KeyAccess[] {
  return Object.entries(value ?? {}).map(([key, one]) => read(readOnly, key, one as Cell));
}
