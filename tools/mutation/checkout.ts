import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { execa } from 'execa';
import { packageRoot } from '../../package-root.ts';
import { instrument } from './instrument.ts';
import { COMPONENTS, type Mutant, mutantsOf } from './mutants.ts';

const TOOL = 'tools/mutation';

/** The source of one commit, in a folder of its own. The working tree is never changed. */
export class Checkout {
  private constructor(
    /** The abbreviated hash. */
    readonly commit: string,
    readonly folder: string,
  ) {}

  static async of(revision: string, parent: string): Promise<Checkout> {
    const git = execa({ cwd: packageRoot() });
    const { stdout: commit } =
      await git`git rev-parse --short=8 --verify ${`${revision}^{commit}`}`;
    const folder = join(parent, commit);
    const modules = join(folder, 'node_modules');
    if (!existsSync(modules)) {
      mkdirSync(folder, { recursive: true });
      await git({ buffer: false })`git archive ${commit}`.pipe`tar -x -C ${folder}`;
      symlinkSync(join(packageRoot(), 'node_modules'), modules);
    }
    return new Checkout(commit, folder);
  }

  mutants(): Mutant[] {
    return Object.values(COMPONENTS).flatMap((component) =>
      readdirSync(join(this.folder, component), { recursive: true, encoding: 'utf8' })
        .filter((name) => /(?<!\.test)\.ts$/.test(name))
        .map((name) => `${component}/${name}`)
        .flatMap((file) => mutantsOf(file, readFileSync(join(this.folder, file), 'utf8'))),
    );
  }

  /** Compiles `worker.ts` with these mutants, and returns the program's path. */
  async compile(mutants: readonly Mutant[], name: string): Promise<string> {
    // The commit can be older than this tool.
    cpSync(join(packageRoot(), TOOL), join(this.folder, TOOL), { recursive: true });
    const switches = JSON.stringify(join(this.folder, TOOL, 'switches.ts'));
    const mutate: Plugin = {
      name: 'mutate',
      setup: ({ onLoad }) =>
        onLoad({ filter: /\.ts$/ }, ({ path }) => {
          const text = instrument(relative(this.folder, path), readFileSync(path, 'utf8'), mutants);
          const isMutated = text.includes('SWITCHES.') && !path.includes(TOOL);
          const contents = `import { SWITCHES } from ${switches}; ${text}`;
          return isMutated ? { contents, loader: 'ts' } : undefined;
        }),
    };
    const outfile = join(this.folder, 'dist', `${name}.mjs`);
    await build({
      absWorkingDir: this.folder,
      entryPoints: [`${TOOL}/worker.ts`],
      outfile,
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'esm',
      plugins: [mutate],
      logLevel: 'error',
    });
    return outfile;
  }
}
