/** Parses JSON paths such as `$.tags[0]`. Source: TiDB `types/json_path_expr.go`. */

import { ER } from '../../../../../base/error-codes.ts';
import { SqlError } from '../../../../shared/errors.ts';
import { encodeBytes } from '../bytes.ts';

/** One step of a path. A negative index counts from the end: -1 is `last`. */
export type Leg =
  /** `.name`, or `.*` for the name `*`. */
  | { readonly kind: 'member'; readonly name: string }
  | { readonly kind: 'index'; readonly index: number }
  | { readonly kind: 'range'; readonly from: number; readonly to: number }
  /** `[*]`. */
  | { readonly kind: 'elements' }
  /** `**`. */
  | { readonly kind: 'descendants' };

export interface JsonPath {
  readonly legs: readonly Leg[];
  /** It has a wildcard or a range, so it can select several values. */
  readonly selectsMany: boolean;
}

const IDENTIFIER = /^[A-Za-z_$\u0080-\uffff][\w$\u0080-\uffff]*$/;
const MAX_INDEX = 0xffff_ffff;

/**
 * Throws 3143.
 *
 * @param hasRanges this version knows `last` and `to`
 */
export function parsePath(text: string, hasRanges: boolean): JsonPath {
  return new PathParser(text, hasRanges).path();
}

class PathParser {
  private at = 0;
  private selectsMany = false;

  constructor(
    private readonly text: string,
    private readonly hasRanges: boolean,
  ) {}

  path(): JsonPath {
    if (this.match(/\s*\$\s*/y) === undefined) throw invalidPath(1);
    const legs: Leg[] = [];
    while (this.at < this.text.length) {
      legs.push(this.leg());
      this.match(/\s*/y);
    }
    if (legs.at(-1)?.kind === 'descendants') this.fail();
    return { legs, selectsMany: this.selectsMany };
  }

  private leg(): Leg {
    if (this.match(/\.\s*/y) !== undefined) return this.member();
    if (this.match(/\[\s*/y) !== undefined) {
      const leg = this.selection();
      if (this.match(/\s*.?/sy)?.trim() !== ']') this.fail();
      return leg;
    }
    if (this.match(/\*.?/sy) !== '**' || this.text[this.at] === '*') this.fail();
    return this.many({ kind: 'descendants' });
  }

  private member(): Leg {
    if (this.match(/\*/y) !== undefined) return this.many({ kind: 'member', name: '*' });
    const quoted = this.match(/"(?:[^"\\]|\\.)*"?/sy);
    const name = stringOf(quoted ?? `"${this.match(/[^\s.[*]*/y)}"`) ?? this.fail();
    if (quoted === undefined && !IDENTIFIER.test(name)) this.fail();
    return { kind: 'member', name };
  }

  private selection(): Leg {
    if (this.match(/\*/y) !== undefined) return this.many({ kind: 'elements' });
    const from = this.index();
    const isRange = this.hasRanges && this.match(/\s+to\s+/y) !== undefined;
    if (!isRange) return { kind: 'index', index: from };
    const to = this.index();
    if (from < 0 === to < 0 && from > to) this.fail();
    return this.many({ kind: 'range', from, to });
  }

  private index(): number {
    const start = this.at;
    const text = this.match(this.hasRanges ? /\d+(?=\D)|last(?:\s*-\s*\d+|(?!\s*-))/y : /\d+/y);
    const distance = Number(text?.replace(/\D/g, '') ?? Number.POSITIVE_INFINITY);
    if (distance <= MAX_INDEX) return text?.startsWith('last') ? -1 - distance : distance;
    this.at = start;
    return this.fail();
  }

  private many(leg: Leg): Leg {
    this.selectsMany = true;
    return leg;
  }

  private match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text)?.[0];
    this.at += found?.length ?? 0;
    return found;
  }

  private fail(): never {
    throw invalidPath(encodeBytes(this.text.slice(0, this.at)).length);
  }
}

function stringOf(quoted: string): string | undefined {
  try {
    return JSON.parse(quoted);
  } catch {
    return undefined;
  }
}

function invalidPath(position: number): SqlError {
  const place = `The error is around character position ${position}.`;
  return new SqlError(ER.INVALID_JSON_PATH, `Invalid JSON path expression. ${place}`);
}
