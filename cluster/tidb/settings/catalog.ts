/**
 * The catalog of system variables: all that each of the three versions has.
 *
 * It gives the effect of a SET for every variable, so that none is accepted and then forgotten:
 *
 * | file | SET … |
 * |---|---|
 * | `catalog/simulated.ts` | has its effect here; the last column names the file that has it |
 * | `catalog/without-subject.ts` | is accepted: its subject does not exist here |
 * | `catalog/constant.ts` | is refused by name, unless the value is the one it has |
 * | `catalog/ignored.ts` | is accepted, and TiDB does nothing with it |
 * | `catalog/ignored-read-only.ts` | likewise, or is refused for a variable that is read-only |
 *
 * A line is `name (versions) | scope | domain | value`; without versions it is for all of them. A
 * member in brackets is TiDB's, and refused here. To simulate one more variable, move its line to
 * `simulated.ts`. Source: TiDB `sessionctx/variable/sysvar.go` and `noop.go`, and the answers of
 * servers of the three versions to SHOW VARIABLES.
 */

import { cached } from '../../shared/cached.ts';
import { PROFILE_NAMES, type ProfileName } from '../../shared/profiles.ts';
import { CONSTANT } from './catalog/constant.ts';
import { IGNORED } from './catalog/ignored.ts';
import { IGNORED_READ_ONLY } from './catalog/ignored-read-only.ts';
import { SIMULATED } from './catalog/simulated.ts';
import { WITHOUT_SUBJECT } from './catalog/without-subject.ts';
import { type Domain, parseDomain } from './domain.ts';

/** Effect of SET on a variable; see above. */
export type Effect = 'simulated' | 'without-subject' | 'constant' | 'ignored';

/**
 * Whose value it is. A server's own is changed by SET with and without GLOBAL (`instance`), in v5.5
 * only without (`process`).
 */
export type Scope = 'none' | 'global' | 'session' | 'both' | 'instance' | 'process';

/** A system variable of one version. */
export interface Variable {
  readonly name: string;
  readonly scope: Scope;
  readonly readOnly: boolean;
  readonly domain: Domain;
  /** Value in a new cluster, and after SET GLOBAL … = DEFAULT. */
  readonly value: string;
  readonly effect: Effect;
  /** The file below `cluster/tidb` that reads it, where the effect is simulated. */
  readonly readBy: string | undefined;
}

const TABLES: readonly (readonly [Effect, string])[] = [
  ['simulated', SIMULATED],
  ['without-subject', WITHOUT_SUBJECT],
  ['constant', CONSTANT],
  ['ignored', IGNORED],
  ['ignored', IGNORED_READ_ONLY],
];

const catalogs = new Map<ProfileName, ReadonlyMap<string, Variable>>();

/** The variables of a version, by name and in order of it. */
export function catalogOf(version: ProfileName): ReadonlyMap<string, Variable> {
  return cached(catalogs, version, () => {
    const all = TABLES.flatMap(([effect, table]) => variablesIn(table, effect, version));
    all.sort((a, b) => (a.name < b.name ? -1 : 1));
    return new Map(all.map((variable) => [variable.name, variable]));
  });
}

const LINE = /^([^#\s]+) (\(\S+)? *\| (.+?) +\| (.+?) +\|(.*?)(?: \| (.*))?$/gm;

function variablesIn(table: string, effect: Effect, version: ProfileName): Variable[] {
  const found: Variable[] = [];
  const meant = new Map<string, boolean>();
  const domains = new Map<string, Domain>();
  for (const cells of table.matchAll(LINE)) {
    // By index: every start reads a thousand lines, with code that is not compiled yet.
    const { 1: name = '', 2: versions = '', 3: scope = '', 4: domain = '', 5: value = '' } = cells;
    if (!cached(meant, versions, () => isOf(version, versions))) continue;
    found.push({
      name,
      scope: scope.replace(' read-only', '') as Scope,
      readOnly: scope === 'none' || scope.endsWith('read-only'),
      domain: cached(domains, domain, () => parseDomain(domain)),
      value: value.trim(),
      effect,
      readBy: cells[6],
    });
  }
  return found;
}

/** Whether `(6.5-8.5)` or `(5.5)` means a version. */
function isOf(version: ProfileName, versions: string): boolean {
  if (versions === '') return true;
  const [first = '', last = first] = versions.slice(1, -1).split('-');
  const at = (of: string): number => PROFILE_NAMES.findIndex((name) => name.startsWith(`v${of}`));
  const own = PROFILE_NAMES.indexOf(version);
  return own >= at(first) && own <= at(last);
}
