/**
 * `npm run rule-counts -- [seeds] [first seed]`: the cases that each rule examines and skips in the
 * first seeds of a soak, as a Markdown table. Some seeds also get the audit of a replay.
 */
import { count } from '../../base/counted.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import { compose } from '../../checker/checker.ts';
import { involved, symptom } from '../../checker/evidence-parts.ts';
import { RequestAudit } from '../../cluster/checks/index.ts';
import { countsIn } from '../../reports/summary/rule-counts.ts';
import { hasSubRules, idsOf, isRuleId, RULES } from '../../rules/catalogue/index.ts';
import { REQUEST_RULES } from '../../rules/catalogue/requests.ts';
import type { RuleCounts } from '../../rules/collector.ts';
import { render } from '../../rules/render.ts';
import { type Observer, UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { Recorder } from '../../runner/report/retrace/recorder.ts';
import { drain } from '../../runner/run/drain.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { optionsOfPlainSeed } from '../../runner/soak/plain-soak.ts';

/** Recording the traffic slows a run down. */
const AUDITED_EVERY = 10;

function warn(seed: number, text: string): void {
  process.stderr.write(`seed ${seed}: ${text}\n`);
  process.exitCode = 1;
}

async function countsOfSeed(seed: number): Promise<RuleCounts[]> {
  const options = optionsOfPlainSeed(seed);
  const { cluster, ...input } = assemble(options, UNWATCHED, drain);
  const audit = new RequestAudit(cluster.truth);
  const recorder = new Recorder(symptom('', ''), 0, (statement) => audit.observe(statement));
  const isAudited = seed % AUDITED_EVERY === 0 && !capabilitiesOf(options.case).explainsMismatches;
  if (isAudited) cluster.watchTraffic(recorder);
  const operation: Observer['operation'] = (op, origin) => {
    const violation = audit.check(recorder.completed(op, origin).statements, involved(op, ''));
    if (violation !== undefined) warn(seed, render(violation.message));
  };
  const { checks } = await runPhases({ ...input, cluster, observer: { ...UNWATCHED, operation } });
  const { verdict, cause } = compose(checks);
  if (verdict !== 'valid') warn(seed, cause);
  const ofRequests = idsOf(REQUEST_RULES).map((rule) => audit.collector.countsOf(rule));
  return [...checks.flatMap(countsIn), ...ofRequests];
}

const [seeds = 1000, first = 1] = process.argv.slice(2).map(Number);
const totals = new Map(
  idsOf(RULES).map((id) => [id as string, { examined: 0, skipped: 0, seeds: 0 }]),
);
for (let done = 0; done < seeds; done++) {
  for (const { rule, examined, skipped = 0 } of await countsOfSeed(first + done)) {
    // The name of a shared rule's check begins with that of its case.
    const total = totals.get(rule) ?? totals.get(`case${rule.slice(rule.indexOf('.'))}`);
    if (total === undefined) throw new Error(`${rule} is not in the catalogue`);
    total.examined += examined;
    total.skipped += skipped;
    if (examined > 0) total.seeds++;
  }
  if ((done + 1) % 100 === 0) process.stderr.write(`${done + 1} of ${seeds} seeds\n`);
}
process.stdout.write(
  '| rule | unit | examined | skipped | seeds with a case |\n| --- | --- | --: | --: | --: |\n',
);
for (const [rule, total] of totals) {
  if (!isRuleId(rule) || (hasSubRules(rule) && total.examined === 0)) continue;
  const cells = [total.examined, total.skipped, total.seeds].map(count).join(' | ');
  process.stdout.write(`| \`${rule}\` | ${RULES[rule].unit} | ${cells} |\n`);
}
