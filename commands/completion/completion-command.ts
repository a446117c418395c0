import type { Command, Option } from 'commander';
import { oneNamed } from '../../runner/settings/suggest.ts';
import { EXIT } from '../../runner/store/exit-code.ts';

const SCRIPTS = {
  bash: bashScript,
  // Zsh can load bash completions.
  zsh: (program: Command) => `autoload -U +X bashcompinit && bashcompinit\n${bashScript(program)}`,
  fish: fishScript,
} as const;

/** `wavetank completion bash`: prints a script that completes commands and flags. */
export async function completionCommand(shell: string, _flags: unknown, program: Command) {
  const shells = Object.keys(SCRIPTS) as (keyof typeof SCRIPTS)[];
  process.stdout.write(SCRIPTS[oneNamed('shell', shell, shells)](program));
  return EXIT.valid;
}

function optionsOf({ options }: Command): Option[] {
  return options.filter(({ hidden }) => !hidden);
}

function bashScript({ commands }: Command): string {
  const cases = commands.map((command) => {
    const flags = optionsOf(command).map(({ long }) => long ?? '');
    const words = [...command.commands.map((each) => each.name()), ...flags];
    return `    ${command.name()}) words='${words.join(' ')}' ;;\n`;
  });
  const names = commands.map((command) => command.name()).join(' ');
  return `_wavetank() {
  local words='${names}'
  (( COMP_CWORD > 1 )) && case "\${COMP_WORDS[1]}" in
${cases.join('')}  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _wavetank wavetank
`;
}

function fishScript({ commands }: Command): string {
  const lines = commands.flatMap((command) => {
    const name = command.name();
    const flags = optionsOf(command).map(({ long, required, description }) => {
      const flag = `-l ${long?.slice(2)}${required ? ' -r' : ''}`;
      return `complete -c wavetank -n '__fish_seen_subcommand_from ${name}' ${flag} -d ${quoted(description)}`;
    });
    const what = `-a ${name} -d ${quoted(command.description())}`;
    return [`complete -c wavetank -f -n __fish_use_subcommand ${what}`, ...flags];
  });
  return `${lines.join('\n')}\n`;
}

/** Quotes a string for fish, in which only these two characters need escaping. */
function quoted(text: string): string {
  return `'${text.replace(/[\\']/g, '\\$&')}'`;
}
