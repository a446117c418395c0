/** A row of the table of settings. It declares all that `fates.ts` needs to decide its fate. */

import type { Flags } from '../../base/format-command.ts';
import type { ReleaseFeature } from '../../base/releases.ts';
import { type Scalar, someText } from './scalar.ts';

export interface Setting<T> extends Scope {
  /** Flag without its dashes; tipocket's name where it has one. */
  readonly flag: string;
  /** Its location in the configuration file: section, if any, and key. */
  readonly key: readonly [string] | readonly [section: string, key: string];
  /** Placeholder of the value in the help text. */
  readonly value: string;
  /** One line of help, with the unit where there is one. */
  readonly help: string;
  readonly scalar: Scalar<T>;
  /** Several values: a list in the file, separated by commas in the flag. */
  readonly many: boolean;
}

/** Where a setting takes effect. A setting that declares nothing takes effect in every run. */
interface Scope {
  /** The part of a run's options that stores it. Each case lists which of `case` it takes. */
  readonly group?: Group;
  /** The targets that take it. */
  readonly targets?: Targets;
  /** The system variable that it sets, which an old version of TiDB may lack. */
  readonly variable?: string;
  /** What the version of TiDB must have, if that is not its own variable. */
  readonly feature?: ReleaseFeature;
  /** MySQL and MariaDB cannot take it. */
  readonly needsTidb?: true;
  /** It may damage a server, which must therefore be disposable unless the case is a search. */
  readonly needsDisposable?: true;
  /** On real servers it changes only the load of the ledger. */
  readonly needsLedgerOnServers?: true;
  /** The value that asks for nothing, and therefore needs none of the above. */
  readonly neutral?: string;
  readonly conflicts?: readonly Conflict[];
  /** A value for a scale model, or for a simulated version, does not suit real servers. */
  readonly isSized?: true;
  /** The seeds of all cases draw their own sizes, which it would contradict. */
  readonly needsOneCase?: true;
  /**
   * Whether an application takes it although it is of the group `case`, or even from the top of a
   * file that is about another case.
   */
  readonly application?: 'when named' | 'from any file';
}

export type Group =
  | 'faults'
  | 'nodes'
  | 'commit'
  | 'background'
  | 'memory'
  | 'servers'
  | 'evidence'
  | 'case';

export type TargetKind = 'simulation' | 'local' | 'file' | 'kubernetes' | 'address';

export interface Targets {
  readonly kinds: readonly TargetKind[];
  /** What the other targets answer, with the remedy. */
  readonly refusal: string;
}

/** Values of a setting that cannot act beside the value of another. */
interface Conflict {
  readonly values: readonly string[];
  /** Each of these flags alone has that result. */
  readonly with: Flags<'run'>;
  readonly reason: string;
  /** The two would raise a false alarm, so even a single run refuses them. */
  readonly isRefused?: true;
}

/** With the names that cannot be derived from the key. */
interface Declared extends Scope {
  readonly flag?: string;
  readonly value?: string;
}

/** A misspelt declaration must not compile. */
type Exactly<Own> = Own & Record<Exclude<keyof Own, keyof Declared>, never>;

type LastKey<Path extends string> = Path extends `${string}.${infer Key}` ? Key : Path;
type FlagOf<Path extends string, Own> = Own extends { flag: infer Flag } ? Flag : LastKey<Path>;

/**
 * The flag is named after the key, and its placeholder after the last word, unless the scalar or
 * `declared` say otherwise.
 */
export function one<T, const Path extends string, const Own extends Declared = object>(
  path: Path,
  scalar: Scalar<T>,
  help: string,
  declared?: Exactly<Own>,
) {
  const key = path.split('.') as [section: string, key: string];
  const flag = (declared?.flag ?? key.at(-1)) as FlagOf<Path, Own> & string;
  const value = declared?.value ?? scalar.placeholder ?? `<${flag.split('-').at(-1)}>`;
  const scope = { ...declared } as Omit<Own, 'flag' | 'value'>;
  return { ...scope, key, flag, value, help, scalar, many: false } as const;
}

/** A row whose value is a list of names. */
export function many<const Path extends string, const Own extends Declared = object>(
  path: Path,
  help: string,
  declared?: Exactly<Own>,
) {
  return { ...one<string, Path, Own>(path, NAMES, help, declared), many: true } as const;
}

export const NAMES: Scalar<string> = { ...someText('a name'), placeholder: '<a,b,…>' };
