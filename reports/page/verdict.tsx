import type { JSX } from 'preact';
import {
  checkCounts,
  examinedBy,
  hasPassed,
  isNotExercised,
  whyNotExercised,
} from '../check-counts.ts';
import type { PageData } from '../page-data.ts';
import { faultsAround } from '../text/plan-outcome.ts';
import { clockMs } from '../virtual-time.ts';
import {
  type CheckLine,
  failedLines,
  nameOfLine,
  short,
  signed,
  VERDICT_SIGN,
  violatedOrNot,
} from '../wording.ts';
import { type Columns, Section, Table, verdictOf } from './parts.tsx';

/** The top of the page: the violation, its rule and its time. */
export function Verdict({ report }: PageData): JSX.Element {
  const { summary, headline, faults, firstViolation: first } = report;
  // Without this note, a reader would search for a defect that was enabled on purpose.
  const defects = (summary.seededDefects ?? []).map(({ name, effect }) => (
    <span key={name}>
      <code>{name}</code>, {effect}.{' '}
    </span>
  ));
  return (
    <header class={`verdict ${summary.verdict}`}>
      <p class="run">
        <b id="verdict">{signed(summary.verdict)}</b>
        {summary.case} on {summary.profile}, seed {summary.seed}
      </p>
      <h1 id="cause" title={summary.cause}>
        {short(headline?.sentence ?? summary.cause)}
      </h1>
      {headline !== undefined && headline.rule !== '' && (
        <p>
          {violatedOrNot(summary.verdict)}: <code>{headline.violated}</code>, {headline.rule}.
        </p>
      )}
      {first !== undefined && (
        <p>
          First seen at <b>{clockMs(first.atUs)}</b>.{' '}
          {faultsAround(faults, first.atUs, first.beganUs)}
        </p>
      )}
      {defects.length > 0 && <p class="seeded">This run has a seeded defect: {defects}</p>}
    </header>
  );
}

/** Every check with its verdict. Those that did not pass come first, with their rule and cause. */
export function Checks({ report }: PageData): JSX.Element {
  const failed = failedLines(report.checks);
  const passed = report.checks.filter(hasPassed);
  const notExercised = report.checks.filter(isNotExercised);
  const nameOf = (line: CheckLine) =>
    line.names.length === 1 ? <code>{line.names[0]}</code> : nameOfLine(line);
  const remarkOn = ({ names }: CheckLine) => {
    if (names.length > 1) return <div class="soft">{names.join(', ')}</div>;
    const rule = report.rules[names[0] ?? ''];
    return rule && <div class="soft">Rule: {rule}</div>;
  };
  const columns: Columns<CheckLine> = [
    ['verdict', 'tight', verdictOf],
    ['check', 'tight', nameOf],
    ['first at', 'num', ({ atUs }) => atUs !== undefined && clockMs(atUs)],
    ['cause', 'wide', (line) => [line.cause, remarkOn(line)]],
  ];
  return (
    <Section title="Checks" hint={checkCounts(report.checks)}>
      {failed.length > 0 && <Table class="stack" columns={columns} rows={failed} />}
      {notExercised.length > 0 && (
        <ul class="checks not-exercised">
          {notExercised.map((check) => (
            <li key={check.name}>
              – <code>{check.name}</code>{' '}
              <span class="soft">not exercised: {whyNotExercised(check)}</span>
            </li>
          ))}
        </ul>
      )}
      <ul class="checks passed">
        {passed.map((check) => (
          <li key={check.name}>
            <span class="valid">{VERDICT_SIGN.valid}</span> <code>{check.name}</code>{' '}
            <span class="soft">{[examinedBy(check), check.note].filter(Boolean).join('; ')}</span>
          </li>
        ))}
      </ul>
    </Section>
  );
}
