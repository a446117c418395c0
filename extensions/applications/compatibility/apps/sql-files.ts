import { readdirSync, readFileSync } from 'node:fs';

/** The statements of all SQL files below a folder of `migrations/`, in the order of their paths. */
export function statementsIn(name: string): string[] {
  const folder = new URL(`./migrations/${name}/`, import.meta.url);
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.sql'))
    .sort()
    .flatMap((file) => readFileSync(new URL(file, folder), 'utf8').split(/;\n/))
    .filter((statement) => statement.trim() !== '');
}
