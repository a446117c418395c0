import type { Component } from './evidence.ts';
import type { Harm } from './harm.ts';
import type { SituationName } from './situations.ts';

/**
 * When a rule is evaluated: at the `event` that could violate it, on the `state` of the nodes
 * between two events, at the `end` of the run, or in the `replay` of a failure.
 */
export type When = 'event' | 'state' | 'end' | 'replay';

/** The rows of a result that state the verdict on rules of the catalogue. */
export type RowName = 'money' | 'memory' | 'recovery';

/** A rule of the catalogue. An id with three parts is a sub-rule of its first two. */
export interface RuleDeclaration {
  /** The rule in one line, with "must", because a page shows it beside its violation. */
  readonly text: string;
  /** Singular noun for one case, which counts as examined only if it could have failed. */
  readonly unit: string;
  /** The situation that did not arise if no case was examined. Every check has it. */
  readonly subject?: SituationName;
  /** What its violation means for users. A violation can state another, if it knows more. */
  readonly harm: Harm;
  /** Names that harm more exactly, as in `leaked goroutines`. */
  readonly harmName?: string;
  /** The sites whose harm has another name. */
  readonly harmNameOfSite?: Readonly<Record<string, string>>;
  /** The variants that do another harm. */
  readonly harmOfVariant?: Readonly<Record<string, Harm>>;
  /** The condition under which a case is skipped. Only a rule that states one can skip any. */
  readonly skips?: string;
  /** The component of a violation, unless its evidence names another. */
  readonly component: Component;
  readonly when: When;
  /** The check that reports it. By default, that is the first two parts of its id. */
  readonly check?: string;
  /** The row whose subject it is. */
  readonly row?: RowName;
  /** Any other violated check gives the headline: its replay is more likely to find the cause. */
  readonly ranksLast?: true;
  /** How often a violation keeps a run from finishing. Such a rule is not offered as expected. */
  readonly cutsRunShort?: 'always' | 'sometimes';
}

type Defaults = Pick<RuleDeclaration, 'component' | 'when' | 'check' | 'harm' | 'row'>;
type Entry = Omit<RuleDeclaration, keyof Defaults> & Partial<Defaults>;

/** Declares rules by id, each with the defaults unless it states its own. */
export function declareRules<Entries extends Record<string, Entry>>(
  defaults: Defaults,
  entries: Entries,
) {
  const rules = Object.entries(entries).map(([id, entry]) => [id, { ...defaults, ...entry }]);
  return Object.fromEntries(rules) as { readonly [Id in keyof Entries]: Entries[Id] & Defaults };
}
