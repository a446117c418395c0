/**
 * Passes printed advice through the parsers that a user's command would meet: the one for the
 * command line, those for the values of flags, and the one for the settings of a run. Nothing is
 * executed, and no file is read.
 */

import { type Command, CommanderError } from 'commander';
import { UsageError } from '../../base/usage-error.ts';
import { readArguments } from '../../commands/flags/arguments.ts';
import { HELP_ALL } from '../../commands/help/help.ts';
import { LIST_KINDS } from '../../commands/list/list-kinds.ts';
import { camelCased, parseFlag, parseSettings } from '../../runner/request/parse-flags.ts';
import { isForeign } from '../../runner/settings/case-name.ts';
import { rejectIneffective } from '../../runner/settings/fates.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { durationOf, MAX_UNKNOWN, type Scalar } from '../../runner/settings/scalar.ts';
import { oneNamed } from '../../runner/settings/suggest.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { SEED_RANGE, SHARD } from '../../runner/soak/folder/soak-seeds.ts';
import { RUN_TIME_RANGE } from '../../runner/soak/swarm-run-time.ts';
import { wholeProgram } from '../commands/whole-program.ts';
import { FLAG_PARSERS } from './flag-parsers.ts';
import { adviceIn, type PrintedAdvice } from './printed-advice.ts';

type GivenFlags = Record<string, string>;

/** Text that the reader has to replace. */
const PLACEHOLDER = /<.*>|…|\$|host:port/;

/** The values that are not settings of a run, by their placeholder in the flag's definition. */
const OTHER_VALUES: Readonly<Record<string, Scalar<unknown>>> = {
  '<duration>': durationOf(0),
  '--run-time <a..b>': RUN_TIME_RANGE,
  '--seeds': SEED_RANGE,
  '--shard': SHARD,
  '--max-unknown': MAX_UNKNOWN,
};

/** Parsing leaves its values in a program, so this one only has the definitions. */
const DEFINITIONS = wholeProgram(() => {});

/** The verdicts so far: most advice is printed many times. */
const refusals = new Map<string, string | undefined>();

/**
 * Throws if the output has advice that Wavetank refuses.
 *
 * @param given the arguments of the command that printed it, which an error may quote
 */
export function assertAdviceIsAccepted(outputs: readonly string[], given: readonly string[]): void {
  const refused = outputs.flatMap((output) => refusedAdviceIn(output, given));
  if (refused.length > 0) throw new Error(`printed advice is refused:\n${refused.join('\n')}`);
}

/** Each refused piece of advice, with the reason. */
export function refusedAdviceIn(output: string, given: readonly string[] = []): string[] {
  const isQuotation = ({ isCommand, words: [flag = ''] }: PrintedAdvice): boolean =>
    !isCommand &&
    given.some((arg) => [arg, `-${arg}`, `${flag.split('=')[0]}=${arg}`].includes(flag));
  return adviceIn(output).flatMap((advice) => {
    if (isQuotation(advice)) return [];
    const text = advice.words.join(' ');
    if (!refusals.has(text)) refusals.set(text, refusalOf(advice));
    const refusal = refusals.get(text);
    return refusal === undefined ? [] : `${text}: ${refusal}`;
  });
}

function refusalOf({ isCommand, words }: PrintedAdvice): string | undefined {
  if (isCommand) return problemOf(() => parseCommand(withoutProse(words)));
  const [name = '', value = ''] = words[0]?.split(/=(.*)/s) ?? [];
  // Any command that has the flag may be meant. Other programs have flags too.
  const problems = DEFINITIONS.commands
    .filter(({ options }) => options.some(({ long }) => long === name))
    .map((command) =>
      problemOf(() => parseValues(command, { [camelCased(name.slice(2))]: value })),
    );
  return problems.includes(undefined) ? undefined : problems[0];
}

function problemOf(parse: () => void): string | undefined {
  try {
    parse();
    return undefined;
  } catch (error) {
    // Help and version arrive as errors too, with code 0.
    if (error instanceof CommanderError && error.exitCode === 0) return undefined;
    if (error instanceof CommanderError || error instanceof UsageError) return error.message;
    throw error;
  }
}

/** A sentence may go on after a command: at a plain word for which the command has no place. */
function withoutProse(words: readonly string[]): readonly string[] {
  const command = DEFINITIONS.commands.find((each) => each.name() === words[0]);
  if (command === undefined || command.commands.some((each) => each.name() === words[1]))
    return words;
  const { options, registeredArguments: declared } = command;
  let room = declared.at(-1)?.variadic ? Infinity : declared.length;
  for (let at = 1; at < words.length; at++) {
    const word = words[at] ?? '';
    if (options.some(({ long, required }) => required && long === word)) at++;
    else if (word.startsWith('-')) room = 0;
    else if (room-- <= 0 && /^[a-z]+$/i.test(word)) return words.slice(0, at);
  }
  return words;
}

function parseCommand(words: readonly string[]): void {
  const program = wholeProgram(() => {}, words.includes(HELP_ALL));
  const commands = program.commands.flatMap((each) => [each, ...each.commands]);
  for (const each of [program, ...commands]) each.configureOutput({ writeOut() {}, writeErr() {} });
  for (const command of commands) command.action(() => parseRequest(command));
  const { args, ignored } = readArguments(words);
  if (ignored.length > 0) throw new UsageError(`it ignores ${ignored.join(' ')}`);
  program.parse(args, { from: 'user' });
}

function parseRequest(command: Command): void {
  const name = command.name();
  const flags = command.optsWithGlobals<GivenFlags>();
  parseValues(name === 'merge' ? (command.parent ?? command) : command, flags);
  const [subject] = command.args;
  if (subject === undefined || PLACEHOLDER.test(subject)) return;
  if (name === 'list') oneNamed('list', subject, Object.keys(LIST_KINDS));
  if (command.registeredArguments[0]?.name() !== 'case' || isForeign(subject)) return;
  // A soak generates the settings that its flags leave open, so only its case is checked.
  const settings = name === 'soak' ? {} : parseSettings(withoutPlaceholders(flags));
  rejectIneffective({ case: subject, target: targetOf(settings) }, settings);
  resolveOptions(subject, settings, () => '1');
}

function parseValues(command: Command, given: GivenFlags): void {
  const flags = withoutPlaceholders(given);
  for (const option of command.options) {
    const scalar = Object.entries(OTHER_VALUES).find(([part]) => option.flags.includes(part))?.[1];
    if (scalar !== undefined) parseFlag(option.name(), scalar, flags[option.attributeName()]);
  }
  const parseOwn = FLAG_PARSERS[command.name()];
  if (parseOwn !== undefined) parseOwn(flags);
  else parseSettings(command.name() === 'soak' ? { ...flags, runTime: undefined } : flags);
}

function withoutPlaceholders(flags: GivenFlags): GivenFlags {
  return Object.fromEntries(Object.entries(flags).filter(([, value]) => !PLACEHOLDER.test(value)));
}
