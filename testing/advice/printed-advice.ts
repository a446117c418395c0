/** Finds the commands and the flags with a value in what Wavetank has printed. */

import { stripVTControlCharacters } from 'node:util';
import { unquoted } from '../../base/format-command.ts';

/** A command after the name of the program, or a flag on its own. */
export interface PrintedAdvice {
  readonly isCommand: boolean;
  /** As a shell would pass them. Words of the sentence may follow those of a command. */
  readonly words: readonly string[];
}

/** A placeholder, a quoted part, or a character that is special neither in a shell nor in prose. */
const WORD = String.raw`(?:<[^<>\n]+>|'[^'\n]*'|(?<= )"[^"\n]*"|\\'|[^\s'"\`()[\]<>|&;#│\\])+`;
/** Without `npx`, the name is also a word of prose, and the prefix of every error. */
const PROGRAM = String.raw`npx wavetank|[/\\]cli\.[jt]s['"]?|(?<=(?<!^Usage): |\`)wavetank(?= [a-z])`;
const FLAG = String.raw`(?<=^|[\s(\`])(?=['"]?--[a-z][a-z-]*=)`;
const ADVICE = new RegExp(`(?:${PROGRAM})((?: ${WORD})+)|${FLAG}(${WORD})`, 'gm');
/** Punctuation that ends a clause, and not a path such as `..`. */
const END_OF_CLAUSE = /(?<=[^.=/])[.,:?]$/;

export function adviceIn(output: string): PrintedAdvice[] {
  if (!/wavetank|cli\.[jt]s|--/.test(output)) return [];
  return textsOf(stripVTControlCharacters(output)).flatMap((text) =>
    [...text.matchAll(ADVICE)].flatMap(([, command, flag = '']): PrintedAdvice[] => {
      if (command !== undefined) return [{ isCommand: true, words: wordsOf(command) }];
      // An error begins with the flag that it refuses: `--scale=1/3: expected …`.
      return flag.endsWith(':') ? [] : [{ isCommand: false, words: wordsOf(flag) }];
    }),
  );
}

/** The strings of a JSON result, whose escapes are no part of a command; or else the text. */
function textsOf(output: string): string[] {
  const texts: string[] = [];
  try {
    JSON.parse(output, (_, value: unknown) => typeof value === 'string' && texts.push(value));
    return texts;
  } catch {
    return [output];
  }
}

function wordsOf(line: string): string[] {
  const words = line.match(new RegExp(WORD, 'g')) ?? [];
  const last = words.findIndex((word) => END_OF_CLAUSE.test(word));
  return words
    .slice(0, last < 0 ? undefined : last + 1)
    .map((word) => unquoted(word.replace(END_OF_CLAUSE, '')));
}
