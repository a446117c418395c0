import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import type { RunReport } from '../../../reports/model/run-report.ts';
import { TestMachine } from '../../../testing/commands/machine.ts';
import { PROGRAM } from '../../../testing/commands/program.ts';
import { optionalProgram } from '../../../testing/programs/system-package.ts';

const COMPONENTS = ['pd', 'tikv', 'tidb'];

export interface LocalRun {
  kill(signal: NodeJS.Signals): void;
  stderr(): string;
  readonly ended: Promise<{ readonly exitCode?: number }>;
  report(): Promise<RunReport>;
}

/** A machine on which `--target=local` finds real or mock servers. */
export class LocalMachine extends TestMachine {
  /** @param servers `mock-tidb` has no PD and no TiKV */
  constructor(servers: 'real' | 'mock' | 'mock-tidb') {
    super();
    if (servers !== 'real') this.installMocks(servers === 'mock' ? COMPONENTS : ['tidb']);
    else for (const name of COMPONENTS) optionalProgram(`${name}-server`, 'put it on the PATH');
  }

  run(...flags: string[]): LocalRun {
    const words = [PROGRAM, 'run', ...flags, '--target=local', '--json', '--seed=1'];
    const child = execa(process.execPath, words, {
      cwd: this.folder,
      env: this.environment,
      reject: false,
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    let stderr = '';
    child.stderr.on('data', (chunk) => {
      stderr += chunk;
    });
    return {
      kill: (signal) => void child.kill(signal),
      stderr: () => stderr,
      ended: child,
      report: async () => {
        const { stdout } = await child;
        if (stdout === '') throw new Error(stderr);
        return JSON.parse(
          readFileSync(join(this.folder, JSON.parse(stdout).runDir, 'report.json'), 'utf8'),
        );
      },
    };
  }

  /** The processes that run in the folder of a server. */
  pidsOf(server = ''): number[] {
    const isThere = (pid: string): boolean => {
      try {
        const cwd = readlinkSync(`/proc/${pid}/cwd`);
        return cwd.startsWith(this.tmp) && cwd.endsWith(server);
      } catch {
        return false;
      }
    };
    return readdirSync('/proc').filter(isThere).map(Number);
  }

  leftovers(): unknown[] {
    return [...readdirSync(this.tmp), ...this.pidsOf()];
  }

  /** Bundled, because loading TypeScript would take most of each start. */
  private installMocks(components: readonly string[]): void {
    const outfile = join(this.bin, 'mock-server.mjs');
    const { dirname, url } = import.meta;
    const define = {
      'import.meta.dirname': JSON.stringify(dirname),
      'import.meta.url': JSON.stringify(url),
    };
    buildSync({
      entryPoints: [join(dirname, 'mock-server.ts')],
      outfile,
      define,
      bundle: true,
      platform: 'node',
      format: 'esm',
    });
    for (const name of components)
      this.install(`${name}-server`, `exec '${process.execPath}' '${outfile}' ${name} "$@"`);
  }
}
