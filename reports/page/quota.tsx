/** The browser side of `wavetank quota`: the verdict, the sweep of each server, and its checks. */
import type { JSX } from 'preact';
import type { QuotaReport } from '../model/quota-sweep.ts';
import { ESTIMATE_NOTICE, verdictLabel } from '../wording/quota-table.ts';
import { FindingCards } from './findings/finding-cards.tsx';
import { Banner } from './parts/banner.tsx';
import { mount } from './parts/mount.tsx';
import { Section } from './parts/section.tsx';
import { TopBar } from './parts/top-bar.tsx';
import { rangeOf } from './quota/quota-chart.tsx';
import { SweepCard } from './quota/sweep-card.tsx';
import { SweepChecks } from './quota/sweep-checks.tsx';

const SECTIONS = [
  ['summary', 'Summary'],
  ['checks', 'Checks'],
  ['query', 'Query'],
] as const;

function Page(report: QuotaReport): JSX.Element {
  const { verdict, cause, file, startedAt, sql, targets, isEstimate, rules } = report;
  const range = rangeOf(targets.flatMap(({ executions }) => executions));
  const context = `${file} · ${startedAt.slice(0, 16).replace('T', ' ')} UTC`;
  return (
    <>
      <TopBar title="quota" sections={SECTIONS} />
      <main>
        <section id="summary">
          <Banner verdict={verdict} label={verdictLabel(report)} context={context} headline={cause}>
            {isEstimate && <p id="estimate">{ESTIMATE_NOTICE}</p>}
          </Banner>
          {targets.map(
            ({ findings = [], origin }, i) =>
              origin && <FindingCards key={i} findings={findings} origin={origin} />,
          )}
          {targets.map((target, i) => (
            <SweepCard key={i} target={target} range={range} isEstimate={isEstimate} />
          ))}
        </section>
        <Section id="checks" title="Checks">
          {targets.map((target, i) => (
            <SweepChecks key={i} target={target} rules={rules} />
          ))}
        </Section>
        <Section id="query" title="Query">
          <pre class="framed">{sql}</pre>
          {report.ignored?.map((text) => (
            <p key={text}>Ignored: {text}</p>
          ))}
        </Section>
      </main>
    </>
  );
}

mount<QuotaReport>('report', (report) => <Page {...report} />);
