/**
 * Runs the commands of the README, of the manual and of `--help` that show no output, in an installed
 * copy. Only their time is shortened. Those that need the reader's own servers are only parsed, by
 * `../commands.test.ts` and `commands/help/help.test.ts`.
 */

import { cpSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { groupBy } from '../../../base/group-by.ts';
import { pageOf } from '../../../commands/help/help.ts';
import { EXIT } from '../../../runner/store/exit-code.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { ALL_OPTIONS, wholeProgram } from '../../../testing/commands/whole-program.ts';
import { Projects } from '../guides/project.ts';
import { Terminal } from '../guides/terminal.ts';
import { pages } from '../pages.ts';
import { shellLines } from '../shell-lines.ts';
import { preparationsFor, prepareReader } from './reader-files.ts';

/** Real servers, Redis, their findings and results, or a shell that the machine may lack. */
const NEEDS_OTHERS = /(?<!init )--target|--queue|findings\/|report base branch|\| source/;

const SHORTER: readonly (readonly [long: RegExp, short: string])[] = [
  [/--run-time[= ]\S+/, '--run-time 3s'],
  [/--for \S+/, '--for 3s'],
  [/--ledger-age \S+/, '--ledger-age 5m'],
  [/@2h/, '@1s'],
  [/@0:12:30/, '@0:00:12'],
  [/--at 90s/, '--at 1s'],
  [/--budget \S+/, ''],
  [/ shrink\b.*/, '$& --budget 3s'],
  [/ run (?!.*--(?:run-time|for) ).*/, '$& --run-time 3s'],
  [/ soak(?! merge)(?!.*--for ).*/, '$& --for 3s'],
  [/reproduce 32624$/, '$& --quick'],
];

const overview = (await wavetankIn(tmpdir(), '--help')).stdout;
const commandNames = wholeProgram(() => {}).commands.flatMap((each) => [each, ...each.commands]);

const PRINTED = [
  ...pages().flatMap(({ name, text }) => shellLines(text).map(({ text }) => ({ name, text }))),
  ...(overview.match(/(?<=^ {2})npx wavetank .*/gm) ?? []).map((text) => ({
    name: '--help',
    text,
  })),
  ...commandNames.flatMap((command) =>
    pageOf(command.name(), ALL_OPTIONS).examples.map((example) => ({
      name: `${command.name()} --help`,
      text: `npx wavetank ${example}`,
    })),
  ),
].filter(({ text }) => text.startsWith('npx wavetank ') && !NEEDS_OTHERS.test(text));

let projects: Projects;
let prepared: string;
let failedRun: string;

beforeAll(async () => {
  projects = await Projects.install(inject('tarball'));
  prepared = projects.create();
  failedRun = await prepareReader(prepared, new Terminal(prepared, 0, 'quick'));
});

afterAll(() => projects.remove());

function asRun(printed: string): string {
  const shortened = SHORTER.reduce((text, [long, short]) => text.replace(long, short), printed);
  // Node 20 cannot load a case in TypeScript, as the manual says.
  return shortened.replace(/\d{8}T\d{6}Z-7/, failedRun).replaceAll(/(my-\w+)\.ts/g, '$1.mjs');
}

function allowedExits(printed: string): number[] {
  // The reader's last run has failed.
  if (/--bug|check last/.test(printed)) return [EXIT.valid, EXIT.invalid];
  // A limit on wall time may end a command early, and the manual runs only one of its shards.
  const mayBeCut = /--(?:for|budget) |shard-\*/.test(asRun(printed));
  return mayBeCut ? [EXIT.valid, EXIT.unknown] : [EXIT.valid];
}

test.for([...groupBy(PRINTED, ({ name }) => name)])('the commands of %s work', async ([, all]) => {
  const folder = projects.create();
  cpSync(prepared, folder, { recursive: true, filter: (path) => !path.endsWith('node_modules') });

  for (const [command, printed] of new Map(all.map(({ text }) => [asRun(text), text]))) {
    const terminal = new Terminal(folder, 0, 'quick');
    for (const earlier of preparationsFor(command)) await terminal.run(earlier);
    if (command.includes(' serve')) {
      await terminal
        .serve(`${command} --port 0`, 'Ctrl-C stops it')
        .finally(() => terminal.close());
      continue;
    }
    const { exitCode, output, stderr } = await terminal.run(command);
    expect.soft(allowedExits(printed), `$ ${command}\n${output}${stderr}`).toContain(exitCode);
  }
});
