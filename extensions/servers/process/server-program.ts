import { type ChildProcess, spawn } from 'node:child_process';
import { chownSync, closeSync, mkdirSync, openSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { execa, execaSync } from 'execa';
import { UsageError } from '../../../base/usage-error.ts';
import { createFile } from '../../../runner/store/claim/own-files.ts';
import { fillIn } from './cluster-file.ts';
import { bootstrapFlags } from './login.ts';
import { WORK_FOLDER_VARIABLE } from './orphans.ts';
import type { ServerSetup } from './server-setup.ts';
import { overrideConfig } from './tidb-config.ts';

const PREPARE_LIMIT_MS = 600_000;
const LINES_QUOTED = 5;
const OUTPUT = 'output.log';
/** Server programs are often only on root's PATH. */
const { PATH = '' } = process.env;
const PATHS = [PATH, '/usr/sbin', '/usr/local/sbin'].join(delimiter);

type Environment = Readonly<Record<string, string>>;

/** The folder, the command line, the environment and the user with which a server runs. */
export class ServerProgram {
  private readonly account: ReturnType<typeof accountOf>;
  private configFlag: readonly string[] = [];
  private readonly fill = (text: string): string => fillIn(text, this.setup.values);

  constructor(private readonly setup: ServerSetup) {
    this.account = accountOf(setup.kind['run-as']);
  }

  /** Its standard streams, and its own log if it has one. */
  get logFiles(): string[] {
    const { folder, kind } = this.setup;
    const own = kind.log === undefined ? [] : [resolve(folder, this.fill(kind.log))];
    return [join(folder, OUTPUT), ...own];
  }

  /** Creates its folder and files. Throws a `UsageError` if the command `prepare` fails. */
  async prepare(environment: Environment): Promise<void> {
    const { folder, kind, guard } = this.setup;
    mkdirSync(folder, { mode: 0o700 });
    for (const [name, text] of Object.entries(kind.files)) {
      createFile(join(folder, name), this.fill(text));
    }
    if (this.account !== undefined) chownSync(folder, this.account.uid, this.account.gid);
    if (kind.prepare === undefined) return;
    const [command = '', ...rest] = kind.prepare.map(this.fill);
    const preparing = execa(command, rest, {
      ...this.options(environment),
      all: true,
      reject: false,
      timeout: PREPARE_LIMIT_MS,
    });
    const result = await guard.watch(preparing);
    if (!result.failed) return;
    const output = (result.all ?? '').split('\n').slice(-LINES_QUOTED).join('\n');
    throw new UsageError(`--target: ${this.setup.name}: ${result.shortMessage}\n${output}`);
  }

  /** Changes keys of a TiDB's configuration for its later starts. */
  configure(config: Readonly<Record<string, number>>): void {
    const { folder, kind } = this.setup;
    this.configFlag = [overrideConfig(folder, kind.command.map(this.fill), config)];
  }

  /** @param alone whether no other server of the file is up */
  start(alone: boolean, environment: Environment): ChildProcess {
    const { folder, kind } = this.setup;
    const words = [...kind.command, ...(alone ? kind['when-alone'] : [])];
    const [command = '', ...rest] = words.map(this.fill);
    // The socket would admit only the user that it runs as.
    const isRoot = this.setup.login?.user === 'root' && this.account === undefined;
    const secure = isRoot ? bootstrapFlags([command, ...rest]) : [];
    const log = openSync(join(folder, OUTPUT), 'a');
    // It writes to the file directly: a pipe would break if this process died.
    const child = spawn(command, [...rest, ...secure, ...this.configFlag], {
      ...this.options(environment),
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    if (this.setup.coverage) this.setup.coverage.launches++;
    return child;
  }

  private options(environment: Environment) {
    const { kind, folder, coverage } = this.setup;
    const env: NodeJS.ProcessEnv = { ...process.env, PATH: PATHS, ...environment };
    for (const [name, text] of Object.entries(kind.environment)) env[name] = this.fill(text);
    if (coverage) Object.assign(env, { GOCOVERDIR: coverage.path });
    env[WORK_FOLDER_VARIABLE] = dirname(folder);
    return { env, cwd: folder, detached: true, ...this.account };
  }
}

/** The user to run a server as; undefined for our own, since only root can switch. */
function accountOf(name: string | undefined) {
  if (name === undefined || process.getuid?.() !== 0) return undefined;
  const [uid, gid] = ['-u', '-g'].map((flag) => {
    const { stdout, exitCode } = execaSync('id', [flag, name], { reject: false });
    if (exitCode === 0) return Number(stdout);
    throw new UsageError(`--target: user "${name}" does not exist`);
  }) as [number, number];
  return { uid, gid };
}
