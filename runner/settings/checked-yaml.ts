import { type Document, isMap, isNode, isSeq } from 'yaml';
import * as z from 'zod';
import { clipped, listProblems, MAX_PROBLEMS, parseYaml } from './parse-yaml.ts';
import { expectedFor, readScalar, type Scalar, suggestionFor } from './scalar.ts';

/**
 * Validates hand-written YAML against a schema. Each problem is one line that starts with
 * `file:line:column` and says what was expected.
 */

/** A location in a document: map keys and list indices. */
type Path = readonly PropertyKey[];

/**
 * The schema of a value that is written as a plain scalar.
 *
 * @param hintForList ends the message about a list in its place
 */
export function scalarSchema<T>(scalar: Scalar<T>, hintForList = ''): z.ZodType<T> {
  return z.unknown().transform((value, context): T => {
    const isScalar = ['string', 'number', 'bigint', 'boolean'].includes(typeof value);
    const parsed = isScalar ? readScalar(scalar, String(value)) : undefined;
    if (parsed !== undefined) return parsed;
    const otherHint = Array.isArray(value) ? hintForList : '';
    const hint = isScalar ? suggestionFor(scalar, String(value)) : otherHint;
    const message = `expected ${isScalar ? expectedFor(scalar, String(value)) : scalar.expected}, got ${show(value)}${hint}`;
    context.issues.push({ code: 'custom', message, input: value });
    return z.NEVER;
  });
}

/**
 * Parses and validates YAML. Throws a `UsageError` with one line for each problem.
 *
 * @param suggest says what to write instead of an unknown key
 * @param normalize may change the document before it is validated
 */
export function readCheckedYaml<T>(
  file: string,
  text: string,
  schema: z.ZodType<T>,
  suggest: SuggestKey = () => undefined,
  normalize?: (document: Document) => void,
): CheckedYaml<T> {
  const { document, at } = parseYaml(file, text, normalize);
  const locate = (path: Path, message: string): string =>
    at(offsetOf(document, path), path.length === 0 ? message : `${dotted(path)}: ${message}`);
  const result = schema.safeParse(document.toJS({ maxAliasCount: -1 }) ?? {});
  if (result.success) return { value: result.data, locate };
  const problems = result.error.issues.flatMap((issue) =>
    explain(issue, schema, document, suggest),
  );
  // Finding an offset scans the keys of its map, so only the problems that are listed are sorted.
  const listed = problems
    .splice(0, MAX_PROBLEMS)
    .sort((a, b) => offsetOf(document, a.path) - offsetOf(document, b.path));
  throw listProblems([...listed, ...problems], ({ path, message }) => locate(path, message));
}

/** The value, and a way to locate problems that later validation finds. */
export interface CheckedYaml<T> {
  readonly value: T;
  /** `file:line:column path: message`. */
  locate(path: Path, message: string): string;
}

type SuggestKey = (unknown: string, parent: Path) => string | undefined;

function explain(
  issue: z.core.$ZodIssue,
  schema: z.ZodType,
  document: Document,
  suggest: SuggestKey,
): { readonly path: Path; readonly message: string }[] {
  const { path } = issue;
  if (issue.code === 'unrecognized_keys') {
    const known = keysAt(schema, path).join(', ');
    return issue.keys.map((key, index) => {
      const near = index < MAX_PROBLEMS ? suggest(clipped(key), path) : undefined;
      const hint = near ?? `expected one of ${known}`;
      return { path: [...path, key], message: `unknown key "${clipped(key)}": ${hint}` };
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
  string: 'a string',
};

function keysAt(schema: z.ZodType, path: Path): string[] {
  let here: unknown = unwrapped(schema);
  for (const key of path) {
    if (here instanceof z.ZodObject) here = unwrapped(here.shape[String(key)]);
    else if (here instanceof z.ZodArray) here = unwrapped(here.element);
    else if (here instanceof z.ZodRecord) here = unwrapped(here.valueType);
  }
  return here instanceof z.ZodObject ? Object.keys(here.shape) : [];
}

function unwrapped(schema: unknown): unknown {
  if (schema instanceof z.ZodPipe) return unwrapped(schema.out);
  const isWrapped = schema instanceof z.ZodOptional || schema instanceof z.ZodDefault;
  return isWrapped ? unwrapped(schema.unwrap()) : schema;
}

/** The offset of a path's key, of its value in a list, or else of its nearest parent. */
function offsetOf(document: Document, path: Path): number {
  let node: unknown = document.contents;
  let offset = isNode(node) ? (node.range?.[0] ?? 0) : 0;
  for (const step of path) {
    // A key such as `2027` is a number in the document, and text in the path.
    const pair = isMap(node)
      ? node.items.find(({ key }) => String(key) === String(step))
      : undefined;
    const child = isSeq(node) && typeof step === 'number' ? node.items[step] : pair?.value;
    const place = pair?.key ?? child;
    // A schema may add a level that the file leaves out, as for a plan that is only a list.
    if (!isNode(place)) continue;
    offset = place.range?.[0] ?? offset;
    node = child;
  }
  return offset;
}

function dotted(path: Path): string {
  const parts = path.map((key) =>
    typeof key === 'number' ? `[${key}]` : `.${clipped(String(key))}`,
  );
  return parts.join('').replace(/^\./, '');
}

function show(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object') return 'a block of keys';
  return typeof value === 'string' ? `"${clipped(value)}"` : clipped(String(value));
}
