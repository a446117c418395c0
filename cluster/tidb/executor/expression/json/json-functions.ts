/** The JSON functions that ORMs emit. Source: TiDB `expression/builtin_json.go`. */

import { ER } from '../../../../../base/error-codes.ts';
import { SqlError } from '../../../../shared/errors.ts';
import { BIGINT, JSON_TYPE, LONGTEXT, type SqlType, TEXT } from '../../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../../context.ts';
import { type FunctionTable, unary, wrongCount } from '../call.ts';
import { toText } from '../coerce.ts';
import { computed, ofOne } from '../expression-constant.ts';
import type { Value } from '../value.ts';
import { toDocument, toJson } from './json-conversion.ts';
import {
  isScalar,
  type Json,
  type JsonObject,
  type JsonScalar,
  jsonType,
  parseJson,
  storedJson,
} from './json-document.ts';
import { containsJson } from './json-order.ts';
import { type JsonPath, parsePath } from './json-path.ts';
import { type PutMode, selectAll, selectOne, withoutValue, withValue } from './json-select.ts';

const ANY = Number.POSITIVE_INFINITY;

export const JSON_FUNCTIONS: FunctionTable = {
  JSON_ARRAY: [0, ANY, array],
  JSON_CONTAINS: [2, 3, contains],
  JSON_EXTRACT: [2, ANY, extract],
  JSON_INSERT: [3, ANY, put('json_insert', { replaces: false, inserts: true })],
  JSON_LENGTH: [1, 2, length],
  JSON_OBJECT: [0, ANY, object],
  JSON_REMOVE: [2, ANY, remove],
  JSON_REPLACE: [3, ANY, put('json_replace', { replaces: true, inserts: false })],
  JSON_SET: [3, ANY, put('json_set', { replaces: true, inserts: true })],
  JSON_TYPE: unary(typeName),
  JSON_UNQUOTE: unary(unquote),
};

/** The arguments of one call. Those that read a document or a path return undefined for NULL. */
class Arguments {
  constructor(
    private readonly args: readonly Compiled[],
    private readonly values: readonly Value[],
    private readonly ctx: StatementContext,
  ) {}

  document(at: number): Json | undefined {
    return this.read(at, toDocument);
  }

  text(at: number): string | undefined {
    return this.read(at, toText);
  }

  path(at: number): JsonPath | undefined {
    const { jsonPathRanges } = this.ctx.session.profile.sql;
    return this.read(at, (value, type) => parsePath(toText(value, type), jsonPathRanges));
  }

  /** The paths from the second argument on, `step` arguments apart. */
  paths(step: number): JsonPath[] | undefined {
    const paths: JsonPath[] = [];
    for (let at = 1; at < this.args.length; at += step) {
      const path = this.path(at);
      if (path === undefined) return undefined;
      paths.push(path);
    }
    return paths;
  }

  /** The first argument or, if the call has an argument `at`, its value at that path. */
  within(at: number): Json | undefined {
    const document = this.document(0);
    if (document === undefined || at >= this.args.length) return document;
    const path = this.path(at);
    return path && selectOne(document, path);
  }

  element(at: number): Json {
    return toJson(this.values[at] ?? null, (this.args[at] as Compiled).type);
  }

  private read<T>(at: number, convert: (value: NonNullable<Value>, type: SqlType) => T) {
    const value = this.values[at] ?? null;
    return value === null ? undefined : convert(value, (this.args[at] as Compiled).type);
  }
}

function call(type: SqlType, args: readonly Compiled[], body: (given: Arguments) => Value) {
  return computed(type, args, (ctx, chunk, row) => {
    const values = args.map((arg) => arg.evaluate(ctx, chunk, row));
    return body(new Arguments(args, values, ctx));
  });
}

function returningJson(args: readonly Compiled[], body: (given: Arguments) => Json | undefined) {
  return call(JSON_TYPE, args, (given) => {
    const result = body(given);
    return result === undefined ? null : storedJson(result);
  });
}

/** Throws 3144 or 3146 unless the leading arguments are JSON or character strings. */
function checkDocuments(name: string, args: readonly Compiled[], count = 1): void {
  for (const [at, { type }] of args.slice(0, count).entries()) {
    checkNotBinary(type);
    if (type.kind === 'string' || type.kind === 'null') continue;
    const text = `Invalid data type for JSON data in argument ${at + 1} to function ${name}`;
    throw new SqlError(
      ER.INVALID_TYPE_FOR_JSON,
      `${text}; a JSON string or JSON type is required.`,
    );
  }
}

/** Throws 3144 for a binary string. */
export function checkNotBinary({ bytes }: SqlType): void {
  if (bytes !== true) return;
  throw new SqlError(
    ER.INVALID_JSON_CHARSET,
    "Cannot create a JSON value from a string with CHARACTER SET 'binary'.",
  );
}

function array(args: readonly Compiled[]): Compiled {
  return returningJson(args, (given) => args.map((_, at) => given.element(at)));
}

function object(args: readonly Compiled[]): Compiled {
  if (args.length % 2 !== 0) throw wrongCount('json_object');
  for (const [at, { type }] of args.entries()) if (at % 2 === 0) checkNotBinary(type);
  return returningJson(args, (given) => {
    const members: JsonObject = new Map();
    for (let at = 0; at < args.length; at += 2) {
      const name = given.text(at);
      if (name === undefined) {
        throw new SqlError(
          ER.JSON_DOCUMENT_NULL_KEY,
          'JSON documents may not contain NULL member names.',
        );
      }
      members.set(name, given.element(at + 1));
    }
    return members;
  });
}

function extract(args: readonly Compiled[]): Compiled {
  checkDocuments('json_extract', args);
  return returningJson(args, (given) => {
    const document = given.document(0);
    const paths = document && given.paths(1);
    if (document === undefined || paths === undefined) return undefined;
    const found = paths.flatMap((path) => selectAll(document, path));
    const isList = paths.length > 1 || paths.some(({ selectsMany }) => selectsMany);
    return isList && found.length > 0 ? found : found[0];
  });
}

function put(name: string, mode: PutMode) {
  return (args: readonly Compiled[]): Compiled => {
    if (args.length % 2 === 0) throw wrongCount(name);
    return returningJson(args, (given) => {
      const document = given.document(0);
      const change = (json: Json, path: JsonPath, i: number): Json =>
        withValue(json, path, given.element(2 * i + 2), mode);
      return document && given.paths(2)?.reduce(change, document);
    });
  };
}

function remove(args: readonly Compiled[]): Compiled {
  return returningJson(args, (given) => {
    const document = given.document(0);
    return document && given.paths(1)?.reduce(withoutValue, document);
  });
}

function contains(args: readonly Compiled[]): Compiled {
  checkDocuments('json_contains', args, 2);
  return call(BIGINT, args, (given) => {
    const part = given.document(1);
    const whole = part && given.within(2);
    return part === undefined || whole === undefined ? null : Number(containsJson(whole, part));
  });
}

function length(args: readonly Compiled[]): Compiled {
  return call(BIGINT, args, (given) => {
    const json = given.within(1);
    if (json === undefined) return null;
    if (isScalar(json)) return 1;
    return Array.isArray(json) ? json.length : json.size;
  });
}

function typeName(arg: Compiled): Compiled {
  checkDocuments('json_type', [arg]);
  return ofOne(TEXT, arg, (value) => jsonType(toDocument(value, arg.type)));
}

function unquote(arg: Compiled): Compiled {
  const { type } = arg;
  checkNotBinary(type);
  if (type.kind !== 'string' && type.kind !== 'null') {
    throw new SqlError(
      ER.INCORRECT_TYPE,
      'Incorrect type for argument 1 in function json_unquote.',
    );
  }
  return ofOne(type.json === true ? LONGTEXT : TEXT, arg, (value) => {
    const text = toText(value, type);
    const isQuoted = text.length >= 2 && text.startsWith('"') && text.endsWith('"');
    return isQuoted ? (parseJson(text) as JsonScalar).text : text;
  });
}
