import { lstatSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lives, thisPlace } from '../../store/live-process.ts';
import { replaceFile } from '../../store/replace-file.ts';
import { harnessOf, newRoot } from '../processes/leftovers.ts';
import { type Command, runAtExit, runCommand } from './run-command.ts';

/** A command that undoes what a fault began. */
export interface Owed extends Command {
  /** `kill db-1` */
  readonly fault: string;
}

const FILE = 'undo.json';

/**
 * The commands that are still to be run so that nothing stays broken. They are in a file before the
 * fault begins: at an abrupt end this process runs them, and if it cannot, the next one.
 */
export class OwedCommands {
  /** Also for the output of commands. */
  readonly folder = newRoot();
  private readonly all = new Set<Owed>();

  constructor() {
    process.on('exit', this.payAtExit);
  }

  add(owed: Owed): void {
    this.all.add(owed);
    write(this.folder, [...this.all]);
  }

  paid(owed: Owed): void {
    if (this.all.delete(owed)) write(this.folder, [...this.all]);
  }

  /** Leaves to the next start what could not be done. */
  close(): void {
    process.off('exit', this.payAtExit);
    if (this.all.size === 0) rmSync(this.folder, { recursive: true, force: true });
  }

  private readonly payAtExit = (): void => {
    for (const owed of [...this.all].reverse()) if (runAtExit(owed)) this.paid(owed);
    this.close();
  };
}

interface Written {
  /** Where the number of the harness means something. */
  readonly place: string;
  readonly owed: readonly Owed[];
}

function write(folder: string, owed: readonly Owed[]): void {
  replaceFile(join(folder, FILE), JSON.stringify({ place: thisPlace(), owed } satisfies Written));
}

/** Undoes the faults of harnesses that were killed; returns how many there were. */
export async function undoLeftovers(say: (text: string) => void): Promise<number> {
  let count = 0;
  for (const name of readdirSync(tmpdir())) {
    const found = join(tmpdir(), name);
    const owed = abandonedIn(found, harnessOf(name));
    if (owed === undefined) continue;
    const folder = newRoot();
    try {
      // Another start may have been faster.
      renameSync(found, folder);
    } catch {
      rmSync(folder, { recursive: true });
      continue;
    }
    count += owed.length;
    const left: Owed[] = [];
    for (const each of owed.toReversed()) {
      const { failure } = await runCommand(each, folder);
      if (failure === undefined) say(`undid ${each.fault}, of a run that was killed`);
      else {
        left.unshift(each);
        say(`could not undo ${each.fault}: ${failure}; if all is well there, remove ${folder}`);
      }
    }
    if (left.length > 0) write(folder, left);
    else rmSync(folder, { recursive: true });
  }
  return count;
}

/** The commands that a harness left that is gone; undefined if others may have written them. */
function abandonedIn(folder: string, harness: number | undefined): readonly Owed[] | undefined {
  if (harness === undefined) return undefined;
  try {
    const { uid } = lstatSync(folder);
    if (uid !== process.getuid?.()) return undefined;
    const { place, owed } = JSON.parse(readFileSync(join(folder, FILE), 'utf8')) as Written;
    return place === thisPlace() && lives(harness) ? undefined : owed;
  } catch {
    return undefined;
  }
}
