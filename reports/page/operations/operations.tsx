/** The tab Operations: the history as a list, in which any transaction can be looked up. */

import type { JSX } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { count, counted } from '../../../base/counted.ts';
import { evidenceByOperation } from '../../drawing/operations/context.ts';
import { blamedOperations } from '../../drawing/operations/excerpt.ts';
import { listed } from '../../drawing/operations/listed.ts';
import type { HistoryExcerpt } from '../../model/history-excerpt.ts';
import { asSentence } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import { unpack } from '../parts/mount.tsx';
import { OperationList } from './operation-list.tsx';
import { readHistoryFiles } from './read-history-files.ts';

/** The operations on the page, or those of the files that the reader has opened. */
interface Shown extends HistoryExcerpt {
  readonly files?: number;
}

export function Operations(run: Run): JSX.Element {
  const [shown, setShown] = useState<Shown | undefined>(undefined);
  const [status, setStatus] = useState('Reading the operations…');
  const show = (reading: Promise<Shown>): void => {
    reading.then(
      (read) => {
        setShown(read);
        setStatus('');
      },
      (error: Error) => setStatus(`${asSentence(error.message)}.`),
    );
  };
  useEffect(() => show(unpack('operations') as Promise<HistoryExcerpt>), []);
  const all = useMemo(() => {
    const blamed = blamedOperations(run.report);
    const evidence = evidenceByOperation(run.report);
    return shown?.operations.map((op) => listed(op, blamed.get(op.index), evidence.get(op.index)));
  }, [shown]);
  const open = ({ currentTarget }: { currentTarget: HTMLInputElement }): void => {
    const files = [...(currentTarget.files ?? [])];
    if (files.length === 0) return;
    setStatus(`Reading ${counted(files.length, 'file')}…`);
    show(
      readHistoryFiles(files).then((operations) => {
        checkSameRun(operations, shown);
        return { operations, isWhole: false, files: files.length };
      }),
    );
  };
  const extent = (
    <p id="operations-extent" class="soft">
      {shown && describeExtent(shown, run)}{' '}
      {!shown?.isWhole && (
        <label>
          Open the history files of the run’s folder:{' '}
          <input type="file" multiple accept=".ndjson,.gz" onChange={open} />
        </label>
      )}{' '}
      <b role="status">{status}</b>
    </p>
  );
  return <OperationList run={run} all={all} extent={extent} />;
}

/** The faults and the log on the page would otherwise be shown for the operations of another run. */
function checkSameRun(opened: HistoryExcerpt['operations'], shown: Shown | undefined): void {
  const ends = new Map(shown?.operations.map((op) => [op.index, op.completedAtUs]));
  if (opened.some(({ index, completedAtUs: us }) => (ends.get(index) ?? us) !== us))
    throw new Error('these files are the history of another run');
}

function describeExtent({ operations, isWhole, files }: Shown, { report }: Run): string {
  const size = counted(operations.length, 'operation');
  const [first, last] = [operations[0]?.index, operations.at(-1)?.index];
  if (files !== undefined) return `${size} from ${counted(files, 'file')}: #${first} to #${last}.`;
  if (isWhole) return '';
  if (report.running) return 'The page gets the history when the run ends.';
  if (operations.length === 0) return 'The page has no history.';
  const start = operations.findLastIndex(({ index }, position) => index === position) + 1;
  const around = operations.length - start;
  const parts = [
    start > 0 && `the first ${count(start)}`,
    around > 0 && `${count(around)} around the failures`,
  ];
  return `The page has only some of the run’s operations: ${parts.filter(Boolean).join(', and ')}.`;
}
