import { type Document, isMap, isNode, LineCounter, type Node, parseDocument, visit } from 'yaml';
import * as z from 'zod';
import { readScalar, type Scalar } from './scalar.ts';
import { UsageError } from './usage-error.ts';

/**
 * YAML that a person wrote, checked against a schema. Every complaint is one line that starts with
 * `file:line:column` and says what was expected, because a person will go there and change it.
 */

/** A place in a document: keys of maps, indices of lists. */
type Path = readonly PropertyKey[];

/** The schema of one value that stands in the file as a plain scalar. */
export function scalarSchema<T>(scalar: Scalar<T>): z.ZodType<T> {
  return z.unknown().transform((value, context): T => {
    const isScalar = ['string', 'number', 'bigint', 'boolean'].includes(typeof value);
    const parsed = isScalar ? readScalar(scalar, String(value)) : undefined;
    if (parsed !== undefined) return parsed;
    const message = `expected ${scalar.expected}, got ${show(value)}`;
    context.issues.push({ code: 'custom', message, input: value });
    return z.NEVER;
  });
}

/**
 * Reads a text as YAML; throws a `UsageError` with one line for each thing that is wrong.
 *
 * @param meant the key that a person may mean by an unknown one
 */
export function readCheckedYaml<T>(
  file: string,
  text: string,
  schema: z.ZodType<T>,
  meant: KeyMeant = () => undefined,
): CheckedYaml<T> {
  const lineCounter = new LineCounter();
  // Whole numbers as bigint: a seed has more digits than a double can hold.
  const document = parseDocument(text, { lineCounter, prettyErrors: false, intAsBigInt: true });
  const complain = (offset: number, message: string): string => {
    const { line, col } = lineCounter.linePos(offset);
    return `${file}:${line}:${col} ${message}`;
  };
  const locate = (path: Path, message: string): string =>
    complain(offsetOf(document, path), path.length === 0 ? message : `${dotted(path)}: ${message}`);
  const unreadable = unreadableParts(document, text);
  if (unreadable.length > 0) {
    throw new UsageError(unreadable.map(([at, message]) => complain(at, message)).join('\n'));
  }
  const result = schema.safeParse(document.toJS({ maxAliasCount: -1 }) ?? {});
  if (result.success) return { value: result.data, locate };
  const complaints = result.error.issues
    .flatMap((issue) => explain(issue, schema, document, meant))
    .sort((a, b) => offsetOf(document, a.path) - offsetOf(document, b.path));
  throw new UsageError(complaints.map(({ path, message }) => locate(path, message)).join('\n'));
}

/** Errors of YAML; else nodes that it accepts and no person can read: offset, and remedy. */
function unreadableParts(document: Document, text: string): [offset: number, message: string][] {
  if (document.errors.length > 0) {
    const tab = text.search(/^ *\t/m);
    if (tab >= 0) return [[tab, 'this line is indented with a tab: use spaces']];
    return document.errors.map(({ pos, message }) => [pos[0], message]);
  }
  const found: [number, string][] = [];
  /** The latest value of each name: an alias stands for the one before it. */
  const named = new Map<string, Node>();
  const gone = new Set<string>();
  const keep = (_: unknown, node: Node & { readonly anchor?: string }): void => {
    if (node.anchor !== undefined) named.set(node.anchor, node);
  };
  visit(document, {
    Collection: keep,
    Alias(_, node) {
      const { source, range } = node;
      const meant = named.get(source);
      // The library would look through the whole document for each of them.
      if (meant !== undefined) Object.assign(node, { resolve: () => meant });
      if (meant !== undefined || gone.has(source)) return;
      gone.add(source);
      const remedy = `*${source} refers to &${source}, which does not exist: write out its value`;
      found.push([range?.[0] ?? 0, remedy]);
    },
    Scalar(key, node) {
      keep(key, node);
      const { value, range } = node;
      if (typeof value !== 'string' || !value.includes('\ufffd')) return;
      found.push([range?.[0] ?? 0, 'the file is not in UTF-8: save it as UTF-8']);
    },
  });
  return found;
}

/** The value, and a way to complain about a part of it later, when more is known. */
export interface CheckedYaml<T> {
  readonly value: T;
  /** `file:line:column path: message`. */
  locate(path: Path, message: string): string;
}

type KeyMeant = (unknown: string) => string | undefined;

function explain(
  issue: z.core.$ZodIssue,
  schema: z.ZodType,
  document: Document,
  meant: KeyMeant,
): { readonly path: Path; readonly message: string }[] {
  const { path } = issue;
  if (issue.code === 'unrecognized_keys') {
    const known = keysAt(schema, path).join(', ');
    return issue.keys.map((key) => {
      const near = meant(key);
      const hint = near === undefined ? `expected one of ${known}` : `did you mean ${near}?`;
      return { path: [...path, key], message: `unknown key "${key}": ${hint}` };
    });
  }
  if (issue.code === 'invalid_key') return issue.issues.map(({ message }) => ({ path, message }));
  if (issue.code !== 'invalid_type') return [{ path, message: issue.message }];
  const node = document.getIn(path);
  const got = show(isNode(node) ? node.toJSON() : node);
  return [{ path, message: `expected ${TYPES[issue.expected] ?? issue.expected}, got ${got}` }];
}

const TYPES: Readonly<Record<string, string>> = {
  object: 'a block of keys',
  record: 'a block of keys',
  array: 'a list',
  string: 'a text',
};

function keysAt(schema: z.ZodType, path: Path): string[] {
  let here: unknown = unwrapped(schema);
  for (const key of path) {
    if (here instanceof z.ZodObject) here = unwrapped(here.shape[String(key)]);
    else if (here instanceof z.ZodArray) here = unwrapped(here.element);
  }
  return here instanceof z.ZodObject ? Object.keys(here.shape) : [];
}

function unwrapped(schema: unknown): unknown {
  return schema instanceof z.ZodOptional ? unwrapped(schema.unwrap()) : schema;
}

/** Where a path's key stands, or its value in a list, or the nearest thing above it. */
function offsetOf(document: Document, path: Path): number {
  const parent = path.length <= 1 ? document.contents : document.getIn(path.slice(0, -1), true);
  const pair = isMap(parent)
    ? parent.items.find(({ key }) => isNode(key) && String(key) === String(path.at(-1)))
    : undefined;
  const value = path.length === 0 ? document.contents : document.getIn(path, true);
  const place = [pair?.key, value, parent].find((node) => isNode(node) && node.range);
  return isNode(place) && place.range ? place.range[0] : 0;
}

function dotted(path: Path): string {
  const parts = path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`));
  return parts.join('').replace(/^\./, '');
}

function show(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object') return 'a block of keys';
  return typeof value === 'string' ? `"${value}"` : String(value);
}
