/**
 * What a script has done so far. From that, a finding gets only the statements that have touched
 * its tables, directly or through other tables.
 */
import { assignmentsIn, assignmentsOf } from '../../../base/sql-text/assignments.ts';
import { beginsWith, headOf, kindOf, preparedIn } from '../../../base/sql-text/kind.ts';
import {
  type Definition,
  definitionOf,
  namesOf,
  renamedTables,
} from '../../../base/sql-text/tables.ts';
import {
  codeTokensOf,
  contentOf,
  isSymbol,
  keywordAt,
  mentions,
  quotedName,
  type Token,
} from '../../../base/sql-text/tokens.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';

/** A table, view, sequence, prepared statement or user variable, from its creation to its end. */
interface ScriptObject {
  readonly name: string;
  readonly isTable: boolean;
  readonly steps: Step[];
  /** The statements that have created and altered it. */
  readonly definitions: (readonly Token[])[];
  /** The objects that a view or a prepared statement reads, or that a table was made from. */
  readonly sources: ScriptObject[];
  /** The text of a prepared statement. */
  prepared?: string | undefined;
}

interface Step {
  readonly sql: string;
  readonly at: number;
  readonly isOfSession: boolean;
  /** None for a step that concerns every statement, such as SET or USE. */
  readonly objects: readonly ScriptObject[];
}

const DEFINED_OBJECTS = ['table', 'view', 'sequence'];

export class ScriptHistory {
  private readonly live = new Map<string, ScriptObject>();
  private readonly common: Step[] = [];
  /** The latest SET of each system variable, and the latest definition of each database. */
  private readonly settings = new Map<string, readonly Token[]>();
  /** The statements of the open transaction, from BEGIN on, and the objects that they name. */
  private open: string[] = [];
  private readonly openObjects = new Set<ScriptObject>();
  private steps = 0;
  /** The first step of the present file, which has a session of its own. */
  private sessionFrom = 0;

  get isInTransaction(): boolean {
    return this.open.length > 0;
  }

  /** The statements that give a new session the state of the script's own. */
  get sessionState(): string[] {
    const steps = [...this.live.values()].flatMap((object) => object.steps);
    return this.sessionStateIn(inOrder([...this.common, ...steps]));
  }

  /** Forgets the state of the session, as the end of a file does. */
  endSession(): void {
    this.endTransaction(false);
    this.sessionFrom = this.steps;
    for (const key of this.settings.keys()) if (key.startsWith('@@')) this.settings.delete(key);
  }

  /** @param isInTransaction after the statement, which has succeeded */
  add(sql: string, isInTransaction: boolean): void {
    const kind = kindOf(this.executedBy(sql) ?? sql);
    const begins = kind === 'begin';
    if (begins || !isInTransaction) this.endTransaction(kind !== 'rollback');
    if (isInTransaction && !this.isInTransaction) this.open.push(begins ? sql : 'BEGIN');
    const isRead = kind === 'read' || kind === 'description';
    if (begins || (isRead && !sql.includes('@'))) return;
    const tokens = codeTokensOf(sql);
    if (isRead && assignedVariables(tokens).length === 0) return;
    if (isInTransaction && kind !== 'session') {
      this.open.push(sql);
      for (const object of this.objectsIn(tokens)) this.openObjects.add(object);
    } else if (!['commit', 'rollback', 'savepoint'].includes(kind))
      this.addStep(sql, tokens, kind === 'session' || isRead);
  }

  endTransaction(isCommitted: boolean): void {
    const statements = this.open.splice(0);
    const objects = [...this.openObjects];
    this.openObjects.clear();
    if (!isCommitted || objects.length === 0) return;
    for (const sql of [...statements, 'COMMIT']) this.push(sql, false, objects);
  }

  /** The statement that an EXECUTE runs; undefined for any other, or if that is not known. */
  executedBy(sql: string): string | undefined {
    const head = headOf(sql, 2);
    if (keywordAt(head, 0) !== 'execute' || head[1] === undefined) return undefined;
    return this.live.get(contentOf(head[1]).toLowerCase())?.prepared;
  }

  /** The tables that a statement names, also through views and prepared statements. */
  tablesOf(sql: string): string[] {
    const objects = withSources(this.objectsIn(codeTokensOf(sql)), ({ isTable }) => !isTable);
    return objects.filter(({ isTable }) => isTable).map(({ name }) => name);
  }

  /** The settings, and the definitions of the objects that a statement names. */
  definitionsOf(sql: string): (readonly Token[])[] {
    const objects = withSources(this.objectsIn(codeTokensOf(sql)), () => true);
    return [...this.settings.values(), ...objects.flatMap(({ definitions }) => definitions)];
  }

  /** The steps that bring an empty server to the state that a statement depends on. */
  stepsBefore(sql: string): Pick<Scenario, 'setup' | 'settings' | 'past'> {
    const objects = new Set([...this.objectsIn(codeTokensOf(sql)), ...this.openObjects]);
    const steps = new Set(this.common);
    for (const object of objects) {
      for (const step of object.steps) {
        steps.add(step);
        for (const other of step.objects) objects.add(other);
      }
    }
    const all = inOrder([...steps]);
    const setup = all.slice(0, all.findLastIndex(({ isOfSession }) => !isOfSession) + 1);
    return { setup: latestOf(setup), settings: this.sessionStateIn(all), past: [...this.open] };
  }

  private sessionStateIn(steps: readonly Step[]): string[] {
    return latestOf(steps.filter(({ isOfSession, at }) => isOfSession && at >= this.sessionFrom));
  }

  private addStep(sql: string, tokens: readonly Token[], isOfSession: boolean): void {
    const prepared = preparedIn(tokens);
    const executed = this.executedBy(sql);
    const inner = codeTokensOf(prepared ?? executed ?? '');
    const defining = executed === undefined ? tokens : inner;
    const definition = definitionOf(defining);
    if (definition?.verb === 'drop' && DEFINED_OBJECTS.includes(definition.object)) {
      this.drop(definition);
      return;
    }
    if (definition !== undefined) this.define(definition, defining);
    if (keywordAt(tokens, 0) === 'prepare' && tokens[1] !== undefined) {
      const sources = this.objectsIn(inner);
      const statement = this.create(contentOf(tokens[1]), false, true);
      statement.prepared = prepared;
      statement.sources.push(...sources);
    }
    for (const name of isOfSession ? assignedVariables(tokens) : [])
      this.create(name, false, tokens.filter(({ text }) => text === name).length === 1);
    // The name of a database or a system variable may also be that of a table.
    const isCommon = this.noteSettings(tokens, definition) || keywordAt(tokens, 0) === 'use';
    const named = this.objectsIn([...tokens, ...inner]);
    if (!isCommon && named.length > 0) this.push(sql, isOfSession, named);
    else if (isCommon) {
      // Such a SET may restore a setting from a user variable, which every statement then needs.
      const variables = named.filter(({ name }) => name.startsWith('@'));
      for (const { steps } of variables) this.common.push(...steps.splice(0));
      this.push(sql, isOfSession, []);
    }
  }

  /** Whether the statement sets a system variable, or defines a database. */
  private noteSettings(tokens: readonly Token[], definition: Definition | undefined): boolean {
    const assignments = keywordAt(tokens, 0) === 'set' ? assignmentsOf(tokens) : [];
    const keys = assignments.flatMap(({ scope, name }) => (scope === 'user' ? [] : `@@${name}`));
    if (definition?.object === 'database') keys.push(`${definition.verb} ${definition.names[0]}`);
    for (const key of keys) this.settings.set(key, tokens);
    return keys.length > 0;
  }

  private define(
    { verb, object, names, isConditional }: Definition,
    tokens: readonly Token[],
  ): void {
    if (!DEFINED_OBJECTS.includes(object)) return;
    const named = this.objectsIn(tokens);
    const [name = ''] = names;
    const own =
      verb === 'create'
        ? this.create(name, object === 'table', !isConditional)
        : this.live.get(name.toLowerCase());
    own?.definitions.push(tokens);
    if (verb === 'create' && mentions(tokens, 'select', 'like')) own?.sources.push(...named);
    for (const to of renamedTables(tokens)) this.create(to, true, false).sources.push(...named);
  }

  /** One step for each object, so that DROP connects no tables. */
  private drop({ object: kind, names }: Definition): void {
    for (const key of names.map((name) => name.toLowerCase())) {
      const object = this.live.get(key);
      if (object === undefined) continue;
      this.push(`DROP ${kind.toUpperCase()} IF EXISTS ${quotedName(object.name)}`, false, [object]);
      this.live.delete(key);
    }
  }

  private create(name: string, isTable: boolean, isNew: boolean): ScriptObject {
    const key = name.toLowerCase();
    const kept = isNew ? undefined : this.live.get(key);
    const object = kept ?? { name, isTable, steps: [], definitions: [], sources: [] };
    this.live.set(key, object);
    return object;
  }

  private push(sql: string, isOfSession: boolean, objects: readonly ScriptObject[]): void {
    const step = { sql, at: this.steps++, isOfSession, objects };
    if (objects.length === 0) this.common.push(step);
    for (const object of objects) object.steps.push(step);
  }

  private objectsIn(tokens: readonly Token[]): ScriptObject[] {
    return [...namesOf(tokens)].flatMap((name) => this.live.get(name) ?? []);
  }
}

function assignedVariables(tokens: readonly Token[]): string[] {
  const isSet = keywordAt(tokens, 0) === 'set';
  const isAssigned = (at: number): boolean =>
    isSymbol(tokens[at + 1], ':=') ||
    (isSet && isSymbol(tokens[at + 1], '=')) ||
    keywordAt(tokens, at - 1) === 'into';
  return tokens
    .filter(({ kind, text }, at) => kind === 'variable' && !text.startsWith('@@') && isAssigned(at))
    .map(({ text }) => text);
}

function withSources(
  objects: readonly ScriptObject[],
  isFollowed: (object: ScriptObject) => boolean,
): ScriptObject[] {
  const all = new Set(objects);
  for (const object of all) if (isFollowed(object)) for (const one of object.sources) all.add(one);
  return [...all];
}

function inOrder(steps: readonly Step[]): Step[] {
  return [...new Set(steps)].sort((a, b) => a.at - b.at);
}

/** Without each SET or USE that a later one replaces before any other statement runs. */
function latestOf(steps: readonly Step[]): string[] {
  const kept: string[] = [];
  const replaced = new Set<string>();
  for (const { sql, isOfSession } of steps.toReversed()) {
    const setting = isOfSession ? settingOf(sql) : undefined;
    if (!isOfSession || beginsWith(sql, 'prepare')) replaced.clear();
    if (setting === undefined || !replaced.has(setting)) kept.push(sql);
    if (setting !== undefined) replaced.add(setting);
  }
  return kept.reverse();
}

/** The one setting that a statement gives a value which depends on no variable. */
function settingOf(sql: string): string | undefined {
  if (beginsWith(sql, 'use')) return 'use';
  const [only, other] = assignmentsIn(sql);
  if (only?.scope !== 'session' || other !== undefined) return undefined;
  return only.value.some(({ kind }) => kind === 'variable') ? undefined : only.name;
}
