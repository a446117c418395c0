/**
 * The catalog of all system variables in the three versions.
 *
 * Every variable declares the effect of SET, so that no setting is silently dropped:
 *
 * | file | SET … |
 * |---|---|
 * | `catalog/simulated.ts` | takes effect; the last column names the file that reads the value |
 * | `catalog/inapplicable.ts` | is accepted: the feature it controls does not exist here |
 * | `catalog/constant.ts` | fails with error 1235, unless the value is unchanged |
 * | `catalog/ignored.ts` | is accepted, and is a no-op in TiDB too |
 * | `catalog/ignored-read-only.ts` | likewise, or fails because the variable is read-only |
 *
 * Each line is `name (versions) | scope | domain | value`; a line without versions applies to all.
 * An enum member in brackets is valid in TiDB but not simulated. To simulate another variable, move
 * its line to `simulated.ts`. Source: TiDB `sessionctx/variable/sysvar.go` and `noop.go`, and SHOW
 * VARIABLES on real servers of the three versions.
 */

import { cached } from '../../../base/cached.ts';
import { PROFILE_NAMES, type ProfileName } from '../../shared/profiles.ts';
import { CONSTANT } from './catalog/constant.ts';
import { IGNORED } from './catalog/ignored.ts';
import { IGNORED_READ_ONLY } from './catalog/ignored-read-only.ts';
import { INAPPLICABLE } from './catalog/inapplicable.ts';
import { SIMULATED } from './catalog/simulated.ts';
import { type Domain, parseDomain } from './domain.ts';

/** Effect of SET on a variable; see above. */
export type VariableEffect = 'simulated' | 'inapplicable' | 'constant' | 'ignored';

/**
 * Scope of a variable. A per-server variable is `instance`, set with or without GLOBAL, or in v5.5
 * `process`, set only without.
 */
export type DeclaredScope = 'none' | 'global' | 'session' | 'both' | 'instance' | 'process';

/** A system variable of one version. */
export interface Variable {
  readonly name: string;
  readonly scope: DeclaredScope;
  readonly readOnly: boolean;
  readonly domain: Domain;
  /** Value in a new cluster, and after SET GLOBAL … = DEFAULT. */
  readonly value: string;
  readonly effect: VariableEffect;
  /** For a simulated variable, the file that reads it, relative to `cluster/tidb`. */
  readonly readBy: string | undefined;
}

const TABLES: readonly (readonly [VariableEffect, string])[] = [
  ['simulated', SIMULATED],
  ['inapplicable', INAPPLICABLE],
  ['constant', CONSTANT],
  ['ignored', IGNORED],
  ['ignored', IGNORED_READ_ONLY],
];

const catalogs = new Map<ProfileName, ReadonlyMap<string, Variable>>();

/** The variables of a version, sorted by name. */
export function catalogOf(version: ProfileName): ReadonlyMap<string, Variable> {
  return cached(catalogs, version, () => {
    const all = TABLES.flatMap(([effect, table]) => variablesIn(table, effect, version));
    all.sort((a, b) => (a.name < b.name ? -1 : 1));
    return new Map(all.map((variable) => [variable.name, variable]));
  });
}

const LINE = /^([^#\s]+) (\(\S+)? *\| (.+?) +\| (.+?) +\|(.*?)(?: \| (.*))?$/gm;

function variablesIn(table: string, effect: VariableEffect, version: ProfileName): Variable[] {
  const found: Variable[] = [];
  const inRange = new Map<string, boolean>();
  const domains = new Map<string, Domain>();
  for (const cells of table.matchAll(LINE)) {
    // Destructured by index, not by iterator: every startup parses a thousand lines in cold code.
    const { 1: name = '', 2: versions = '', 3: scope = '', 4: domain = '', 5: value = '' } = cells;
    if (!cached(inRange, versions, () => inVersionRange(version, versions))) continue;
    found.push({
      name,
      scope: scope.replace(' read-only', '') as DeclaredScope,
      readOnly: scope === 'none' || scope.endsWith('read-only'),
      domain: cached(domains, domain, () => parseDomain(domain)),
      value: value.trim(),
      effect,
      readBy: cells[6],
    });
  }
  return found;
}

/** Whether a range such as `(6.5-8.5)` or `(5.5)` includes a version. */
function inVersionRange(version: ProfileName, versions: string): boolean {
  if (versions === '') return true;
  const [first = '', last = first] = versions.slice(1, -1).split('-');
  const at = (of: string): number => PROFILE_NAMES.findIndex((name) => name.startsWith(`v${of}`));
  const own = PROFILE_NAMES.indexOf(version);
  return own >= at(first) && own <= at(last);
}
