import { readdirSync } from 'node:fs';
import type { Figures } from './figures.ts';

const BUNDLE = new URL('.', import.meta.url);

/** The scenarios that extensions declare in their `build.ts`, which are bundled beside this one. */
export function extensionScenarios(): Record<string, () => Promise<Figures>> {
  const names = readdirSync(BUNDLE).flatMap((file) => /^scenario-(.+)\.js$/.exec(file)?.[1] ?? []);
  const measure = async (name: string): Promise<Figures> =>
    (await import(new URL(`scenario-${name}.js`, BUNDLE).href)).measure();
  return Object.fromEntries(names.map((name) => [name, () => measure(name)]));
}
