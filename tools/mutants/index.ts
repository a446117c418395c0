/**
 * `npm run mutants` tests the checks themselves. A *mutant* is the simulated cluster with one
 * seeded defect, and its *recipe* gives the settings and seeds of a run that should detect that
 * defect. `blind.ts` measures how many defects a soak finds without the recipes.
 */
import { Command } from 'commander';
import { UsageError } from '../../base/usage-error.ts';
import { jobsOption, timeoutOption, withOutput } from '../../commands/flags/setting-options.ts';
import { builtFile } from '../../package-root.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { MUTANTS_DEFAULTS, type MutantsFlags, mutantsCommand } from './mutants-command.ts';

const program: Command = withOutput(new Command('npm run mutants --'))
  .description('run each seeded defect; its checks must detect it')
  .argument('[names...]', 'those of `wavetank list bugs` (default: all)')
  .option('--out <folder>', 'folder for the runs', 'store')
  .addOption(jobsOption(MUTANTS_DEFAULTS.jobs))
  .addOption(timeoutOption(MUTANTS_DEFAULTS.timeoutMs))
  .option('--blind', 'see which seeded defects a soak finds without their tuned recipes')
  .option(
    '--cpu <duration>',
    `with --blind: CPU time of the soak for each defect (default: ${MUTANTS_DEFAULTS.cpuSeconds}s)`,
  )
  .option('--markdown <file>', 'also write the results as a Markdown page')
  .parse();

// Workers and printed commands repeat this process's program, which must be the built Wavetank.
process.argv[1] = builtFile('cli.js');
process.execArgv = [];

try {
  process.exitCode = await mutantsCommand(program.args, program.opts<MutantsFlags>());
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  program.error(error.message, { exitCode: EXIT.usage });
}
