/** Joins a unified diff with a coverage profile of Go. */
import { cached } from '../../../base/cached.ts';
import type { ChangedFile, DiffLine, MarkedDiff } from '../../../reports/model/change-coverage.ts';

/** Statements that run one after the other, with their first and last line. */
interface Block {
  readonly from: number;
  readonly to: number;
  readonly hasRun: boolean;
}

/** By the import path of a file. */
export type Profile = ReadonlyMap<string, readonly Block[]>;

const BLOCK = /^(.+):(\d+)\.\d+,(\d+)\.\d+ (\d+) (\d+)$/gm;

/** A blank line, a comment, or only the brackets around code. */
const NO_CODE = /^.[\s{}(),]*(?:else\s*\{\s*)?(?:\/\/.*)?$/;

/** @param text the output of `go tool covdata textfmt` */
export function parseProfile(text: string): Profile {
  const files = new Map<string, Block[]>();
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
 * An added line has run if any block on it has. A deletion has run if the place where its lines
 * were has, unless added code replaces it.
 */
export function withMarks({ path, lines }: MarkedDiff, blocks: readonly Block[]): MarkedDiff {
  const markOf = (from: number, to: number): DiffLine['mark'] => {
    const around = blocks.filter((block) => block.from <= from && block.to >= to);
    if (around.length === 0) return undefined;
    return around.some(({ hasRun }) => hasRun) ? 'ran' : 'missed';
  };
  const isCode = ({ text }: DiffLine, sign: string): boolean =>
    text[0] === sign && !NO_CODE.test(text);
  const isReplaced = (at: number): boolean => {
    const end = lines.findIndex(({ text }, other) => other > at && !/^[+-]/.test(text));
    return lines.slice(at, end < 0 ? undefined : end).some((line) => isCode(line, '+'));
  };
  const marked = lines.map((line, at) => {
    const { number } = line;
    const isDeletion = isCode(line, '-') && !isReplaced(at);
    const ofPlace = (): DiffLine['mark'] => markOf(number - 1, number) ?? markOf(number, number);
    const mark = isCode(line, '+') ? markOf(number, number) : isDeletion ? ofPlace() : undefined;
    return mark ? { ...line, mark } : line;
  });
  return { path, lines: marked };
}

export function summaryOf({ path, lines }: MarkedDiff, isInstrumented: boolean): ChangedFile {
  const numbers = (wanted: DiffLine['mark']): number[] => [
    ...new Set(lines.flatMap(({ mark, number }) => (mark === wanted ? number : []))),
  ];
  return { path, isInstrumented, ran: numbers('ran'), missed: numbers('missed') };
}
