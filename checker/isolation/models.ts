/**
 * Consistency models and the anomalies that they forbid. A model also forbids everything that a
 * weaker one forbids. Sources: Adya, Liskov and O'Neil 2000; Bailis et al. 2013; Cerone and Gotsman
 * 2016. Histories have no predicate reads, so PL-2.99 and PL-3 forbid the same cycles.
 */

interface Model {
  /** Models that hold wherever this one does. */
  readonly implies: readonly string[];
  /** Anomalies that this one forbids beyond theirs. */
  readonly forbids: readonly string[];
}

const MODELS = {
  'read-uncommitted': {
    implies: [],
    forbids: ['G0', 'duplicate-elements', 'cyclic-versions', 'garbage-read'],
  },
  'read-committed': {
    implies: ['read-uncommitted'],
    forbids: ['G1a', 'G1b', 'G1c', 'dirty-update', 'incompatible-order', 'future-read'],
  },
  'cursor-stability': { implies: ['read-committed'], forbids: ['lost-update'] },
  'read-atomic': { implies: ['read-committed'], forbids: ['internal'] },
  'consistent-view': { implies: ['cursor-stability'], forbids: ['G-single'] },
  'repeatable-read': {
    implies: ['cursor-stability', 'read-atomic'],
    forbids: ['G-single', 'G-nonadjacent', 'G2-item'],
  },
  'snapshot-isolation': {
    implies: ['consistent-view', 'read-atomic'],
    forbids: ['G-nonadjacent', 'long-fork', 'wrong-total', 'timestamp-read', 'timestamp-outcome'],
  },
  serializable: { implies: ['repeatable-read', 'snapshot-isolation'], forbids: [] },
  'strong-session-read-uncommitted': { implies: ['read-uncommitted'], forbids: ['G0-process'] },
  'strong-session-read-committed': {
    implies: ['read-committed', 'strong-session-read-uncommitted'],
    forbids: ['G1c-process'],
  },
  'strong-session-snapshot-isolation': {
    implies: ['snapshot-isolation', 'strong-session-read-committed'],
    forbids: ['G-single-process', 'G-nonadjacent-process', 'out-of-order'],
  },
  'strong-session-serializable': {
    implies: ['serializable', 'strong-session-snapshot-isolation'],
    forbids: ['G2-item-process'],
  },
  'strong-read-uncommitted': {
    implies: ['strong-session-read-uncommitted'],
    forbids: ['G0-realtime'],
  },
  'strong-read-committed': {
    implies: ['strong-session-read-committed', 'strong-read-uncommitted'],
    forbids: ['G1c-realtime'],
  },
  'strong-snapshot-isolation': {
    implies: ['strong-session-snapshot-isolation', 'strong-read-committed'],
    forbids: ['G-single-realtime', 'G-nonadjacent-realtime', 'stale-read', 'timestamp-order'],
  },
  'serializable-linearizable-keys': { implies: ['serializable'], forbids: ['stale-key'] },
  'strict-serializable': {
    implies: [
      'strong-session-serializable',
      'strong-snapshot-isolation',
      'serializable-linearizable-keys',
    ],
    forbids: ['G2-item-realtime'],
  },
} as const satisfies Readonly<Record<string, Model>>;

export type ModelName = keyof typeof MODELS;

/** Weaker ones first. */
export const MODEL_NAMES = Object.keys(MODELS) as ModelName[];

/** Directly, or through a weaker model. */
function forbids(model: ModelName, anomaly: string): boolean {
  const { forbids: own, implies } = MODELS[model];
  return own.some((one) => one === anomaly) || implies.some((weaker) => forbids(weaker, anomaly));
}

/** Whether a model forbids an anomaly; one that no model knows is never allowed. */
export function isForbiddenBy(model: ModelName, anomaly: string): boolean {
  return weakestWithout(anomaly) < 0 || forbids(model, anomaly);
}

/** The more severe anomaly first: the one that rules out a weaker model. */
export function bySeverity(one: { name: string }, other: { name: string }): number {
  return weakestWithout(one.name) - weakestWithout(other.name);
}

/** Index of the weakest model that forbids an anomaly; -1 if none does. */
function weakestWithout(anomaly: string): number {
  return MODEL_NAMES.findIndex((model) => forbids(model, anomaly));
}

/** Models that some anomalies rule out: the weakest, and all stronger ones. */
export interface RuledOut {
  readonly weakest: readonly ModelName[];
  readonly stronger: readonly ModelName[];
}

export function ruledOutBy(anomalies: readonly string[]): RuledOut {
  const broken = MODEL_NAMES.filter((model) => anomalies.some((name) => forbids(model, name)));
  const isWeakest = (model: ModelName) =>
    !MODELS[model].implies.some((one) => broken.includes(one));
  return {
    weakest: broken.filter(isWeakest),
    stronger: broken.filter((model) => !isWeakest(model)),
  };
}
