import { startArguments } from '../../build/start-script.ts';
import { guides } from './follow.ts';
import { commandsOf, excerpt, withOutputs } from './steps.ts';

/** The README's commands are those of guides, and show their output, so that none runs twice. */
export function withGuideOutputs(readme: string): string {
  const known = guides().flatMap(({ text }) => commandsOf(text));
  return withOutputs(readme, (step) => {
    const { command } = step;
    const spelled = command.replace(/^npm start --/, `npx wavetank ${startArguments()}`);
    const same = known.find((one) => one.command === spelled);
    if (same === undefined) throw new Error(`no guide has this command of the README: ${command}`);
    return excerpt(same.shown, step);
  });
}
