/** What `init` writes and says in each kind of repository. */
import { resolve } from 'node:path';
import { count, counted } from '../../base/counted.ts';
import { formatCommand } from '../../base/format-command.ts';
import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import { DEFAULT_CONFIG } from '../../runner/request/config-file.ts';
import { parseConfig } from '../../runner/scenarios/config.ts';
import type { FileSettings } from '../../runner/scenarios/scenario.ts';
import { localConfig, ownScenarios, simulatedConfig, tidbConfig } from './config-text.ts';
import type { OwnCase } from './own-cases.ts';
import { stepsBeforeCi, stepsForSchedule, stepsForStore } from './project-setup.ts';
import type { TidbCheckout } from './tidb-checkout.ts';
import { type NightlyPlan, nightlyWorkflow } from './workflows/nightly.ts';
import { type NightToRun, nightToRun, projectNight, TIDB_RELEASE } from './workflows/nights.ts';
import { buildNight, pullRequestWorkflow, SEARCH_MINUTES } from './workflows/tidb-build.ts';
import type { Workflow } from './workflows/workflow.ts';

export interface ProjectKind {
  readonly config: { readonly text: string; readonly content: string };
  readonly workflows: readonly {
    readonly name: string;
    readonly workflow: Workflow;
    readonly content: string;
  }[];
  /** One sentence on what the workflows test, and what they do not. */
  readonly tests: string;
  readonly toDo: readonly string[];
  /** A command that shows within minutes whether the setup works. */
  readonly trial: string;
}

export interface Project {
  /** The configuration that it already has, which the night then runs. */
  readonly kept: { readonly path: string; readonly file: FileSettings } | undefined;
  /** The results folder. */
  readonly out: string;
}

function nightly(plan: NightlyPlan, content: string): ProjectKind['workflows'][number] {
  return { name: 'wavetank-nightly.yml', workflow: nightlyWorkflow(plan), content };
}

function nightOf(text: string, { kept, out }: Project, isLocal: boolean): NightToRun {
  return nightToRun(kept?.file ?? parseConfig(DEFAULT_CONFIG, text), out, isLocal);
}

export function projectWith(
  cases: readonly OwnCase[],
  isLocal: boolean,
  project: Project,
): ProjectKind {
  const { kept, out } = project;
  const text = isLocal ? localConfig(cases, out) : simulatedConfig(cases, out);
  const night = nightOf(text, project, isLocal);
  const scenarios = night.scenarios.map(({ name }) => name);
  const leftOut = kept ? cases.filter((one) => !isTestedBy(kept.file, one)) : [];
  const own = cases.filter((one) => !leftOut.includes(one)).map(({ file }) => `${file}, `);
  const subject = isLocal
    ? `the release ${TIDB_RELEASE} of TiDB, not a build of yours`
    : "Wavetank's model, not a TiDB build";
  const monthly = `about ${count(30 * night.minutes)} minutes of CI a month`;
  const hasApplication = cases.some(({ isApplication }) => isApplication);
  const scenario = kept ? scenarios[0] : scenarios.find((name) => /^(our-|all-cases)/.test(name));
  return {
    config: { text, content: `the scenarios ${scenarios.join(', ')}` },
    workflows: [nightly(projectNight(night, hasApplication), `a nightly soak, ${monthly}`)],
    tests: `The night tests ${own.join('')}${own.length > 0 ? 'and ' : ''}${subject}.`,
    toDo: [
      ...stepsBeforeCi(out),
      ...stepsForSchedule(),
      ...(kept ? stepsForConfig(kept, leftOut, isLocal) : []),
    ],
    trial: isLocal
      ? `tiup install pd tikv tidb && ${formatCommand('soak', [], { scenario, target: night.target, seeds: 1 })}`
      : formatCommand('soak', [], { scenario, for: '1m' }),
  };
}

function isTestedBy(file: FileSettings, own: OwnCase): boolean {
  const named = file.scenarios?.map((scenario) => scenario.case ?? file.case) ?? [file.case];
  return named.some((name) => name !== undefined && resolve(name) === resolve(own.file));
}

/** `init` changes no file of the user's, so it says what the configuration lacks. */
function stepsForConfig(
  { path, file }: NonNullable<Project['kept']>,
  leftOut: readonly OwnCase[],
  isLocal: boolean,
): string[] {
  const lacksDefects = isLocal && !file.settings.expectedFindings?.includes(KNOWN_DEFECTS);
  const lines = ownScenarios(leftOut).replaceAll('\n\n', '\n').trimEnd();
  return [
    lacksDefects &&
      `add ${KNOWN_DEFECTS} to expected-findings in ${path}: a release fails for them otherwise`,
    file.scenarios === undefined &&
      `${path} has no scenarios, so the night soaks only its settings: copy some from the file above`,
    leftOut.length > 0 &&
      `to test ${counted(leftOut.length, 'more case')}, add below "scenarios:" in ${path}:\n${lines}`,
  ].filter((step) => typeof step === 'string');
}

export function tidbKind(checkout: TidbCheckout, project: Project): ProjectKind {
  const { tarball, hasTarball, version, isVersionSure, licence } = checkout;
  const { out } = project;
  const text = tidbConfig(licence, out);
  return {
    config: { text, content: 'a scenario on real servers, and no list of known defects' },
    workflows: [
      {
        name: 'wavetank-pull-request.yml',
        workflow: pullRequestWorkflow(tarball, out),
        content: `a memory search of ${SEARCH_MINUTES} minutes against the merge base`,
      },
      nightly(
        buildNight(tarball, version, nightOf(text, project, true)),
        `a nightly soak with TiUP's PD and TiKV ${version}, against the last commit that passed`,
      ),
    ],
    tests: 'Both test the tidb-server that "make server" builds from this repository.',
    toDo: [
      hasTarball
        ? "commit Wavetank's tarball: CI installs it from there"
        : "copy Wavetank's tarball into .github/ and commit it: CI installs it from there",
      // Without the slash, TiDB's own pkg/store/ would be ignored too.
      ...stepsForStore(out, '/'),
      ...(isVersionSure
        ? []
        : [
            'no tag names the release of this checkout: check TIDB_VERSION in the nightly workflow',
          ]),
      ...stepsForSchedule(),
      'in a fork, enable the nightly workflow in the Actions tab, and turn on issues for its reports',
    ],
    trial: `make server && PATH="$PWD/bin:$PATH" ${formatCommand('run', ['memory'], { target: 'local', for: '1m' })}`,
  };
}
