import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import type { Pace } from './shortening.ts';

/** The folder and the port that a guide shows in place of the temporary ones. */
const SHOWN = { folder: '~/project', port: '4000' };

/** Does what `npx` does for an installed program, without the half second of its start. */
const QUICK_NPX = 'bin=$PWD/node_modules/.bin; npx() { name=$1; shift; "$bin/$name" "$@"; }\n';

/** The shell of a reader who follows a guide. */
export class Terminal {
  private readonly stoppers: (() => Promise<unknown>)[] = [];

  constructor(
    private readonly folder: string,
    private readonly port: number,
    private readonly pace: Pace,
  ) {}

  write(name: string, text: string): void {
    writeFileSync(join(this.folder, name), this.real(text));
  }

  /** Runs a command to its end. Wavetank's progress, on standard error, is left out. */
  async run(command: string): Promise<{ output: string; exitCode: number; stderr: string }> {
    const { stdout, stderr, all, exitCode = -1 } = await this.start(command, false);
    const output = command.startsWith('npx wavetank ') ? stdout : all;
    return { output: this.shown(output), exitCode, stderr };
  }

  /** Starts a server, and returns its output up to the line that contains `readyAt`. */
  async serve(command: string, readyAt: string): Promise<string> {
    const server = this.start(command, true);
    const { pid } = server;
    if (pid === undefined) throw new Error(`could not start: ${command}`);
    const lines = createInterface({ input: server.stdout });
    let output = '';
    for await (const line of lines) {
      output += `${line}\n`;
      if (!line.includes(readyAt)) continue;
      this.stoppers.push(() => {
        // The whole process group: the shell, npx and the program.
        process.kill(-pid, 'SIGKILL');
        server.stdout.resume();
        return server;
      });
      return this.shown(output);
    }
    throw new Error(`${command} ended before it was ready:\n${(await server).all}`);
  }

  async close(): Promise<void> {
    await Promise.all(this.stoppers.map((stop) => stop()));
  }

  private start(command: string, detached: boolean) {
    const { PATH, HOME } = process.env;
    const script = (this.pace === 'quick' ? QUICK_NPX : '') + this.real(command);
    return execa('sh', ['-c', script], {
      cwd: this.folder,
      // Neither CI nor the test runner may change the output, and npx must download nothing.
      extendEnv: false,
      env: {
        PATH,
        HOME,
        NO_COLOR: '1',
        BROWSER: 'none',
        BUILD_NUMBER: '0',
        WAVETANK_TEST_SEED: '1',
        npm_config_offline: 'true',
      },
      stdin: 'ignore',
      all: true,
      reject: false,
      stripFinalNewline: false,
      detached,
    });
  }

  private real(text: string): string {
    return text.replace(new RegExp(`(?<=:|-P |--port )${SHOWN.port}\\b`, 'g'), String(this.port));
  }

  private shown(text: string): string {
    const port = new RegExp(`(?<=:|-P )${this.port}\\b`, 'g');
    return text.replaceAll(this.folder, SHOWN.folder).replace(port, SHOWN.port);
  }
}
