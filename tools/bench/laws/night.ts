/** Runs one night of a project, and checks the output of each step against the laws. */

import { dirname, join } from 'node:path';
import type { ResultComparison } from '../../../reports/model/comparison.ts';
import type { HarmSummary } from '../../../reports/model/failure-group.ts';
import { countersOf } from '../../../reports/model/result-counters.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import type { ShrinkReport } from '../../../reports/model/shrink-report.ts';
import { HARMS, type Harm, harmsData } from '../../../rules/harm.ts';
import { describeHarm } from '../../../rules/harm-words.ts';
import type { ReplayAnswer } from '../../../runner/run/replay.ts';
import type { SoakReport } from '../../../runner/soak/summary/soak-report.ts';
import { RunFolder, runsIn } from '../../../runner/store/run-folder.ts';
import type { Findings } from './findings.ts';
import { tryKill } from './kill.ts';
import type { Project, SoakOfNight } from './project.ts';

/** One night, with the soaks of the nights before it. */
interface Night {
  readonly project: Project;
  readonly earlier: readonly SoakOfNight[];
  readonly soak: SoakOfNight;
  /** The folder of its only run, and the result of that. */
  readonly run: string;
  readonly summary: RunSummary;
  readonly findings: Findings;
}

export async function tryNight(project: Project, name: string, findings: Findings): Promise<void> {
  const earlier = [...project.soaks];
  const soak = await project.soak(name);
  const { seeds, folder, verdict, failures } = soak.report;
  const [run = ''] = runsIn(join(project.folder, folder, 'runs', seeds.range));
  const { summary } = new RunFolder(run).readRecord();
  if (summary === undefined) throw new Error(`${run} has no verdict`);
  const night = { project, earlier, soak, run, summary, findings };
  findings.count('combinations');
  findings.count(
    'with accepted violations',
    summary.violations?.some((v) => v.isExpected) === true,
  );
  findings.count('with several failures', failures.length > 1);
  findings.count('with damaged data', harmsOf(soak.report).some(harmsData));
  findings.count('valid', verdict === 'valid');
  requireWork(night);
  requireNovelty(night);
  requireTicks(night);
  await requireComparison(night);
  if (verdict === 'invalid') await requireHeadline(night);
  if (verdict === 'invalid' && project.chance(20)) await requireShrunkHeadline(night);
  if (verdict === 'invalid' && project.chance(10)) await requireOneNight(night, `${name}-again`);
  if (project.chance(30)) await tryKill(project, findings);
}

function harmsOf({ harms }: { readonly harms: readonly HarmSummary[] }): Harm[] {
  return harms.filter(({ isExpected }) => !isExpected).map(({ harm }) => harm);
}

function worstHarmOf({ violations = [] }: RunSummary): Harm | undefined {
  const seen = violations.filter(({ isExpected, check }) => !isExpected && check !== 'replay');
  return HARMS.find((harm) => seen.some((one) => one.harm === harm));
}

function requireWork({ soak, summary, findings }: Night): void {
  const { checks, operations, endedEarly } = summary;
  const isDone = operations.ok > 0 && !endedEarly && !checks.some(({ isCutShort }) => isCutShort);
  findings.require(1, soak.report.verdict !== 'valid' || isDone, 'valid without its work');
}

function requireNovelty({ soak: { report, input }, earlier, findings }: Night): void {
  const before = earlier.flatMap((soak) => harmsOf(soak.report));
  const fresh = report.failures.filter(({ knownSince }) => !knownSince).flatMap(harmsOf);
  const added = harmsOf(report).filter((harm) => !before.includes(harm));
  findings.count('with a new harm', added.length > 0);
  for (const harm of added) findings.require(2, fresh.includes(harm), `${harm} is called known`);
  for (const { violations, harms } of report.failures) {
    const [cause] = violations;
    const isLinked = violations.some(({ isTraced, linkedTo }) => isTraced || linkedTo);
    const isOwn = !harmsOf({ harms }).some(harmsData) || harmsData(cause?.harm);
    findings.require(2, isOwn || isLinked, `damage is attributed to ${cause?.rule}`);
  }
  const same = earlier.filter((soak) => soak.input === input);
  const hidden = same
    .flatMap((soak) => harmsOf(soak.report))
    .filter((harm) => harmsData(harm) && !harmsOf(report).some(harmsData));
  findings.require(2, hidden.length === 0, `accepted entries hide ${hidden}`);
}

function requireTicks({ soak: { text }, summary, findings }: Night): void {
  const { violations = [] } = summary;
  const signOf = (row: string): string => new RegExp(`^${row} +(.)`, 'm').exec(text)?.[1] ?? '';
  const isDamaged = violations.some(({ harm }) => harmsData(harm));
  const ofMemory = violations.filter(({ rule, harm }) => harm && /^(quota|memory)\./.test(rule));
  const hasBreached = ofMemory.length > 0 || Boolean(countersOf(summary).memory?.breaches.panicked);
  findings.require(6, signOf('money') !== '✓' || !isDamaged, 'money ✓ beside damaged data');
  findings.require(6, signOf('memory') !== '✓' || !hasBreached, 'memory ✓ beside a breach');
  const isOfLedger = violations.some(({ rule, harm }) => harmsData(harm) || /^ledger/.test(rule));
  findings.require(3, signOf('money') !== '✗' || isOfLedger, 'money ✗ for another subject');
  const isOfMemory = violations.some(({ component }) => component === 'memory');
  const hasSubject = isOfMemory || ofMemory.length > 0;
  findings.require(3, signOf('memory') !== '✗' || hasSubject, 'memory ✗ for another subject');
}

async function requireComparison({ project, earlier, soak, findings }: Night): Promise<void> {
  const { report: a, input } = earlier.at(-1) as SoakOfNight;
  const { report: b } = soak;
  const folders = [a.folder, b.folder];
  const compared = await project.json<ResultComparison>('report', ...folders, '--no-open');
  const appeared = compared.failures.filter(({ change }) => change === 'appeared').flatMap(harmsOf);
  const added = harmsOf(b).filter((harm) => !a.harms.some((one) => one.harm === harm));
  for (const harm of added)
    findings.require(2, appeared.includes(harm), `${harm} has not appeared`);
  // The list also has the failures that are gone or accepted tonight.
  const first = compared.failures.find(
    ({ change, cause }) => change !== 'disappeared' && b.failures.some((f) => f.cause === cause),
  );
  const gone = compared.failures.filter(({ change }) => change === 'disappeared');
  const recurs = gone.some(({ cause }) => b.failures.some((failure) => failure.cause === cause));
  findings.require(2, !recurs, 'a failure has disappeared, although its sentence is the same');
  const isKept = b.verdict !== 'invalid' || first?.harms[0]?.harm === harmsOf(b)[0];
  findings.require(3, isKept, `the comparison begins with ${first?.harms[0]?.harm}`);
  findings.require(5, input === soak.input || compared.setup.length > 0, 'the set-ups are equal');
  for (const { name, result, a: was, b: is } of compared.figures) {
    const hasDoubled = typeof was === 'number' && typeof is === 'number' && is > 2 * was && was > 0;
    const isHidden = result === 'no clear difference' && hasDoubled && /downtime|memory/.test(name);
    findings.require(5, !isHidden, `${name} has doubled without a clear difference`);
  }
}

async function requireHeadline({ project, soak, run, summary, findings }: Night): Promise<void> {
  const [harm] = harmsOf(soak.report) as [Harm];
  const { stderr: overview } = await project.wavetank('report', '--no-open');
  const { violations = [] } = summary;
  const worst = HARMS.find((one) => violations.some((v) => !v.isExpected && v.harm === one));
  findings.require(3, worst === harm, `the run has ${worst}, and the soak ${harm}`);
  for (const [step, text] of Object.entries({ soak: soak.text, index: overview })) {
    const [line = ''] = text.split('\n');
    findings.require(
      3,
      line.includes(describeHarm(soak.report.harms[0] as HarmSummary)),
      `the ${step} begins with ${line}`,
    );
  }
  const { same, outcome } = await project.json<ReplayAnswer>('replay', run);
  const ofWorstHarm = violations.filter((one) => one.harm === worstHarmOf(summary));
  const isNamed = ofWorstHarm.some(({ rule, check }) => [rule, check].includes(firstWord(outcome)));
  findings.require(3, same && isNamed, `replay says: ${outcome}`);
}

function firstWord(text: string): string {
  return text.split(' ')[0] ?? '';
}

async function requireShrunkHeadline({ project, run, summary, findings }: Night): Promise<void> {
  const { stdout, stderr } = await project.wavetank('shrink', run, ...SHRINK_FLAGS);
  findings.require(3, !stderr.includes('does not fail again'), stderr);
  const { report } = (stdout === '' ? {} : JSON.parse(stdout)) as Partial<ShrinkReport>;
  findings.count('shrunk', report !== undefined);
  if (report === undefined) return;
  const shrunk = new RunFolder(dirname(join(run, report))).readRecord().summary;
  const [before, after] = [worstHarmOf(summary), shrunk && worstHarmOf(shrunk)];
  findings.require(3, before === after, `shrink has turned ${before} into ${after}`);
}

const SHRINK_FLAGS = ['--jobs=1', '--budget=10s', '--quiet', '--json'];

async function requireOneNight({ project, soak, findings }: Night, name: string): Promise<void> {
  const { report } = await project.soak(name);
  const noveltiesOf = ({ failures }: SoakReport): string =>
    failures.map(({ knownSince }) => knownSince?.soak ?? 'new').join();
  findings.count('with a second soak');
  const [first, second] = [noveltiesOf(soak.report), noveltiesOf(report)];
  findings.require(3, first === second, `one soak says ${first}, and the next ${second}`);
}
