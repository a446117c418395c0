/** The programs that shift the wall clock of one process. Neither touches the machine's clock. */
import { existsSync } from 'node:fs';
import { machine } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { findProgram } from '../../../../runner/settings/find-program.ts';
import { replaceFile } from '../../../../runner/store/claim/own-files.ts';
import { fillIn } from '../../process/cluster-file.ts';
import type { ServerProcess } from '../../process/server-process.ts';

/** Sets the offset of a server's clock. Rejects with the reason if that fails. */
export type ClockSetter = (offsetUs: number) => Promise<void>;

const COMMAND_MS = 20_000;

/** libfaketime compares whole seconds, so it reads its file again within two. */
const REREAD_MS = 2000;

/** Prepares a server that is not running yet; or says why its clock cannot be shifted. */
export async function clockSetterOf(server: ServerProcess): Promise<ClockSetter | string> {
  if (process.platform !== 'linux') return 'clocks can be skewed only on Linux';
  const attached = await watchmaker(server);
  if (typeof attached !== 'string' || server.setup.component !== 'tikv') return attached;
  // TiKV reads the clock through libc, so a build without jemalloc can do without watchmaker.
  return (await libfaketime(server)) ?? attached;
}

/** Undefined if the library is not installed, or if the server does not start with it. */
async function libfaketime(server: ServerProcess): Promise<ClockSetter | undefined> {
  const library = findLibfaketime();
  if (library === undefined) return undefined;
  const { folder, kind, values, guard } = server.setup;
  const file = join(folder, 'clock-offset');
  replaceFile(file, '+0\n');
  const env = {
    LD_PRELOAD: library,
    FAKETIME_TIMESTAMP_FILE: file,
    FAKETIME_CACHE_DURATION: '1',
    // Raft's leases use the monotonic clock, which a skew does not affect.
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    DONT_FAKE_MONOTONIC: '1',
    NO_FAKE_STAT: '1',
  };
  // It deadlocks at the start of a program that uses jemalloc, as TiKV's releases do.
  const trial = execa(fillIn(kind.command[0] ?? '', values), ['--version'], {
    env,
    cwd: folder,
    stdio: 'ignore',
    detached: true,
    reject: false,
    timeout: COMMAND_MS,
    killSignal: 'SIGKILL',
  });
  if ((await guard.watch(trial)).isTerminated) return undefined;
  server.environment = env;
  return async (offsetUs) => {
    replaceFile(file, `${offsetUs < 0 ? '' : '+'}${(offsetUs / 1e6).toFixed(6)}\n`);
    await sleep(REREAD_MS, undefined, { ref: false });
  };
}

/** The thread-safe library, which is installed under the same prefix as the command. */
function findLibfaketime(): string | undefined {
  const command = findProgram('faketime');
  if (command === undefined) return undefined;
  return [`lib/${machine()}-linux-gnu`, 'lib64', 'lib']
    .flatMap((folder) => [`${folder}/faketime`, folder])
    .map((folder) => join(dirname(command), '..', folder, 'libfaketimeMT.so.1'))
    .find((path) => existsSync(path));
}

/**
 * watchmaker patches `clock_gettime` in the vDSO of a running process. In v1.0.3, `gettimeofday`
 * and `time` keep the true time; v2.2.0 also shifts the former.
 */
async function watchmaker(server: ServerProcess): Promise<ClockSetter | string> {
  const program = findProgram('watchmaker');
  if (program === undefined)
    return "Chaos Mesh's watchmaker is not on the PATH: install it as in docs/3-reference/local-cluster.md";
  // Many systems let no process trace its sibling. `cat` ends with its input, and so with us.
  const sibling = execa('cat', { reject: false });
  const failure = await attach(program, sibling.pid, 0);
  sibling.kill('SIGKILL');
  await sibling;
  if (failure !== undefined) return `${failure}: run sudo setcap cap_sys_ptrace+ep ${program}`;
  return async (offsetUs) => {
    const problem = await attach(program, server.pid, offsetUs);
    if (problem !== undefined) throw new Error(problem);
  };
}

/** Resolves to the error, if any. watchmaker logs it, but exits with 0. */
async function attach(
  program: string,
  pid: number | undefined,
  offsetUs: number,
): Promise<string | undefined> {
  if (pid === undefined) return undefined;
  const flags = [
    `-pid=${pid}`,
    `-sec_delta=${Math.trunc(offsetUs / 1e6)}`,
    `-nsec_delta=${(offsetUs % 1e6) * 1000}`,
  ];
  const { failed, stderr } = await execa(program, flags, { reject: false, timeout: COMMAND_MS });
  if (!failed && !stderr.includes('error while modifying time')) return undefined;
  const cause = /"error": "(?:[^"]*: )?([^"]*)"/.exec(stderr)?.[1] ?? 'it failed';
  return `watchmaker cannot attach to a process (${cause})`;
}
