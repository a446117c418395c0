/**
 * What the commands of a job tell `report --night` beside their results. The notes are in the
 * runner's temporary folder, because a command that fails may not have found its results folder.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';

export interface NightNote {
  /** `error`: a soak ended without a result. */
  readonly kind: 'error' | 'remark';
  readonly text: string;
  /** The remark says why the night compares a commit with itself. */
  readonly isOwnBase?: boolean;
}

function notesFile(): string | undefined {
  const { RUNNER_TEMP: folder } = process.env;
  return folder ? join(folder, 'wavetank-night.ndjson') : undefined;
}

export function addNightNote(note: NightNote): void {
  const file = notesFile();
  if (file !== undefined) ifPossible(() => appendFileSync(file, `${JSON.stringify(note)}\n`));
}

/** Each distinct note once. */
export function readNightNotes(): NightNote[] {
  const file = notesFile();
  const text = (file && ifPossible(() => readFileSync(file, 'utf8'))) ?? '';
  return [...new Set(text.split('\n'))].flatMap(
    (line) => ifPossible(() => JSON.parse(line) as NightNote) ?? [],
  );
}
