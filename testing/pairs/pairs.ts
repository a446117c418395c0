/** Two covering arrays of requests. Whatever a request does not name has its default. */

import { createRequire } from 'node:module';
import { CASES } from '../../cases/index.ts';
import { PROFILE_NAMES } from '../../cluster/shared/profiles.ts';
import { refusalByCase } from '../../runner/settings/fates.ts';
import { DEFAULT_PROFILE } from '../../runner/settings/tidb-version.ts';
import { type Named, PLACES, type Place, type Request } from './request.ts';
import { type PairedSetting, VALUES } from './values.ts';

// The package is a CommonJS bundle whose names Node cannot detect.
const { make, criteria }: typeof import('covertable') = createRequire(import.meta.url)(
  'covertable',
);

type Level = Omit<Named, 'place'>;

const NAMES = Object.keys(VALUES) as PairedSetting[];
const levelsOf = (name: PairedSetting): Level[] => VALUES[name].map((value) => ({ name, value }));

/** Each value of each setting meets every case, every version and every place. */
export function settingsWithCases(): Request[] {
  const factors = {
    setting: NAMES.filter((name) => name !== 'profile').flatMap(levelsOf),
    case: Object.keys(CASES),
    version: [...PROFILE_NAMES],
    place: [...PLACES],
  };
  return make(factors, { criterion: criteria.simple }).map((row) => {
    const version: Named = { name: 'profile', value: row.version, place: row.place };
    const named = { ...row.setting, place: row.place };
    return { case: row.case, named: row.version === DEFAULT_PROFILE ? [named] : [named, version] };
  });
}

/** Two places, of which the second is not the weaker. */
const PLACE_PAIRS = PLACES.flatMap((first, at) =>
  PLACES.slice(at).map((second): [Place, Place] => [first, second]),
).filter((places) => places.join() !== 'flag,library');

/** The cheapest cases come first. */
const CASES_BY_COST = ['bank', 'list-append', 'memory', 'ledger'];

/**
 * Each setting meets every other, and every older version, in a case that takes both. Each of the
 * two is once in the stronger place.
 */
export function settingsWithSettings(): Request[] {
  const levels = NAMES.flatMap((name) =>
    levelsOf(name).slice(0, name === 'profile' ? undefined : 1),
  );
  const factors = { first: levels, second: levels, places: PLACE_PAIRS };
  return make(factors, { criterion: criteria.simple })
    .filter(({ first, second }) => first.name !== second.name)
    .map(({ first, second, places }) => ({
      case: CASES_BY_COST.find((name) => takes(name, [first, second])) ?? 'ledger',
      named: [
        { ...first, place: places[0] },
        { ...second, place: places[1] },
      ],
    }));
}

export function takes(caseName: string, levels: readonly Level[]): boolean {
  return levels.every(({ name }) => refusalByCase(caseName, name) === undefined);
}
