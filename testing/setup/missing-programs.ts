import type { Reporter, TestModule } from 'vitest/node';

/** Ends a test run with the commands that install the programs for which tests were skipped. */
export class MissingProgramsReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const tasks = modules.flatMap((module) => [
      module,
      ...module.children.allSuites(),
      ...module.children.allTests(),
    ]);
    const commands = new Set(tasks.flatMap((task) => task.meta().installCommand ?? []));
    if (commands.size === 0) return;
    const lines = [...commands].sort().map((command) => `  ${command}\n`);
    process.stdout.write(
      `Tests were skipped because programs are missing. To run them, install:\n${lines.join('')}`,
    );
  }
}
