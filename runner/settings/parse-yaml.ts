import {
  Composer,
  type CST,
  type Document,
  isScalar,
  Lexer,
  LineCounter,
  type Node,
  Parser,
  visit,
} from 'yaml';
import { FENCE } from '../../base/code-fence.ts';
import { UsageError } from '../../base/usage-error.ts';
import { DOTTED_THOUSANDS } from './scalar.ts';

/** Parses YAML in linear time, and reports what is wrong with `file:line:column`. */

/** Deepest nesting of maps and lists. The library's composer is recursive. */
const MAX_DEPTH = 100;
/** Problems that one error lists. */
export const MAX_PROBLEMS = 20;

type YamlProblem = readonly [offset: number, message: string];

export interface ParsedYaml {
  readonly document: Document;
  /** `file:line:column message`. */
  at(offset: number, message: string): string;
  /** Both count from 1. */
  positionOf(offset: number): { readonly line: number; readonly col: number };
}

/**
 * Throws a `UsageError` with one line for each syntax error.
 *
 * @param normalize may change the document before its keys are checked
 */
export function parseYaml(
  file: string,
  saved: string,
  normalize?: (document: Document) => void,
): ParsedYaml {
  const text = insideFence(file, saved);
  const lines = new LineCounter();
  const at = (offset: number, message: string): string => {
    const { line, col } = lines.linePos(offset);
    return `${file}:${line}:${col} ${message}`;
  };
  // A seed has more digits than a double can hold. The library's check of keys is quadratic.
  const composer = new Composer({ intAsBigInt: true, uniqueKeys: false, merge: true });
  const [first, second] = composer.compose(tokensOf(text, lines, at), true, text.length);
  const document = first as Document;
  visit(document, {
    // As a number, 500.000 would reach the settings as 500.
    Scalar(_, node) {
      if (typeof node.value === 'number' && DOTTED_THOUSANDS.test(node.source ?? ''))
        node.value = node.source;
    },
  });
  normalize?.(document);
  const problems: YamlProblem[] =
    second === undefined
      ? problemsOf(document, text, lines)
      : [[second.range[0], 'the file has a second YAML document: remove it']];
  if (problems.length === 0) return { document, at, positionOf: lines.linePos };
  throw listProblems(problems, ([offset, message]) => at(offset, message));
}

/** The code block of a text that was copied from Markdown. Its lines keep their numbers. */
function insideFence(file: string, text: string): string {
  if (!/^(?:```|~~~)/m.test(text)) return text;
  const lines = text.split('\n');
  // An indented fence may be a part of a value.
  const fences = lines.flatMap((line, i) => (/^\S/.test(line) && FENCE.test(line) ? i : []));
  const [open, close, another] = fences;
  if (open === undefined) return text;
  if (another !== undefined) {
    throw new UsageError(`${file}:${another + 1}:1 the file has a second code block: remove it`);
  }
  // A single fence is the rest of a block that was copied in part.
  const isKept = (i: number): boolean => (close === undefined ? i !== open : open < i && i < close);
  return lines.map((line, i) => (isKept(i) ? line : '')).join('\n');
}

/** An error with a line for each of the first problems. */
export function listProblems<T>(
  problems: readonly T[],
  format: (problem: T) => string,
): UsageError {
  const lines = problems.slice(0, MAX_PROBLEMS).map(format);
  const more = problems.length - lines.length;
  if (more > 0)
    lines.push(
      `and ${more.toLocaleString('en')} more; at most ${MAX_PROBLEMS} problems are listed`,
    );
  return new UsageError(lines.join('\n'));
}

function* tokensOf(text: string, lines: LineCounter, at: ParsedYaml['at']): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    yield* parser.next(lexeme);
    // The stack also holds the document and the current scalar.
    if (parser.stack.length > MAX_DEPTH + 2) {
      throw new UsageError(
        at(parser.offset, `nested deeper than the limit of ${MAX_DEPTH} levels`),
      );
    }
  }
  yield* parser.end();
}

/** Syntax errors; without any, duplicate keys, dangling aliases and undecodable text. */
function problemsOf(document: Document, text: string, lines: LineCounter): YamlProblem[] {
  if (document.errors.length > 0) {
    const tab = text.search(/^ *\t/m);
    if (tab >= 0) return [[tab, 'this line is indented with a tab: use spaces']];
    return document.errors.map(({ pos, message }) => [pos[0], clipped(message)]);
  }
  const found: YamlProblem[] = [];
  /** An alias refers to the latest anchor of its name. */
  const anchors = new Map<string, Node>();
  const dangling = new Set<string>();
  const keepAnchor = (_: unknown, node: Node & { readonly anchor?: string }): void => {
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
  };
  visit(document, {
    Seq: keepAnchor,
    Map(key, node) {
      keepAnchor(key, node);
      const seen = new Map<unknown, number>();
      for (const { key: name } of node.items) {
        if (!isScalar(name)) continue;
        const offset = name.range?.[0] ?? 0;
        const first = seen.get(name.value);
        if (first === undefined) seen.set(name.value, offset);
        else
          found.push([
            offset,
            `"${clipped(String(name.value))}" is already set in line ${lines.linePos(first).line}: remove one of the two`,
          ]);
      }
    },
    Alias(_, node) {
      const { source, range } = node;
      const target = anchors.get(source);
      // The library would search the whole document for each alias.
      if (target !== undefined) Object.assign(node, { resolve: () => target });
      if (target !== undefined || dangling.has(source)) return;
      dangling.add(source);
      const name = clipped(source);
      const remedy = `*${name} refers to &${name}, which does not exist: write out its value`;
      found.push([range?.[0] ?? 0, remedy]);
    },
    Scalar(key, node) {
      keepAnchor(key, node);
      const { value, range } = node;
      if (typeof value !== 'string' || !value.includes('\ufffd')) return;
      found.push([range?.[0] ?? 0, 'the file is not in UTF-8: save it as UTF-8']);
    },
  });
  return found;
}

/** Shortens text from the file for a message. */
export function clipped(text: string, length = 200): string {
  return text.length > length ? `${text.slice(0, length)}…` : text;
}
