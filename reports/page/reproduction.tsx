/**
 * The browser side of a reproduction: the same seed on several versions, side by side. First the
 * issue, then each verdict above memory against the quota on one scale; then the log of the worst
 * statement next to the log in the issue, and that statement in detail.
 */
import type { ComponentChildren, JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { ReproductionPageData, ReproductionPicture } from '../drawing/page-data.ts';
import type { ColumnResult } from '../model/reproduction.ts';
import { costOf, ISSUE_SUMMARY, outcomeOf } from '../wording/reproduction-outcome.ts';
import { SIMULATED_TIDB } from '../wording/target-wording.ts';
import { MemoryCloseUp } from './memory/memory-close-up.tsx';
import { Banner } from './parts/banner.tsx';
import { CopyableCommand } from './parts/copyable-command.tsx';
import { mount } from './parts/mount.tsx';
import { Section } from './parts/section.tsx';
import { TopBar } from './parts/top-bar.tsx';
import { LogComparison } from './reproduction/log-comparison.tsx';
import { VersionResult } from './reproduction/version-result.tsx';
import { View } from './time/view.ts';

const SECTIONS = [
  ['summary', 'Summary'],
  ['log', 'Log'],
  ['statement', 'Statement'],
  ['reproduce', 'Reproduce'],
] as const;

function Page({ report, pictures }: ReproductionPageData): JSX.Element {
  const toUs = Math.max(1, ...pictures.map((picture) => picture?.untilUs ?? 0));
  const view = useMemo(() => new View({ fromUs: 0, toUs }), [toUs]);
  const { verdict, words, cause } = outcomeOf(report);
  // The peak of all runs sets the shared scale.
  const reach = pictures
    .flatMap((picture) => picture?.memory?.levels ?? [])
    .reduce((most, { consumed }) => Math.max(most, consumed), 0);
  const sides = (
    of: (column: ColumnResult, picture?: ReproductionPicture) => ComponentChildren,
  ) => (
    <div class="sides">
      {report.columns.map((column, i) => of(column, pictures[i] ?? undefined))}
    </div>
  );
  const context = `TiDB issue ${report.issue} on ${SIMULATED_TIDB} · seed ${report.seed}`;
  return (
    <>
      <TopBar title="reproduction" sections={SECTIONS} />
      <main>
        <section id="summary">
          <Banner verdict={verdict} label={words} context={context} headline={cause}>
            <p id="issue">{ISSUE_SUMMARY}</p>
          </Banner>
          {sides((column, picture) => (
            <VersionResult column={column} picture={picture} view={view} reach={reach} />
          ))}
          {report.quick && (
            <p id="quick" class="footnote">
              This is the quick scenario. {report.quick.join(' ')}
            </p>
          )}
        </section>
        <LogComparison {...report} />
        <Section id="statement" title="The worst statement of each run">
          {sides(({ title }, picture) => (
            <div>
              <h3>{title}</h3>
              {picture?.memory?.worst && <MemoryCloseUp worst={picture.memory.worst} view={view} />}
            </div>
          ))}
        </Section>
        <Section id="reproduce" title="Reproduce">
          {report.columns.map(({ title, summary, command }) => [
            <h3>{title}</h3>,
            summary && <p class="soft">{costOf(summary)}</p>,
            <CopyableCommand command={command} purpose={title} />,
          ])}
        </Section>
      </main>
    </>
  );
}

mount<ReproductionPageData>('comparison', (data) => <Page {...data} />);
