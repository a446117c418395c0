import { clockMs } from '../../base/virtual-time.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import type { Violation } from '../../rules/violation.ts';
import { harmsOfRun } from '../failures/of-run.ts';
import { escapeHtml } from '../html/template.ts';
import type { ReportedCheck, RunReport } from '../model/run-report.ts';
import type { Headline } from '../model/run-summary.ts';
import { isNotExercised, whyNotExercised } from '../summary/check-counts.ts';
import { rowsOfRun } from '../summary/run-rows.ts';
import { titleOfRun } from '../summary/run-title.ts';
import { evidenceLines, headlineLines } from '../text/evidence-text.ts';
import { rowLines } from '../text/row-lines.ts';
import { describeExpected } from '../wording/expected.ts';
import { panicLine } from '../wording/panics.ts';
import { targetName } from '../wording/target-name.ts';
import { seededDefects, signed } from '../wording/wording.ts';

/**
 * The run as JUnit XML, with one test case per check. A verdict that no check accounts for (the run
 * crashed or was stopped) gets an extra test case named `run`.
 */
export function renderJunit(run: RunReport): string {
  const { checks, rules, summary, replayCommand, headline, firstViolation } = run;
  const { verdict, cause, seed, hash, profile, scale, preset, report } = summary;
  const isExplained = checks.some((check) => check.verdict === verdict);
  const cases: readonly ReportedCheck[] = isExplained
    ? checks
    : [{ name: 'run', verdict, cause, ops: [] }, ...checks];
  const tests: TestCase[] = cases.map((check) => ({
    name: check.name,
    verdict: check.verdict,
    type: check.verdict,
    message: check.cause,
    ...(isNotExercised(check) && { skipped: `not exercised: ${whyNotExercised(check)}` }),
    ...(check.verdict === 'valid' && check.expected && { skipped: describeExpected(check) }),
    details: [
      describeHarms(summary.violations?.filter((one) => one.check === check.name)),
      describeExpected(check),
      check.atUs === undefined ? '' : `first at ${clockMs(check.atUs)}`,
      rules[check.name] ? `rule: ${rules[check.name]}` : '',
      ...findingLines(check.name === firstViolation?.check ? headline : undefined, check),
      check.name === 'quota.no-panic' ? panicLine(run) : '',
      `target: ${targetName(summary)}`,
      seededDefects(summary),
      `run it again: ${replayCommand}`,
    ],
  }));
  const lines = renderSuite(
    `wavetank.${summary.case}`,
    tests,
    { ...countCases(tests), time: summary.wallSeconds },
    [
      ...Object.entries({ target: targetName(summary), seed, hash, profile, scale, preset }),
      ...(summary.seededDefects ?? []).map(
        ({ name, effect }) => ['seeded-defect', `${name}: ${effect}`] as const,
      ),
      ...Object.entries({ report, replay: replayCommand }),
    ],
    { title: `${signed(verdict)}: ${titleOfRun(summary)}`, rows: rowsOfRun(run) },
  );
  return [...lines].join('');
}

/** `harm: lost data`; empty without a violation. */
export function describeHarms(violations: readonly Violation[] = []): string {
  const harms = harmsOfRun(violations).map((harm) => describeHarm(harm));
  return harms.length === 0 ? '' : `harm: ${harms.join('; ')}`;
}

/** The headline of the deciding check may have more precise evidence than the check itself. */
function findingLines(headline: Headline | undefined, { evidence }: ReportedCheck): string[] {
  if (headline?.evidence !== undefined) return headlineLines(headline);
  return evidence === undefined ? [] : evidenceLines(evidence);
}

/** A test case of JUnit XML. */
export interface TestCase {
  readonly name: string;
  /** `invalid` is a failure; `unknown` is an error, because it must not look green. */
  readonly verdict: VerdictKind;
  readonly type: string;
  readonly message: string;
  /** Lines that follow the message. */
  readonly details: readonly string[];
  readonly time?: number;
  /** Why a valid case is reported as skipped. */
  readonly skipped?: string;
}

type Attributes = Readonly<Record<string, string | number>>;

/** The numbers of test cases, which a suite states before its first one. */
export type SuiteCounts = Record<'tests' | 'failures' | 'errors' | 'skipped', number>;

export function countCases(cases: readonly TestCase[]): SuiteCounts {
  return {
    tests: cases.length,
    failures: cases.filter(({ verdict }) => verdict === 'invalid').length,
    errors: cases.filter(({ verdict }) => verdict === 'unknown').length,
    skipped: cases.filter(({ skipped }) => skipped !== undefined).length,
  };
}

/** The lines of a suite as JUnit XML, for CI systems. */
export function* renderSuite(
  name: string,
  cases: Iterable<TestCase>,
  facts: SuiteCounts & Attributes,
  properties: readonly (readonly [name: string, value: string])[] = [],
  result?: { readonly title: string; readonly rows: readonly ResultRow[] },
): Generator<string> {
  const lines = properties.map(
    ([each, value]) => `<property ${formatAttributes({ name: each, value })}/>`,
  );
  const output = result && [
    result.title,
    ...rowLines(result.rows, { colour: false, verbose: true }),
  ];
  yield '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n';
  yield `<testsuite ${formatAttributes({ name, ...facts })}>\n`;
  if (lines.length > 0) yield `<properties>\n${lines.join('\n')}\n</properties>\n`;
  for (const each of cases) yield `${renderCase(name, each)}\n`;
  if (output) yield `<system-out>${escapeXml(output.join('\n'))}</system-out>\n`;
  yield '</testsuite>\n</testsuites>\n';
}

function renderCase(
  classname: string,
  { name, verdict, time, skipped, ...failure }: TestCase,
): string {
  const open = `<testcase ${formatAttributes({ classname, name, ...(time === undefined ? {} : { time }) })}`;
  if (skipped !== undefined)
    return `${open}><skipped ${formatAttributes({ message: skipped })}/></testcase>`;
  if (verdict === 'valid') return `${open}/>`;
  const element = verdict === 'invalid' ? 'failure' : 'error';
  const { type, message, details } = failure;
  const body = escapeXml([message, ...details].filter((line) => line !== '').join('\n'));
  return `${open}><${element} ${formatAttributes({ type, message })}>${body}</${element}></testcase>`;
}

function formatAttributes(attributes: Attributes): string {
  const all = Object.entries(attributes);
  return all.map(([name, value]) => `${name}="${escapeXml(String(value))}"`).join(' ');
}

/** Characters that XML 1.0 cannot hold, even escaped: control characters and lone surrogates. */
const NOT_XML =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are the ones to be removed
  /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]|\p{Surrogate}/gu;

/** Text for an element or a double-quoted attribute; line ends survive attribute normalisation. */
function escapeXml(text: string): string {
  const escaped = escapeHtml(text.replace(NOT_XML, '\ufffd'));
  return escaped.replace(/[\t\n\r]/g, (character) => `&#${character.charCodeAt(0)};`);
}
