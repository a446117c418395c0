import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from './temporary-folder.ts';

/** A folder in which commands run with their own temporary folder, and their own programs. */
export class TestMachine {
  readonly folder = temporaryFolder();
  protected readonly tmp = join(this.folder, 'tmp');
  protected readonly bin = join(this.folder, 'bin');

  constructor() {
    for (const path of [this.tmp, this.bin]) mkdirSync(path);
  }

  install(program: string, script: string): void {
    writeFileSync(join(this.bin, program), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  get environment(): Readonly<Record<string, string>> {
    const { PATH } = process.env;
    return { TMPDIR: this.tmp, PATH: `${this.bin}:${PATH}` };
  }
}
