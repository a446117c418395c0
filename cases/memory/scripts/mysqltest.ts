/** Reads the scripts of mysqltest and of TiDB's mysql-tester: their directives, variables and blocks. */
import { type Statement, StatementReader } from '../../../base/sql-text/statements.ts';
import { REASONS } from './left-out.ts';
import type { ScriptPiece } from './source-file.ts';

/** These describe the recorded output, which the execution with ample memory replaces. */
const OF_OUTPUT = String.raw`echo|sorted_result|lowercase_result|(?:en|dis)able_\w+|replace_\w+|\w+_results|result_format|single_query|(?:begin|end)_concurrent|reap`;
const OTHERS = String.raw`error|connect|connection|disconnect|source|exec|system|perl|sleep|real_sleep|inc|dec|die|exit|skip|change_user|mkdir|rmdir|\w+_files?`;
/** The argument of these may have quotes and semicolons. */
const WITH_SQL = 'let|eval|send|send_eval|query|query_vertical|query_horizontal';

const IS_OF_OUTPUT = new RegExp(`^(?:${OF_OUTPUT})$`);
const DIRECTIVE = new RegExp(
  String.raw`^(?:--\s*)?(${OF_OUTPUT}|${OTHERS}|${WITH_SQL}|delimiter|while|if|[{}])(?![\w$])\s*(.*)`,
  'is',
);
const DASHES = /--/y;
const LINE_DIRECTIVE = /--|delimiter\s/iy;
const PLAIN_DIRECTIVE = new RegExp(String.raw`(?:${OF_OUTPUT}|${OTHERS})(?![\w$])[^;\n]*;?`, 'iy');
const BLOCK_MARK = /(?:--)?(?:while|if)\s*\((?:`[^`]*`|[^\n`{])*\)|[{}]/iy;
const TAKES_TEXT = ['perl', 'write_file', 'append_file'];
const UP_TO_EOF = /[\s\S]*?^EOF$/my;
const CONDITION = /^\(\s*(!?)\s*(\S*?)\s*(?:(==|!=|<=|>=|<|>)\s*(.*?))?\s*\)$/;

/** A loop that waits for another connection would never end here. */
const MAX_LOOP_STEPS = 100_000;

interface Item {
  readonly line: number;
  /** Empty for a statement. */
  readonly command: string;
  readonly argument: string;
  /** The body of `while` and `if`. */
  readonly block?: Item[];
}

export function piecesOfTest(text: string): ScriptPiece[] {
  const test = new TestScript();
  test.run(itemsOf(text));
  return test.pieces;
}

function itemsOf(text: string): Item[] {
  const reader = new StatementReader(text, true);
  const blocks: Item[][] = [[]];
  while (reader.skipBlanks(DASHES)) {
    const { sql, line, isCommand } = readNext(reader);
    const [, word = '', rest = sql] = DIRECTIVE.exec(sql.replace(/^([{}])/, '$1 ')) ?? [];
    const command = word.toLowerCase();
    if (command === 'delimiter') reader.delimiter = delimiterIn(rest, reader.delimiter);
    else if (command === '}' && blocks.length > 1) blocks.pop();
    else if (command !== '{' && command !== '}' && (command !== '' || (!isCommand && sql !== ''))) {
      const isBlock = (command === 'while' || command === 'if') && reader.isAt(/\s*\{/y);
      const item = {
        line,
        command,
        argument: rest.replace(/;$/, ''),
        ...(isBlock && { block: [] }),
      };
      blocks.at(-1)?.push(item);
      if (item.block) blocks.push(item.block);
      if (TAKES_TEXT.includes(command)) reader.readLine(UP_TO_EOF);
    }
  }
  return blocks[0] as Item[];
}

function readNext(reader: StatementReader): Statement {
  if (reader.isAt(BLOCK_MARK)) return reader.readLine(BLOCK_MARK);
  if (reader.isAt(LINE_DIRECTIVE)) return reader.readLine();
  return reader.isAt(PLAIN_DIRECTIVE) ? reader.readLine(PLAIN_DIRECTIVE) : reader.readStatement();
}

/** mysqltest ends the command with the old delimiter, which MySQL's client does not. */
function delimiterIn(argument: string, old: string): string {
  const word = argument.trim();
  return (word !== old && word.endsWith(old) ? word.slice(0, -old.length).trim() : word) || old;
}

/** Follows the directives, as far as that needs no answer from the server. */
class TestScript {
  readonly pieces: ScriptPiece[] = [];
  private readonly variables = new Map<string, string>();
  private isOnDefault = true;
  private expectsError = false;
  private ignoresErrors = false;
  private loopSteps = 0;

  run(items: readonly Item[]): void {
    for (const item of items) {
      const { line, command, argument } = item;
      if (item.block) this.runBlock(item, item.block);
      else if (command === '' || command.startsWith('query')) this.add(line, argument);
      else if (command === 'eval') this.evaluate(line, argument);
      else if (command === 'error') this.expectsError = true;
      else if (command.endsWith('_abort_on_error')) this.ignoresErrors = command.startsWith('dis');
      else if (['let', 'inc', 'dec'].includes(command)) this.assign(item);
      else if (command.includes('connect') && !IS_OF_OUTPUT.test(command)) this.connect(item);
      else if (!IS_OF_OUTPUT.test(command))
        this.add(line, command.startsWith('send') ? argument : '', REASONS.directive);
    }
  }

  private add(line: number, sql: string, known?: string): void {
    const reason = known ?? (this.isOnDefault ? undefined : REASONS.connection);
    const mayFail = this.expectsError || this.ignoresErrors;
    this.expectsError = false;
    this.pieces.push({ line, sql, reason, ...(mayFail && { mayFail }) });
  }

  private evaluate(line: number, text: string): void {
    const sql = this.substituted(text);
    this.add(line, sql ?? text, sql === undefined ? REASONS.variable : undefined);
  }

  /** The arguments of `connect` have a password, and are not kept. */
  private connect({ command, argument }: Item): void {
    if (!this.expectsError)
      this.isOnDefault = command === 'disconnect' || /^default\b/.test(argument);
    this.expectsError = false;
  }

  private assign({ command, argument }: Item): void {
    const [, name = '', text = ''] = /^\$?(\w+)\s*=?\s*(.*)/s.exec(argument) ?? [];
    const counter = Number(this.variables.get(name)) + (command === 'inc' ? 1 : -1);
    const isAsked = /^(?:`|query_get_value)/.test(text);
    const value = command === 'let' ? this.substituted(text) : String(counter);
    if (value === undefined || isAsked || value === 'NaN') this.variables.delete(name);
    else this.variables.set(name, value);
  }

  private runBlock({ command, argument }: Item, block: readonly Item[]): void {
    let holds = this.holds(argument);
    for (
      ;
      holds && this.loopSteps < MAX_LOOP_STEPS;
      holds = command === 'while' && this.holds(argument)
    ) {
      this.loopSteps += 1 + block.length;
      this.run(block);
    }
    if (holds !== false) this.leaveOut(block);
  }

  private leaveOut(items: readonly Item[]): void {
    for (const { line, command, argument, block } of items) {
      if (block) this.leaveOut(block);
      else if (command === '' || command === 'eval') this.add(line, argument, REASONS.variable);
      else if (['let', 'inc', 'dec'].includes(command))
        this.variables.delete(/\w+/.exec(argument)?.[0] ?? '');
    }
  }

  /** Undefined if the condition is not known. */
  private holds(condition: string): boolean | undefined {
    const text = condition.includes('`') ? undefined : this.substituted(condition);
    const [, not, left, operator, right = ''] = CONDITION.exec(text ?? '') ?? [];
    if (left === undefined) return undefined;
    if (operator === undefined) return (left !== '' && Number(left) !== 0) !== (not === '!');
    const other = right.replace(/^(['"])(.*)\1$/, '$2');
    if (operator === '==' || operator === '!=') return (left === other) === (operator === '==');
    const difference = Number(left) - Number(other);
    return difference === 0 ? operator.endsWith('=') : difference < 0 === operator.startsWith('<');
  }

  /** Undefined if the value of a variable is not known. */
  private substituted(text: string): string | undefined {
    let isKnown = true;
    const result = text.replaceAll(/\\\$|\$(\w+)/g, (_, name?: string) => {
      const value = name === undefined ? '$' : this.variables.get(name);
      isKnown &&= value !== undefined;
      return value ?? '';
    });
    // A loop can double a value in each turn.
    return isKnown && result.length < text.length + MAX_LOOP_STEPS ? result : undefined;
  }
}
