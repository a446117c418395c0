/**
 * What a script has done so far. From that, a finding gets only the statements that have touched
 * its tables, directly or through other tables.
 */
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { kindOf, type StatementKind } from './statement-kind.ts';

/** A table, view, sequence, prepared statement or user variable, from its creation to its end. */
interface ScriptObject {
  readonly name: string;
  readonly isTable: boolean;
  readonly steps: Step[];
}

interface Step {
  readonly sql: string;
  readonly at: number;
  readonly isOfSession: boolean;
  /** None for a step that concerns every statement, such as SET or USE. */
  readonly objects: readonly ScriptObject[];
}

const NAME = String.raw`(?:\x60[^\x60]+\x60|[\p{L}\d_$]+)`;
const WORD = /@?[\p{L}\d_$]+/gu;
const CREATED = new RegExp(
  String.raw`^(?:create\b[^(]*?\b(?<kind>table|view|sequence)\s+(?<orKept>if\s+not\s+exists\s+)?|prepare\s+)(?:${NAME}\.)?(?<name>${NAME})`,
  'iu',
);
const RENAMED = new RegExp(String.raw`\b(?:to|rename(?:\s+as)?)\s+(?:${NAME}\.)?(${NAME})`, 'giu');
const EXECUTED = new RegExp(String.raw`^execute\s+(${NAME})`, 'iu');
const PREPARED = /^prepare\s+\S+\s+from\s*["'](.*)/is;
const DROPPED = /^drop\s+(table|view|sequence)/i;

export class ScriptHistory {
  private readonly live = new Map<string, ScriptObject>();
  private readonly common: Step[] = [];
  /** The statements of the open transaction, from BEGIN on. */
  private open: string[] = [];
  private steps = 0;

  get isInTransaction(): boolean {
    return this.open.length > 0;
  }

  /** The statements that give a new session the state of the script's own. */
  get sessionState(): string[] {
    const steps = [...this.live.values()].flatMap((object) => object.steps);
    return latestOf(inOrder([...this.common, ...steps]).filter(({ isOfSession }) => isOfSession));
  }

  /** @param isInTransaction after the statement, which has succeeded */
  add(sql: string, kind: StatementKind, isInTransaction: boolean): void {
    const begins = /^(?:begin|start)\b/i.test(sql);
    if (begins || !isInTransaction) this.endTransaction(!/^rollback\b/i.test(sql));
    if (isInTransaction && !this.isInTransaction) this.open.push(begins ? sql : 'BEGIN');
    if (begins || (kind === 'read' && !sql.includes(':='))) return;
    if (isInTransaction && kind !== 'session') this.open.push(sql);
    else if (kind !== 'transaction') this.addStep(sql, kind === 'session' || kind === 'read');
  }

  endTransaction(isCommitted: boolean): void {
    const statements = this.open.splice(0);
    const objects = this.objectsIn(statements.join(' '));
    if (!isCommitted || objects.length === 0) return;
    for (const sql of [...statements, 'COMMIT']) this.push(sql, false, objects);
  }

  /** For EXECUTE, that of the statement that was prepared. */
  kindOf(sql: string): StatementKind {
    const [, name] = EXECUTED.exec(sql) ?? [];
    if (name === undefined) return kindOf(sql);
    const [prepare] = this.live.get(name.replaceAll('`', '').toLowerCase())?.steps ?? [];
    const [, text] = PREPARED.exec(prepare?.sql ?? '') ?? [];
    // A text from a variable may be DDL, which would commit the transaction of a rehearsal.
    return text === undefined ? 'schema' : kindOf(text.trim());
  }

  /** The tables that a statement names, also through a prepared statement. */
  tablesOf(sql: string): string[] {
    const prepared = this.objectsIn(sql).flatMap(({ isTable, steps }) => (isTable ? [] : steps));
    const objects = this.objectsIn([sql, ...prepared.map((step) => step.sql)].join(' '));
    return objects.filter(({ isTable }) => isTable).map(({ name }) => name);
  }

  /** The definitions of the objects that a statement names, and the settings, one on each line. */
  definitionsOf(sql: string): string {
    const named = this.objectsIn([sql, ...this.tablesOf(sql)].join(' '));
    return [...this.common, ...named.flatMap(({ steps }) => steps)]
      .filter((step) => !/^(?:insert|replace|update|delete)\b/i.test(step.sql))
      .map((step) => step.sql.replaceAll('\n', ' '))
      .join('\n');
  }

  /** The steps that bring an empty server to the state that a statement depends on. */
  stepsBefore(sql: string): Pick<Scenario, 'setup' | 'settings' | 'past'> {
    const objects = new Set(this.objectsIn([sql, ...this.open].join(' ')));
    const steps = new Set(this.common);
    for (const object of objects) {
      for (const step of object.steps) {
        steps.add(step);
        for (const other of step.objects) objects.add(other);
      }
    }
    const all = inOrder([...steps]);
    const setup = all.slice(0, all.findLastIndex(({ isOfSession }) => !isOfSession) + 1);
    const settings = latestOf(all.filter(({ isOfSession }) => isOfSession));
    return { setup: latestOf(setup), settings, past: [...this.open] };
  }

  private addStep(sql: string, isOfSession: boolean): void {
    const [, dropped] = DROPPED.exec(sql) ?? [];
    if (dropped !== undefined) {
      // One step for each, so that DROP connects no tables.
      for (const object of this.objectsIn(sql.replace(DROPPED, '').replace(/\bif\s+exists/i, ''))) {
        this.push(`DROP ${dropped} IF EXISTS \`${object.name}\``, false, [object]);
        this.live.delete(object.name.toLowerCase());
      }
      return;
    }
    const { kind = '', orKept, name } = CREATED.exec(sql)?.groups ?? {};
    const isNew = orKept === undefined && !/^create\s+or\b/i.test(sql);
    if (name !== undefined) this.create(name, /table/i.test(kind), isNew);
    for (const [, to = ''] of /\brename\b/i.test(sql) ? sql.matchAll(RENAMED) : [])
      this.create(to, true, false);
    for (const [, variable = ''] of isOfSession ? sql.matchAll(/(?<!@)(@\w+)\s*:?=/g) : [])
      this.create(variable, false, sql.split(variable).length === 2);
    // The name of a database or a system variable may also be that of a table.
    const isCommon = /^(?:use|\w+\s+(?:database|schema))\b|^set\s+(?:@@|[^@])/i.test(sql);
    const objects = isCommon ? [] : this.objectsIn(sql);
    if (isCommon || objects.length > 0) this.push(sql, isOfSession, objects);
  }

  private create(quoted: string, isTable: boolean, isNew: boolean): void {
    const name = quoted.replaceAll('`', '');
    const key = name.toLowerCase();
    if (isNew || !this.live.has(key)) this.live.set(key, { name, isTable, steps: [] });
  }

  private push(sql: string, isOfSession: boolean, objects: readonly ScriptObject[]): void {
    const step = { sql, at: this.steps++, isOfSession, objects };
    if (objects.length === 0) this.common.push(step);
    for (const object of objects) object.steps.push(step);
  }

  private objectsIn(sql: string): ScriptObject[] {
    const words = new Set(sql.toLowerCase().match(WORD));
    return [...words].flatMap((word) => this.live.get(word) ?? []);
  }
}

function inOrder(steps: readonly Step[]): Step[] {
  return [...new Set(steps)].sort((a, b) => a.at - b.at);
}

/** Without each SET or USE that a later one replaces before any other statement runs. */
function latestOf(steps: readonly Step[]): string[] {
  const kept: string[] = [];
  const replaced = new Set<string>();
  for (const { sql, isOfSession } of steps.toReversed()) {
    const key = /^use\b|^set\s+(?:@@)?([\w.]+)\s*=[^,@]*$/i.exec(sql);
    const variable = key && (key[1] ?? 'use').toLowerCase();
    if (!isOfSession || /^prepare\b/i.test(sql)) replaced.clear();
    if (variable === null || !replaced.has(variable)) kept.push(sql);
    if (variable !== null) replaced.add(variable);
  }
  return kept.reverse();
}
