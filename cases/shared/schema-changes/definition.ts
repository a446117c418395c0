/** The definition that a table must have while several schema changes overlap. */
import { cached } from '../../../base/cached.ts';

export const PARTITIONS = 'partitions';
/** The definition of a part that the table does not have. */
export const MISSING = 'nothing';

/** The parts of a table by name, such as `column val` or `index by_value`, each in one spelling. */
export type TableParts = ReadonlyMap<string, string>;

/** What SHOW CREATE TABLE adds to the text of ALTER TABLE, or leaves out of it. */
const SPELLINGS: readonly (readonly [RegExp, string])[] = [
  [/\/\*!\d+ (invisible) \*\//, '$1'],
  [/\/\*.*?\*\/|[`'"]| default null| global$| (?:character set|collate) \w+/g, ''],
  [/(?<=int)\(\d+\)|(?<=decimal\(\d+),0|(?<=,) /g, ''],
  [/^((?:unique |primary )?)key /, '$1index '],
  [/[\s,]+$/, ''],
];

/** The name and the definition of a column or an index. */
export function partOf(text: string): [name: string, definition: string] {
  const definition = SPELLINGS.reduce(
    (rest, [spelling, by]) => rest.replace(spelling, by),
    text.trim().toLowerCase(),
  );
  const index = /^(?:unique )?(primary index|index \w+)/.exec(definition)?.[1];
  return [index ?? `column ${definition.split(' ')[0]}`, definition];
}

/** Undefined if the text is no result of SHOW CREATE TABLE. */
export function partsOfTable(shown: string): TableParts | undefined {
  const [, body, options = ''] = /^CREATE TABLE .*?\(\n(.*?)\n\)(.*)/s.exec(shown) ?? [];
  if (body === undefined) return undefined;
  const parts = new Map(body.split('\n').map(partOf));
  const count = /PARTITIONS (\d+)/.exec(options)?.[1] ?? options.match(/PARTITION [`"]/g)?.length;
  if (count !== undefined) parts.set(PARTITIONS, String(count));
  return parts;
}

interface PartState {
  /** The definitions that it can have now. */
  possible: Set<string>;
  /** Those of statements without a response, which may take effect at any later time. */
  readonly delayed: Set<string>;
  running: number;
  /** The step at which a statement on it last began or ended. */
  step: number;
}

export interface AlterEnding {
  readonly isApplied: boolean;
  readonly hasLostAttempt: boolean;
}

export class ExpectedDefinition {
  /** Counts the beginnings and endings of statements. */
  step = 0;
  private readonly parts = new Map<string, PartState>();

  constructor(private readonly initial: TableParts) {}

  /** Notes an ALTER TABLE that gives a part this definition. Returns the function for its end. */
  begin(name: string, definition: string): (ending: AlterEnding) => void {
    const part = this.stateOf(name);
    const wasIdle = part.running++ === 0;
    const begun = ++this.step;
    part.step = begun;
    return ({ isApplied, hasLostAttempt }) => {
      // Statements that overlap take effect in either order.
      if (isApplied && wasIdle && part.step === begun) part.possible.clear();
      if (isApplied) part.possible.add(definition);
      if (hasLostAttempt) part.delayed.add(definition);
      part.running--;
      part.step = ++this.step;
    };
  }

  /**
   * The first part that differs, of those that no statement has changed during the query.
   *
   * @param step that from before the query
   */
  differenceIn(shown: TableParts, step: number): string | undefined {
    for (const name of new Set([...this.initial.keys(), ...this.parts.keys(), ...shown.keys()])) {
      const { possible, delayed, running, step: changed } = this.stateOf(name);
      const observed = shown.get(name) ?? MISSING;
      // Each repetition of ADD PARTITION adds another.
      const isOpen = running > 0 || changed > step || (name === PARTITIONS && delayed.size > 0);
      if (isOpen || possible.has(observed) || delayed.has(observed)) continue;
      return `${name}: expected ${[...possible].join(' or ')}, found ${observed}`;
    }
    return undefined;
  }

  private stateOf(name: string): PartState {
    return cached(this.parts, name, () => ({
      possible: new Set([this.initial.get(name) ?? MISSING]),
      delayed: new Set<string>(),
      running: 0,
      step: 0,
    }));
  }
}
