/** Joins a unified diff with a coverage profile of Go. */
import { cached } from '../../../base/cached.ts';
import type { ChangedFile, DiffLine, MarkedDiff } from '../../../reports/model/change-coverage.ts';

/** Statements that run one after the other, with their first and last line. */
export interface Block {
  readonly from: number;
  readonly to: number;
}

interface CountedBlock extends Block {
  readonly hasRun: boolean;
}

/** By the import path of a file. */
export type Profile = ReadonlyMap<string, readonly CountedBlock[]>;

const BLOCK = /^(.+):(\d+)\.\d+,(\d+)\.\d+ (\d+) (\d+)$/gm;

/** A blank line, a comment, or only the brackets around code. */
const NO_CODE = /^.[\s{}(),]*(?:else\s*\{\s*)?(?:\/\/.*)?$/;

/** @param text the output of `go tool covdata textfmt` */
export function parseProfile(text: string): Profile {
  const files = new Map<string, CountedBlock[]>();
  for (const [, file = '', from, to, , count] of text.matchAll(BLOCK))
    cached(files, file, () => []).push({
      from: Number(from),
      to: Number(to),
      hasRun: count !== '0',
    });
  return files;
}

/** @param diff with git's prefixes `a/` and `b/` */
export function parseDiff(diff: string): MarkedDiff[] {
  return diff.split(/^diff --git /m).flatMap((section) => {
    const [, path] = /^\+\+\+ b\/(.+?)\t?$/m.exec(section) ?? [];
    const first = section.search(/^@@ /m);
    if (path === undefined || first < 0) return [];
    let next = 0;
    const texts = section
      .slice(first)
      .split(/\r?\n/)
      .filter((text) => /^[ +@-]/.test(text));
    const lines = texts.map((text) => {
      if (text.startsWith('@@')) next = Number(/\+(\d+)/.exec(text)?.[1]);
      return { text, number: /^[ +]/.test(text) ? next++ : next };
    });
    return { path, lines };
  });
}

/**
 * For each line of a diff, the blocks that execute its change. An added line belongs to the blocks
 * on it. A deletion belongs to those around the place where its lines were, unless added code
 * replaces it.
 */
export function blocksOfLines<B extends Block>({ lines }: MarkedDiff, blocks: readonly B[]): B[][] {
  const around = (from: number, to: number): B[] =>
    blocks.filter((block) => block.from <= from && block.to >= to);
  const isCode = ({ text }: DiffLine, sign: string): boolean =>
    text[0] === sign && !NO_CODE.test(text);
  const isReplaced = (at: number): boolean => {
    const end = lines.findIndex(({ text }, other) => other > at && !/^[+-]/.test(text));
    return lines.slice(at, end < 0 ? undefined : end).some((line) => isCode(line, '+'));
  };
  return lines.map((line, at) => {
    const { number } = line;
    if (isCode(line, '+')) return around(number, number);
    if (!isCode(line, '-') || isReplaced(at)) return [];
    const enclosing = around(number - 1, number);
    return enclosing.length > 0 ? enclosing : around(number, number);
  });
}

/** A changed line has run if any of its blocks has. */
export function withMarks(diff: MarkedDiff, blocks: readonly CountedBlock[]): MarkedDiff {
  const ofLines = blocksOfLines(diff, blocks);
  const lines = diff.lines.map((line, at): DiffLine => {
    const own = ofLines[at] ?? [];
    if (own.length === 0) return line;
    return { ...line, mark: own.some(({ hasRun }) => hasRun) ? 'ran' : 'missed' };
  });
  return { path: diff.path, lines };
}

export function summaryOf({ path, lines }: MarkedDiff, isInstrumented: boolean): ChangedFile {
  const numbers = (wanted: DiffLine['mark']): number[] => [
    ...new Set(lines.flatMap(({ mark, number }) => (mark === wanted ? number : []))),
  ];
  return { path, isInstrumented, ran: numbers('ran'), missed: numbers('missed') };
}
