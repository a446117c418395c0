/**
 * # The layout of every result in a terminal
 *
 *     ✗ invalid: lost data; ledger on simulated TiDB v8.5.0, seed 7      the verdict
 *
 *     1) lost data                                      at 0:01:11.723   each failure, once
 *        Committed transfer #478 is not in the table.
 *        cause    tidb-1 sent none of its rows to the stores
 *        repeat   npx wavetank replay store/ledger/20270105T021700Z-7
 *
 *     money        ✗ lost data; 350 transfers checked                    the rows (`row-lines.ts`)
 *     report: store/ledger/20270105T021700Z-7/report.html                where to go on
 *
 * Only a command or a path is wider than the terminal, so that it can be copied. The names of rules
 * and all further violations are left to `--verbose` and the page.
 */
import type { VerdictKind } from '../../checker/checker.ts';
import { leadingHarms } from '../failures/describe.ts';
import { plainSentence, type ToldFailure } from '../failures/tell.ts';
import type { HarmSummary } from '../model/failure-group.ts';
import { abridged } from '../terminal/abridge.ts';
import { joined, oneLine, painted, type TextOptions } from '../terminal/terminal.ts';
import { fill } from '../terminal/wrap.ts';
import { asSentence } from '../wording/wording.ts';
import { RESULT_COLUMNS } from './row-lines.ts';

export interface FailureBlock extends ToldFailure {
  readonly verdict: VerdictKind;
  /** `corrupt data, new`. */
  readonly title: string;
  /** `seeds 41, 58`. */
  readonly place: string;
  /** Further labelled lines below the cause. */
  readonly facts?: readonly (readonly [label: string, text: string])[];
  /** The command that repeats it. */
  readonly command?: string;
}

/** Failures that are named without `--verbose`. */
export const FAILURES_NAMED = 4;
const INDENT = '   ';
const LABEL_COLUMNS = 9;
/** Characters of a sentence: about three lines for the worst failure, and two for the others. */
const ROOM = { worst: 215, other: 140, verbose: 1000 };

/** The parts of a result, with an empty line between them. Ends with a line feed. */
export function sections(...parts: readonly (readonly (string | false | undefined)[])[]): string {
  const texts = parts.map((lines) => joined(lines));
  return `${joined(texts, '\n\n')}\n`;
}

/** The lines of each failure, the worst first. A sentence that an earlier one has is left out. */
export function failureLines(blocks: readonly FailureBlock[], options: TextOptions): string[][] {
  const said = new Set<string>();
  return blocks.map((block, at) => {
    const { symptom, damage, cause, facts = [], command } = block;
    const once = (text: string, room: number): string => {
      const sentence = abridged(oneLine(text), options.verbose ? ROOM.verbose : room);
      const key = sentence.toLowerCase();
      if (said.has(key)) return '';
      said.add(key);
      return sentence;
    };
    const room = at === 0 ? ROOM.worst : ROOM.other;
    const story = [once(symptom, room), once(damage, room)].filter(Boolean).map(fullSentence);
    const labelled = [['cause', cause] as const, ...facts].flatMap(([label, text]) =>
      paragraph(once(text, room), label, options),
    );
    return [
      ...headingLines(block, at + 1, options),
      ...paragraph(story.join(' '), undefined, options),
      ...labelled,
      ...(command ? [INDENT + 'repeat'.padEnd(LABEL_COLUMNS) + command] : []),
    ];
  });
}

/** Damage to data leads a result even if it is accepted, and then no failure tells it. */
export function acceptedDamage(
  harms: readonly HarmSummary[],
  blocks: readonly FailureBlock[],
): string[] {
  return leadingHarms(harms)
    .flatMap(({ isExpected, cause }) => (isExpected ? plainSentence(cause) : []))
    .filter((sentence) => !blocks.some(({ symptom }) => symptom === sentence))
    .map((sentence) => fullSentence(abridged(sentence, ROOM.other)));
}

/** A command follows its purpose on the same line only if both fit. */
export function commandLines(purpose: string, command: string, options: TextOptions): string {
  const { columns = Number.POSITIVE_INFINITY } = options;
  const line = `${purpose}: ${command}`;
  if (line.length <= columns) return line;
  return [...fill(`${purpose}:`.split(' '), columns, '  '), `  ${command}`].join('\n');
}

/** `Text.`, unless it ends with a mark of its own. */
export function fullSentence(text: string): string {
  return asSentence(text) + (/[.!?…]"?$/.test(text) ? '' : '.');
}

function headingLines(block: FailureBlock, number: number, options: TextOptions): string[] {
  const { columns = RESULT_COLUMNS } = options;
  const [title, place] = [`${number}) ${oneLine(block.title)}`, oneLine(block.place)];
  const lines = fill(title.split(' '), columns, INDENT);
  const gap = Math.min(columns, RESULT_COLUMNS) - title.length - place.length;
  const heading = lines.map((line) => painted(options, block.verdict, line));
  if (place === '') return heading;
  if (gap >= 2) return [heading[0] + ' '.repeat(gap) + place];
  return [...heading, ...paragraph(place, undefined, options)];
}

function paragraph(text: string, label: string | undefined, options: TextOptions): string[] {
  if (text === '') return [];
  const { columns = Number.POSITIVE_INFINITY } = options;
  const start = INDENT + (label?.padEnd(LABEL_COLUMNS) ?? '');
  return fill(text.split(' '), columns - start.length, '').map(
    (line, at) => (at === 0 ? start : ' '.repeat(start.length)) + line,
  );
}
