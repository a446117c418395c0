import type { JSX } from 'preact';
import type { RunFiles } from '../../drawing/page-data.ts';
import { Card } from '../parts/card.tsx';
import { FileLink } from '../parts/file-link.tsx';
import { type Term, Terms } from '../parts/terms.tsx';

/** Links to the files beside the page. */
export function Files({ logs, others, index }: RunFiles): JSX.Element {
  const links = (paths: readonly string[]) => paths.map((path) => [<FileLink path={path} />, ' ']);
  const isHistory = (path: string): boolean => path.startsWith('history');
  const terms: Term[] = [
    [
      'logs',
      logs.length > 0 ? links(logs) : 'none: only TiDB nodes have a log, and none was saved',
    ],
    ['history', others.some(isHistory) ? links(others.filter(isHistory)) : 'none was saved'],
    ['others', links(others.filter((path) => !isHistory(path)))],
  ];
  if (index !== undefined)
    terms.push(['all runs', <FileLink path={index}>index of the results folder</FileLink>]);
  return (
    <Card id="files" title="Files">
      <Terms class="facts" terms={terms} />
    </Card>
  );
}
