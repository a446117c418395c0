/**
 * The steps of a guide, read from its Markdown:
 *
 * - A `console` block has `$ command` lines, each followed by its output. An exit code other than 0
 *   is shown as `[exit 1]`.
 * - `<!-- file: pay.ts -->` before a block writes it to that file. With `from <path>`,
 *   `npm run docs` keeps the block equal to that file of the repository.
 * - `<!-- excerpt: FIRST .. LAST -->` shows the output from the first line that contains FIRST to
 *   the next one that contains LAST.
 * - `<!-- background: TEXT -->` leaves a server running once a line of its output contains TEXT.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../package-root.ts';

export type GuideStep = FileStep | CommandStep;

interface FileStep {
  readonly kind: 'file';
  readonly name: string;
  readonly text: string;
}

export interface CommandStep {
  readonly kind: 'command';
  readonly command: string;
  /** The output that the page has, with a newline after each line. */
  readonly shown: string;
  /** Offset of `shown` in the page. */
  readonly at: number;
  readonly excerpt?: readonly [first: string, last: string];
  readonly readyAt?: string;
}

const BLOCK = /^(?:<!-- (file|excerpt|background): ([^\n]*) -->\n)?```(\w*)\n(.*?)^```$/gms;
/** A command may continue after a backslash. */
const COMMAND = /^\$ ((?:.*\\\n)*.*)\n((?:(?!\$ ).*\n)*)/gm;
const COPIED_FILE = /^(<!-- file: \S+ from (\S+) -->\n```\w*\n).*?^```$/gms;

export function stepsOf(page: string): GuideStep[] {
  return [...page.matchAll(BLOCK)].flatMap((block): GuideStep[] => {
    const [whole, marker, value = '', language, text = ''] = block;
    if (marker === 'file') return [{ kind: 'file', name: value.replace(/ from .*/, ''), text }];
    if (language !== 'console') return [];
    const start = block.index + whole.length - '```'.length - text.length;
    const [first = '', last = ''] = value.split(' .. ');
    return [...text.matchAll(COMMAND)].map(({ 0: all, 1: command = '', 2: shown = '', index }) => ({
      kind: 'command',
      command,
      shown,
      at: start + index + all.length - shown.length,
      ...(marker === 'excerpt' && { excerpt: [first, last] }),
      ...(marker === 'background' && { readyAt: value }),
    }));
  });
}

export function commandsOf(page: string): CommandStep[] {
  return stepsOf(page).filter((step) => step.kind === 'command');
}

/** All of the output if it lacks the lines, so that the comparison shows what came instead. */
export function excerpt(output: string, { excerpt: ends }: CommandStep): string {
  if (ends === undefined) return output;
  const lines = output.split('\n');
  const first = lines.findIndex((line) => line.includes(ends[0]));
  const last = lines.findIndex((line, i) => i >= first && line.includes(ends[1]));
  return first < 0 || last < 0 ? output : `${lines.slice(first, last + 1).join('\n')}\n`;
}

/** The page with other output below some of its commands. */
export function withOutputs(page: string, outputOf: (step: CommandStep) => string): string {
  return commandsOf(page).reduceRight(
    (text, step) =>
      text.slice(0, step.at) + outputOf(step) + text.slice(step.at + step.shown.length),
    page,
  );
}

/** The page with the current text of the files that it copies from the repository. */
export function withCopiedFiles(page: string): string {
  return page.replaceAll(
    COPIED_FILE,
    (_, head: string, path: string) =>
      `${head}${readFileSync(join(packageRoot(), path), 'utf8')}\`\`\``,
  );
}
