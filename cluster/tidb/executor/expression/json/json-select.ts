/** Reads and changes documents at paths. Source: TiDB `types/json_binary_functions.go`. */

import { ER } from '../../../../../base/error-codes.ts';
import { SqlError } from '../../../../shared/errors.ts';
import { isScalar, type Json, membersOf } from './json-document.ts';
import type { JsonPath, Leg } from './json-path.ts';

/** The values that a path selects, in document order. */
export function selectAll(document: Json, { legs }: JsonPath): Json[] {
  const found: Json[] = [];
  // Each `**` can reach a value in several ways.
  const visited = legs.map(() => new Set<Json>());
  const visit = (json: Json, step: number): void => {
    const leg = legs[step];
    if (leg === undefined) found.push(json);
    else if (leg.kind !== 'descendants') {
      for (const child of childrenAt(json, leg)) visit(child, step + 1);
    } else if (!visited[step]?.has(json)) {
      visited[step]?.add(json);
      visit(json, step + 1);
      for (const child of childrenOf(json)) visit(child, step);
    }
  };
  visit(document, 0);
  return [...new Set(found)];
}

function childrenOf(json: Json): readonly Json[] {
  if (isScalar(json)) return [];
  return Array.isArray(json) ? json : membersOf(json).map(([, value]) => value);
}

/** Anything but an array counts as an array of itself for `[0]` and `[0 to n]`. */
function childrenAt(json: Json, leg: Exclude<Leg, { kind: 'descendants' }>): readonly Json[] {
  if (leg.kind === 'member') {
    if (!(json instanceof Map)) return [];
    const child = json.get(leg.name);
    return leg.name === '*' ? childrenOf(json) : child === undefined ? [] : [child];
  }
  if (leg.kind === 'elements') return Array.isArray(json) ? json : [];
  const [from, to] = leg.kind === 'index' ? [leg.index, leg.index] : [leg.from, leg.to];
  if (!Array.isArray(json)) return from === 0 && to >= -1 ? [json] : [];
  const [first, last] = [fromStart(from, json), fromStart(to, json)];
  return first < 0 || last < first ? [] : json.slice(first, last + 1);
}

function fromStart(index: number, array: readonly Json[]): number {
  return index < 0 ? array.length + index : index;
}

/** The value at a path; undefined if there is none. Throws 3149. */
export function selectOne(document: Json, path: JsonPath): Json | undefined {
  if (!path.selectsMany) return selectAll(document, path)[0];
  const text = 'In this situation, path expressions may not contain the * and ** tokens';
  throw new SqlError(ER.INVALID_JSON_PATH_WILDCARD, `${text} or an array range.`);
}

/** Whether a change may replace an existing value, and whether it may add a missing one. */
export interface PutMode {
  readonly replaces: boolean;
  readonly inserts: boolean;
}

/** JSON_SET, JSON_INSERT and JSON_REPLACE for one path. Throws 3149. */
export function withValue(document: Json, path: JsonPath, value: Json, mode: PutMode): Json {
  const old = selectOne(document, path);
  if (old !== undefined) return mode.replaces ? replaced(document, old, value) : document;
  const { parent, leg } = lastStep(document, path);
  if (!mode.inserts || parent === undefined) return document;
  if (leg?.kind !== 'member') return replaced(document, parent, [parent].flat().concat([value]));
  if (!(parent instanceof Map)) return document;
  return replaced(document, parent, new Map(parent).set(leg.name, value));
}

/** JSON_REMOVE for one path. Throws 3149, 3153. */
export function withoutValue(document: Json, path: JsonPath): Json {
  if (path.legs.length === 0) {
    throw new SqlError(
      ER.JSON_VACUOUS_PATH,
      "The path expression '$' is not allowed in this context.",
    );
  }
  const old = selectOne(document, path);
  const { parent } = lastStep(document, path);
  if (old === undefined || parent === undefined || isScalar(parent)) return document;
  const rest = Array.isArray(parent)
    ? parent.filter((each) => each !== old)
    : new Map([...parent].filter(([, value]) => value !== old));
  return replaced(document, parent, rest);
}

function lastStep(document: Json, path: JsonPath) {
  const parent = selectOne(document, { ...path, legs: path.legs.slice(0, -1) });
  return { parent, leg: path.legs.at(-1) };
}

/** A copy of a document in which one node, found by its identity, is another. */
function replaced(json: Json, old: Json, next: Json): Json {
  if (json === old) return next;
  if (isScalar(json)) return json;
  if (Array.isArray(json)) return json.map((each) => replaced(each, old, next));
  return new Map([...json].map(([name, value]) => [name, replaced(value, old, next)]));
}
