/** The flags of `report` that a nightly workflow uses. They work on the whole results folder. */
import { join } from 'node:path';
import { counted } from '../../../base/counted.ts';
import { formatSize } from '../../../base/size.ts';
import { parseFlag, wallMs } from '../../../runner/request/parse-flags.ts';
import { outOf } from '../../../runner/request/resolve.ts';
import { BYTES } from '../../../runner/settings/scalar.ts';
import { INDEX } from '../../../runner/soak/folder/soak-folder.ts';
import { limitSize } from '../../../runner/soak/results-folder/limit-size.ts';
import { pruneSoaks } from '../../../runner/soak/results-folder/prune.ts';
import { isForeign } from '../../../runner/store/claim/own-files.ts';
import { writeGithubNote, writeStepOutputs } from '../../shared/github-output.ts';
import type { ReportFlags } from '../report-options.ts';
import { type Notify, writePage } from '../write-page.ts';
import { baseOfNight, recordPassedNight } from './last-passed.ts';
import { addNightNote } from './night-notes.ts';
import { textOfNight } from './night-text.ts';
import { readNight } from './read-night.ts';

export async function doNightTasks(flags: ReportFlags, notify: Notify): Promise<void> {
  const ageMs = wallMs('prune', flags.prune);
  const maxBytes = parseFlag('max-size', BYTES, flags.maxSize);
  const out = await outOf(flags);
  if (ageMs !== undefined) {
    const pruned = pruneSoaks(out, ageMs);
    notify(`deleted ${counted(pruned.length, 'soak')} from ${out}`);
    if (pruned.length > 0) updateIndex(out, notify);
  }
  if (maxBytes !== undefined) fitInto(out, maxBytes, notify);
  if (flags.lastPassed) {
    const { revision, reason } = baseOfNight(out);
    addNightNote({ kind: 'remark', text: reason, isOwnBase: revision === 'HEAD' });
    notify(reason);
    process.stdout.write(`${revision}\n`);
  }
  if (flags.night) reportNight(out);
}

function updateIndex(out: string, notify: Notify): void {
  if (!isForeign(join(out, INDEX))) writePage({ kind: 'store', folder: out }, notify);
}

function fitInto(out: string, maxBytes: number, notify: Notify): void {
  const { runs, serverData, soaks, bytes } = limitSize(out, maxBytes);
  for (const folder of soaks) writePage({ kind: 'soak', folder }, notify);
  if (soaks.length > 0) updateIndex(out, notify);
  const deleted = [
    ...(runs > 0 ? [counted(runs, 'run')] : []),
    ...(serverData > 0 ? [`the servers' data of ${counted(serverData, 'run')}`] : []),
  ].join(' and ');
  const limit = formatSize(maxBytes);
  if (deleted !== '') {
    const text = `To fit into ${limit}, the results leave out ${deleted}.`;
    addNightNote({ kind: 'remark', text });
    notify(text);
  }
  if (bytes > maxBytes)
    notify(`${out} still has ${formatSize(bytes)}: only the runs of soaks are deleted`);
}

function reportNight(out: string): void {
  const night = readNight(out);
  const { summary, title, body } = textOfNight(night);
  writeGithubNote({ summary, annotations: '' });
  writeStepOutputs({ title, body });
  process.stdout.write(`${body}\n`);
  if (night.verdict === 'valid') recordPassedNight(out, night.soaks);
}
