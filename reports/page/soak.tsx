/** The page of a soak: a strip of its seeds and each distinct failure, then cases and coverage. */

import type { JSX } from 'preact';
import type { SoakPageData } from '../model/soak-page.ts';
import { tileRows } from '../summary/result-tiles.ts';
import { NO_VIOLATION } from '../summary/standing.ts';
import { formatMinute } from '../wording/dates.ts';
import { describeFailedVerifications } from '../wording/scenario-rows.ts';
import { asSentence } from '../wording/wording.ts';
import { Card } from './parts/card.tsx';
import { CopyableCommand } from './parts/copyable-command.tsx';
import { DOWNTIME_HINT, DowntimeTable } from './parts/downtime-table.tsx';
import { mount } from './parts/mount.tsx';
import { Remarks, ResultRows } from './parts/result-rows.tsx';
import { RunningNote } from './parts/running-note.tsx';
import { Shell } from './parts/shell.tsx';
import { Situations } from './parts/situations.tsx';
import { Terms } from './parts/terms.tsx';
import { ResultTiles } from './parts/tiles.tsx';
import { Scenarios } from './soak/scenarios.tsx';
import { SeedStrip } from './soak/seed-strip.tsx';
import { Cases, FinishedSeeds, RunningSeeds } from './soak/seed-tables.tsx';
import { SoakFailures, SoakNotes } from './soak/soak-failures.tsx';

function Page(soak: SoakPageData): JSX.Element {
  const { verdict, running, tested, seeds, startedAt, extent, cases } = soak;
  return (
    <Shell
      trail={[`soak ${soak.name}`, soak.case, seeds]}
      parents={[['all results', soak.files.find(([, link]) => link.endsWith('index.html'))?.[1]]]}
      verdict={running === undefined || verdict === 'invalid' ? verdict : 'running'}
      headline={soak.lead || headlineWithoutHarm(soak)}
      context={`${asSentence(tested)} · ${formatMinute(startedAt)} · ${extent}`}
      notice={running && <RunningNote what="soak" updatedAt={running.updatedAt} />}
      tabs={[
        { id: 'summary', label: 'Summary', draw: () => <Summary {...soak} /> },
        cases.length > 0 && {
          id: 'finished',
          label: 'Seeds',
          sections: ['cases'],
          draw: () => [<Cases {...soak} />, <FinishedSeeds {...soak} />],
        },
        {
          id: 'coverage',
          label: 'Coverage',
          sections: ['situations', 'downtime'],
          draw: () => <Coverage {...soak} />,
        },
      ]}
    />
  );
}

/** The strip of seeds has the counts, so the headline does not repeat them. */
function headlineWithoutHarm({ verdict, running, cases, scenarios = [] }: SoakPageData): string {
  if (verdict === 'invalid') return 'a check failed';
  if (running !== undefined) return 'no failure so far';
  const open = scenarios.find((one) => one.verdict === 'unknown');
  if (open !== undefined) return `scenario ${open.name}: ${open.cause}`;
  if (verdict === 'unknown') return 'the soak has no verdict';
  const areAllValid = cases.every((one) => one.verdict === 'valid');
  if (!areAllValid) return `${NO_VIOLATION}, but not every seed has a verdict`;
  const failed = describeFailedVerifications(scenarios);
  return failed === undefined ? 'every seed passed' : `${NO_VIOLATION}, but ${failed}`;
}

function Summary(soak: SoakPageData): JSX.Element {
  const { rows, running, resume, files } = soak;
  const { tiles, remarks } = tileRows(rows);
  return (
    <>
      <SeedStrip {...soak} />
      <SoakFailures {...soak} />
      <Scenarios {...soak} />
      <SoakNotes {...soak} />
      {running && <RunningSeeds seeds={running.seeds} />}
      <ResultTiles tiles={tiles} />
      {resume && (
        <Card title="Continue the soak">
          <CopyableCommand command={resume} purpose="Continue the soak" />
        </Card>
      )}
      <Remarks rows={remarks} />
      <p class="footnote">
        {files.map(([name, link], i) => [i > 0 && ' · ', <a href={link}>{name}</a>])}
      </p>
    </>
  );
}

function Coverage({ rows, situations, totals, downtime }: SoakPageData): JSX.Element {
  return (
    <>
      <Card title="Totals of all seeds">
        {totals.length === 0 && <p class="soft">A seed counts once it has finished.</p>}
        <ResultRows rows={rows} />
      </Card>
      <Situations rows={situations} />
      {downtime && (
        <Card id="downtime" title="Downtime" hint={DOWNTIME_HINT}>
          <DowntimeTable rows={downtime} />
        </Card>
      )}
      {totals.length > 0 && (
        <Card title="Statistics, and what no seed has reached">
          <Terms class="facts totals" terms={totals} />
        </Card>
      )}
    </>
  );
}

mount<SoakPageData>('report', (soak) => <Page {...soak} />);
