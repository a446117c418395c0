import { lstatSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ifPossible } from '../../../../base/if-possible.ts';
import { moveOwn, removeOwn, replaceFile } from '../../../../runner/store/claim/own-files.ts';
import { FileFormat } from '../../../../runner/store/file-format.ts';
import { lives, thisPlace } from '../../../../runner/store/live-process.ts';
import { createWorkFolder, ownerOf } from '../../process/orphans.ts';
import { killRunningCommands, runAtExit, runCommand, type UserCommand } from './run-command.ts';

export interface UndoCommand extends UserCommand {
  /** `kill db-1` */
  readonly fault: string;
}

const FILE = 'undo.json';
const JOURNAL = new FileFormat<JournalFile>();

/** The contents of the file. Its keys are a stored format. */
interface JournalFile {
  /** The machine and PID namespace in which the owner's process ID is valid. */
  readonly place: string;
  readonly owed: readonly UndoCommand[];
}

/**
 * The undo commands that have yet to succeed. Each is on disk before its fault starts: if the run
 * is aborted, this process runs them as it exits, and after SIGKILL the next one does.
 */
export class UndoJournal {
  /** Also holds the output of commands. */
  readonly folder = createWorkFolder();
  private readonly pending = new Set<UndoCommand>();

  constructor() {
    process.on('exit', this.undoAtExit);
  }

  add(undo: UndoCommand): void {
    this.pending.add(undo);
    write(this.folder, [...this.pending]);
  }

  remove(undo: UndoCommand): void {
    if (this.pending.delete(undo)) write(this.folder, [...this.pending]);
  }

  /** Leaves the pending commands to the next start. */
  close(): void {
    process.off('exit', this.undoAtExit);
    if (this.pending.size === 0) removeOwn(this.folder);
  }

  private readonly undoAtExit = (): void => {
    killRunningCommands();
    for (const undo of [...this.pending].reverse()) if (runAtExit(undo)) this.remove(undo);
    this.close();
  };
}

function write(folder: string, owed: readonly UndoCommand[]): void {
  const contents: JournalFile = { place: thisPlace(), owed };
  replaceFile(join(folder, FILE), JSON.stringify(JOURNAL.stamp(contents)));
}

/** Undoes the faults that earlier runs left active; returns how many there were. */
export async function undoLeftovers(say: (text: string) => void): Promise<number> {
  let count = 0;
  for (const name of readdirSync(tmpdir())) {
    const found = join(tmpdir(), name);
    const pending = abandonedIn(found, ownerOf(name));
    if (pending === undefined) continue;
    const folder = createWorkFolder();
    if (!ifPossible(() => moveOwn(found, folder))) {
      // Another process took it over first.
      removeOwn(folder);
      continue;
    }
    count += pending.length;
    const failed: UndoCommand[] = [];
    for (const undo of pending.toReversed()) {
      const { failure } = await runCommand(undo, folder);
      if (failure === undefined) {
        say(`undid ${undo.fault}, which an earlier run left active`);
        continue;
      }
      failed.unshift(undo);
      say(`could not undo ${undo.fault}: ${failure}; if the server is healthy, remove ${folder}`);
    }
    if (failed.length > 0) write(folder, failed);
    else removeOwn(folder);
  }
  return count;
}

/** The commands of a process that is gone. Those of other users are never run. */
function abandonedIn(folder: string, owner: number | undefined) {
  if (owner === undefined) return undefined;
  return ifPossible(() => {
    const { uid } = lstatSync(folder);
    if (uid !== process.getuid?.()) return undefined;
    const { place, owed } = JOURNAL.read(join(folder, FILE));
    return place === thisPlace() && lives(owner) ? undefined : owed;
  });
}
