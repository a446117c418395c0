/** What `init` writes and says in each kind of repository. */
import { formatCommand } from '../../base/format-command.ts';
import { localConfig } from './local-config.ts';
import type { OwnCase } from './own-cases.ts';
import { stepsBeforeCi, stepsForStore } from './project-setup.ts';
import type { TidbCheckout } from './tidb-checkout.ts';
import { type NightlyPlan, nightlyWorkflow } from './workflows/nightly.ts';
import { ownNight, releaseNight, SIMULATED_NIGHT, TIDB_RELEASE } from './workflows/nights.ts';
import { buildNight, pullRequestWorkflow, SEARCH_MINUTES } from './workflows/tidb-build.ts';
import type { Workflow } from './workflows/workflow.ts';

export interface ProjectKind {
  readonly config: { readonly from: (template: string) => string; readonly content: string };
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

const FREE_MINUTES = 'about 1,050 of the 2,000 free minutes a month of private repositories';

function nightly(plan: NightlyPlan, content: string): ProjectKind['workflows'][number] {
  return { name: 'wavetank-nightly.yml', workflow: nightlyWorkflow(plan), content };
}

export function projectWith(cases: readonly OwnCase[], isLocal: boolean): ProjectKind {
  const files = cases.map(({ file }) => file);
  const toDo = stepsBeforeCi();
  if (isLocal) {
    const own = files.length === 0 ? '' : `${files.join(', ')}, and `;
    return {
      config: {
        from: localConfig,
        content: "real servers, on which TiDB's known defects fail no run",
      },
      workflows: [nightly(releaseNight(cases), "a nightly soak on TiUP's servers")],
      tests: `The night tests ${own}the release ${TIDB_RELEASE} of TiDB, not a build of yours.`,
      toDo,
      trial: `tiup install pd tikv tidb && ${formatCommand('soak', [], { target: 'local', seeds: 1 })}`,
    };
  }
  const hasOwn = files.length > 0;
  return {
    config: { from: (template) => template, content: 'the default settings' },
    workflows: [
      nightly(hasOwn ? ownNight(cases) : SIMULATED_NIGHT, `a nightly soak, ${FREE_MINUTES}`),
    ],
    tests: hasOwn
      ? `The night tests ${files.join(', ')} on the simulated cluster.`
      : "The night tests Wavetank's model and your configuration, not a TiDB build.",
    toDo,
    trial: formatCommand('soak', files.slice(0, 1), { for: '1m' }),
  };
}

/** A base makes a list of known defects unnecessary, and an entry could hide a reverted fix. */
const TIDB_CONFIG = `# Settings of Wavetank; see: wavetank run --help-all
target: local  # the tidb-server on the PATH, with TiUP's PD and TiKV
out: store     # the results folder
`;

export function tidbKind({ tarball, hasTarball, version }: TidbCheckout): ProjectKind {
  return {
    config: { from: () => TIDB_CONFIG, content: 'real servers, and no list of known defects' },
    workflows: [
      {
        name: 'wavetank-pull-request.yml',
        workflow: pullRequestWorkflow(tarball),
        content: `a memory search of ${SEARCH_MINUTES} minutes against the merge base`,
      },
      nightly(
        buildNight(tarball, version),
        `a soak of an hour with TiUP's PD and TiKV ${version}, against the last commit that passed`,
      ),
    ],
    tests: 'Both test the tidb-server that "make server" builds from this repository.',
    toDo: [
      hasTarball
        ? "commit Wavetank's tarball: CI installs it from there"
        : "copy Wavetank's tarball into .github/ and commit it: CI installs it from there",
      // Without the slash, TiDB's own pkg/store/ would be ignored too.
      ...stepsForStore('/store/'),
    ],
    trial: `make server && PATH="$PWD/bin:$PATH" ${formatCommand('run', ['memory'], { target: 'local', for: '1m' })}`,
  };
}
