/**
 * `npm run mutation`: how many mechanical mutants of the simulated cluster a plain soak finds.
 *
 *     mutants.ts ─▶ instrument.ts ─▶ checkout.ts ─▶ mutant-soak.ts ─▶ summary.ts
 *     the sample    switches         one program    seeds, in worker.ts
 *
 * The mutants are in `raft`, `mvcc`, `tikv`, `pd`, `txn`, `memory` and the executor.
 *
 * - The tool measures commits, not the working tree. A sample of 60 takes about an hour of CPU time
 *   for each commit. Outcomes are saved in `dist/mutation/`, so it resumes after an interrupt.
 * - Each mutant gets as many seeds as fit into the CPU budget when they run without a mutant, in
 *   memory and in a new process. Measure on an idle machine.
 * - A seed is skipped if the mutated code never produced a different value in that seed. A mutant
 *   that makes a seed unknown or endless counts as missed.
 *
 * Read the missed mutants: most are harmless, and the rest show a missing rule or a path that seeds
 * rarely take. Use one sample of mutants to improve the soak, and report the result of a new
 * sample.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { packageRoot } from '../../package-root.ts';
import { withSection } from '../../tools/mutants/page-sections.ts';
import { Checkout } from './checkout.ts';
import { CommitResults } from './commit-results.ts';
import { inSampleOrder } from './mutants.ts';
import { describeOutcome, type MutantRow, summaryMarkdown } from './summary.ts';

/** Many mutants change nothing that a run shows, so this many times more are compiled. */
const CANDIDATES_PER_MUTANT = 5;

interface Flags {
  readonly sample: string;
  readonly count: number;
  readonly cpu: number;
  readonly markdown?: string;
}

function positiveInteger(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a positive integer.');
}

const program = new Command('npm run mutation --')
  .description('run a plain soak on each mutant of a random sample')
  .argument('[commits...]', 'each gets a column, with the mutants that all have in common', [
    'HEAD',
  ])
  .option('--sample <name>', 'selects the mutants', '1')
  .option('--count <n>', 'mutants that change behaviour', positiveInteger, 60)
  .option('--cpu <seconds>', 'CPU time of the soak for each mutant', positiveInteger, 60)
  .option('--markdown <file>', 'also write the result into this page of `npm run mutants`')
  .parse();
const { sample, count, cpu, markdown } = program.opts<Flags>();
const [revisions = []]: string[][] = program.processedArgs;
const say = (text: string): void => void process.stderr.write(`${text}\n`);

const sources = [];
for (const revision of revisions) {
  const checkout = await Checkout.of(revision, join(packageRoot(), 'dist', 'mutation'));
  const mutants = new Map(checkout.mutants().map((mutant) => [mutant.name, mutant]));
  sources.push({ checkout, mutants });
}
const common = sources
  .map(({ mutants }) => mutants)
  .reduce((older, newer) => new Map([...newer].filter(([name]) => older.has(name))));
const candidates = inSampleOrder([...common.values()], sample).slice(
  0,
  CANDIDATES_PER_MUTANT * count,
);
const commits = sources.map(({ checkout, mutants }) => {
  const own = candidates.flatMap(({ name }) => mutants.get(name) ?? []);
  return new CommitResults(checkout, own, { sample, cpuSeconds: cpu }, say);
});

const rows: MutantRow[] = [];
let tried = 0;
try {
  for (const mutant of candidates) {
    if (rows.length === count) break;
    const outcomes = await Promise.all(commits.map((commit) => commit.outcomeOf(mutant.name)));
    tried++;
    if (outcomes.some(({ kind }) => kind !== 'unchanged')) rows.push({ mutant, outcomes });
    const name = mutant.name.replace(' ', `:${mutant.line} `);
    say(`${rows.length}/${count} ${name}\n    ${outcomes.map(describeOutcome).join(' → ')}`);
  }
} finally {
  for (const commit of commits) commit.close();
}
const columns = commits.map(({ checkout, seeds }) => ({ commit: checkout.commit, seeds }));
const text = summaryMarkdown(rows, columns, { name: sample, cpuSeconds: cpu, tried });
process.stdout.write(text);
if (markdown !== undefined) {
  writeFileSync(markdown, withSection(readFileSync(markdown, 'utf8'), 'mechanical', text));
}
