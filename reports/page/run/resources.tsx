import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { groupBy } from '../../../base/group-by.ts';
import type { ServerGrowth, ServerResource } from '../../../rules/growth.ts';
import type { ResourceSample } from '../../model/real-cluster.ts';
import { growthLine, isLeakCheck } from '../../wording/growth-lines.ts';
import { asSentence } from '../../wording/wording.ts';
import { Chart } from '../charts/chart.tsx';
import { type ChartSpec, inColours } from '../charts/chart-spec.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { View } from '../time/view.ts';

const TITLES: Readonly<Record<ServerResource, string>> = {
  goroutines: 'Goroutines',
  memory: 'Memory, without mapped files',
  sockets: 'Sockets',
  files: 'Open files, without sockets',
  threads: 'Threads',
};

const HEIGHT = 110;

export function hasResourcesSection({ realCluster }: Run['report']): boolean {
  const samples = realCluster?.resources ?? [];
  return samples.length > 1 && chartsOf(samples, serversIn(samples)).length > 0;
}

/** Whether the section is the evidence of the verdict. */
export function leadsWithResources({ summary }: Run['report']): boolean {
  return isLeakCheck(summary.check ?? '');
}

/** What has grown, and the usage of one kind of server, which the reader chooses. */
export function Resources({ report, view }: Run): JSX.Element {
  const samples = report.realCluster?.resources ?? [];
  const growth = report.summary.servers?.growth ?? [];
  const servers = useMemo(() => serversIn(samples), [samples]);
  const kinds = groupBy(servers, kindOf);
  const [chosen, choose] = useState(kindOf(growth[0]?.node ?? servers[0] ?? ''));
  const specs = useMemo(() => chartsOf(samples, kinds.get(chosen) ?? []), [samples, chosen]);
  // The other charts open zoomed in on the failure, where no growth would show.
  const whole = useMemo(() => new View(view.whole, view.cursor), [view]);
  return (
    <Card id="resources" title="Resources">
      {growth.map((one, at) => (
        <Growth key={at} growth={one} isOpen={at === 0 && leadsWithResources(report)} />
      ))}
      <div class="picker">
        {[...kinds.keys()].map((kind) => (
          <button
            key={kind}
            type="button"
            aria-pressed={kind === chosen}
            onClick={() => choose(kind)}
          >
            {kind}
          </button>
        ))}
      </div>
      {specs.map((spec) => (
        <Chart key={spec.name} spec={spec} report={report} view={whole} />
      ))}
    </Card>
  );
}

function Growth({ growth, isOpen }: { growth: ServerGrowth; isOpen: boolean }): JSX.Element {
  const sentence = `${asSentence(growthLine(growth))}.`;
  if (growth.stacks.length === 0) return <p>{sentence}</p>;
  return (
    <details open={isOpen}>
      <summary>{sentence}</summary>
      <ScrollBox label="Stacks that grew">
        <pre>{growth.stacks.join('\n\n')}</pre>
      </ScrollBox>
    </details>
  );
}

function serversIn(samples: readonly ResourceSample[]): string[] {
  return [...new Set(samples.flatMap(({ servers }) => Object.keys(servers)))].sort();
}

function kindOf(server: string): string {
  return server.replace(/-\d+$/, '');
}

function chartsOf(samples: readonly ResourceSample[], names: readonly string[]): ChartSpec[] {
  const atUs = samples.map((sample) => sample.atUs);
  return (Object.keys(TITLES) as ServerResource[]).flatMap((resource) => {
    const lines = names.map((name) => ({
      name,
      values: samples.map(({ servers }) => servers[name]?.[resource] ?? null),
    }));
    if (lines.every(({ values }) => values.every((value) => value === null))) return [];
    const kind = resource === 'memory' ? 'bytes' : 'count';
    return {
      name: TITLES[resource],
      kind,
      atUs,
      stepped: false,
      lines: inColours(lines),
      height: HEIGHT,
    };
  });
}
