/**
 * `npm run docs:guides`: follows the guides in an installed copy, and writes what their commands
 * print into them and into the README. `steps.ts` explains the markup.
 */
import { writeFileSync } from 'node:fs';
import { Command } from 'commander';
import { type Page, readPage } from '../pages.ts';
import { type Followed, follow, guides } from './follow.ts';
import { takePicture } from './pictures.ts';
import { Projects } from './project.ts';
import { withGuideOutputs } from './readme.ts';
import { comparable } from './shortening.ts';
import { withOutputs } from './steps.ts';

const program = new Command('npm run docs:guides --')
  .argument('[guides...]', 'parts of their file names (default: all)')
  .option('--quick', 'shorten the long commands, and leave their output as it is')
  .option('--pictures', 'also take the screenshots')
  .parse();
const { quick, pictures } = program.opts<{ quick?: true; pictures?: true }>();
const isChosen = ({ name }: Page): boolean =>
  program.args.length === 0 || program.args.some((part) => name.includes(part));

const projects = await Projects.install();
try {
  for (const guide of guides().filter(isChosen)) {
    process.stderr.write(`following ${guide.name}\n`);
    const folder = projects.create();
    const current: Followed[] = [];
    for await (const followed of follow(guide, folder, quick ? 'quick' : 'full')) {
      if (quick && followed.comparison === 'verdict') continue;
      current.push(followed);
      if (pictures) await takePicture(followed, folder);
    }
    update(guide, current);
  }
} finally {
  projects.remove();
}
const readme = readPage('README.md');
writeFileSync(readme.path, withGuideOutputs(readme.text));

function update({ path, text }: Page, followed: readonly Followed[]): void {
  const updated = withOutputs(text, ({ at, shown }) => {
    const { output = shown } = followed.find(({ step }) => step.at === at) ?? {};
    // Other wall times alone are not worth a change.
    return comparable(output, 'exact') === comparable(shown, 'exact') ? shown : output;
  });
  writeFileSync(path, updated);
}
