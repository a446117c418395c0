/** What differs between the set-ups of two results. */

import { groupBy } from '../../base/group-by.ts';
import type { SetupDifference } from '../model/comparison.ts';

export interface SetupEntry {
  readonly name: string;
  readonly value: string;
  /** The combination of a scenario that it belongs to; absent if it is of the whole result. */
  readonly of?: string;
  /** `generator`: it decides which settings a seed of a soak gets. */
  readonly role?: 'load' | 'probe' | 'machine' | 'generator';
}

export type RoledDifference = SetupDifference & { readonly role: SetupEntry['role'] };

/** A difference that several scenarios share is listed once. */
export function differencesOf(
  a: readonly SetupEntry[],
  b: readonly SetupEntry[],
): RoledDifference[] {
  const keyOf = ({ of = '', name }: SetupEntry): string => `${of}\n${name}`;
  const [ofA, ofB] = [a, b].map((setup) => new Map(setup.map((one) => [keyOf(one), one.value])));
  const entries = new Map([...b, ...a].map((one) => [keyOf(one), one]));
  const differences = [...entries]
    .map(([key, entry]) => ({ ...entry, a: ofA?.get(key) ?? '', b: ofB?.get(key) ?? '' }))
    .filter((one) => one.a !== one.b)
    .sort((x, y) => placeOf(x.name) - placeOf(y.name));
  const scenarios = new Set([...entries.values()].flatMap(({ of }) => of ?? []));
  const alike = groupBy(differences, (one) => JSON.stringify([one.name, one.a, one.b]));
  return [...alike.values()].map((same) => {
    const [first] = same;
    const owners = same.flatMap(({ of }) => of ?? []);
    const isGeneral = owners.length < same.length || owners.length === scenarios.size;
    const name = isGeneral ? first.name : `${owners.join(', ')}: ${first.name}`;
    return { name, role: same.find(({ role }) => role)?.role, a: first.a, b: first.b };
  });
}

/** A digest of the fault plan tells nothing new if the seeds or the listed faults differ. */
export function shownDifferences(differences: readonly RoledDifference[]): SetupDifference[] {
  const isImplied = differences.some(({ name }) => IMPLY_ANOTHER_PLAN.includes(name));
  return differences
    .filter(({ name }) => !isImplied || name !== 'fault plan')
    .map(({ role: _, ...difference }) => difference);
}

const IMPLY_ANOTHER_PLAN = ['seed', 'faults', 'kinds of fault'];

/** The settings come between these. */
const FIRST = ['version', 'commit', 'Wavetank', 'case'];
const LAST = ['faults', 'kinds of fault', 'fault plan', 'machine'];

function placeOf(name: string): number {
  return FIRST.includes(name) ? FIRST.indexOf(name) - FIRST.length : LAST.indexOf(name) + 1;
}
