import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import type { RunFiles } from '../../drawing/page-data.ts';
import { describeLargest } from '../../wording/memory-words.ts';
import { describeLeaderWaits, describeTsoOutages } from '../../wording/recovery.ts';
import { wordingOf } from '../../wording/target-wording.ts';
import { bytes, describeOperations } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { FileLink } from '../parts/file-link.tsx';
import { type Term, Terms } from '../parts/terms.tsx';

type Report = Run['report'];

/** The statistics and the settings of a run. */
export function Details({ report, files }: Run): JSX.Element {
  const { versions, summary, configuration } = report;
  const settings = configuration.map(({ name, value }): Term => [name, value]);
  const { clockNote } = wordingOf(summary);
  return (
    <div id="details">
      <div class="sides">
        <Card title="Run">
          <Terms class="facts" terms={runFacts(report)} />
        </Card>
        <Card title="Cluster">
          <Terms class="facts" terms={clusterFacts(report)} />
        </Card>
      </div>
      {files && <Files {...files} />}
      <Card title="Configuration">
        <Terms class="settings" terms={settings} />
      </Card>
      <footer>
        Run by Wavetank {versions.wavetank} on Node {versions.node}. {clockNote && `${clockNote} `}
        The other files of this run are in <code>{summary.runDir}</code>.
      </footer>
    </div>
  );
}

function runFacts({ summary }: Report): Term[] {
  return [
    ['seed', summary.seed],
    ...wordingOf(summary).facts(summary),
    ...wordingOf(summary).times(summary),
    ['operations', describeOperations(summary)],
    ['harness memory', bytes(summary.peakMemoryBytes)],
  ];
}

function clusterFacts({ summary, nodes }: Report): Term[] {
  const { cluster, memory } = summary;
  const terms: Term[] = [['nodes', nodeCounts(nodes)]];
  if (cluster !== undefined) {
    const { elections, leaderTransfers, splits, merges, peerMoves } = cluster;
    terms.push(
      ['leaders', `${count(elections)} elections, ${count(leaderTransfers)} leader transfers`],
      [
        'regions',
        `${count(splits)} splits, ${count(merges)} merges, ${count(peerMoves)} peer moves`,
      ],
      ['replica reads', count(cluster.replicaReads)],
      ['recovery', describeLeaderWaits(cluster)],
      ['timestamps', describeTsoOutages(cluster)],
    );
  }
  // A quota of 0 means that this run tracked no memory.
  if (memory !== undefined && memory.quota !== 0) {
    terms.push(['memory of one statement', describeLargest(summary)]);
  }
  return terms;
}

const NODE_KINDS: Readonly<Record<string, string>> = { tidb: 'TiDB', tikv: 'TiKV', pd: 'PD' };

function nodeCounts(nodes: Report['nodes']): string {
  const kinds = [...new Set(nodes.map(({ kind }) => kind))];
  const counts = kinds.map((kind) => {
    const number = nodes.filter((node) => node.kind === kind).length;
    return `${number} ${NODE_KINDS[kind] ?? kind}`;
  });
  return counts.length === 0 ? 'external servers' : counts.join(', ');
}

/** Links to the files beside the page. */
function Files({ logs, others, index }: RunFiles): JSX.Element {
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
