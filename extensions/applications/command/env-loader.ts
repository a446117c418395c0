/**
 * `dotenv` and `env-cmd` load variables, and start a command as a child process, which would be
 * outside the simulation. Their flags, file formats and precedence differ between versions. So the
 * installed program runs up to that start, and reports the command instead.
 */
import { spawnSync } from 'node:child_process';
import { quote } from 'shell-quote';
import type { CommandEnvironment } from './command.ts';
import { executableOf } from './executable.ts';

export const ENV_LOADER = /^(?:.*\/\.bin\/)?(?:dotenv|env-cmd)$/;

/** What the program was about to start. */
interface LoadedCommand {
  readonly words: readonly string[];
  readonly usesShell: boolean;
  readonly env: NodeJS.ProcessEnv;
}

/** Standard output belongs to the program's own messages. */
const REPORT_FD = 3;
const TIMEOUT_MS = 60_000;

/** Throws if the program starts no command. */
export function loadedCommand(
  program: string,
  args: readonly string[],
  { cwd, env }: CommandEnvironment,
): LoadedCommand {
  const { file, variables } = executableOf(program, cwd);
  // The application's preloads must not run outside the simulation, so this is set only later.
  const { NODE_OPTIONS, ...others } = env;
  const preload = `data:text/javascript,${encodeURIComponent(reporter({ NODE_OPTIONS }))}`;
  const { output, stderr, error } = spawnSync(
    process.execPath,
    ['--import', preload, file, ...args],
    {
      cwd,
      env: { ...variables, ...others },
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
      encoding: 'utf8',
      timeout: TIMEOUT_MS,
    },
  );
  const report = error === undefined && output[REPORT_FD];
  if (report) return JSON.parse(report) as LoadedCommand;
  const why = error?.message ?? /^\w*Error\b.*/m.exec(stderr)?.[0] ?? stderr.trim().split('\n')[0];
  throw new Error(`"${quote([program, ...args])}" started no command${why ? `: ${why}` : ''}`);
}

function reporter(variables: NodeJS.ProcessEnv): string {
  return `
    import processes from 'node:child_process';
    import { writeFileSync } from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    Object.assign(process.env, ${JSON.stringify(variables)});
    processes.spawn = (program, args, { shell, env = process.env } = {}) => {
      const command = { words: [program, ...args].map(String), usesShell: Boolean(shell), env };
      writeFileSync(${REPORT_FD}, JSON.stringify(command));
      process.exit(0);
    };
    syncBuiltinESMExports();`;
}
