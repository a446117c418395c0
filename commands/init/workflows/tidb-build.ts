/** The workflows for a checkout of TiDB. Both compare its build with a base. */

import { quoted } from '../../../base/format-command.ts';
import { LAST_PASSED } from '../../report/nights/last-passed.ts';
import { ARTIFACT } from '../../report/nights/night-text.ts';
import type { NightlyPlan } from './nightly.ts';
import type { NightToRun } from './nights.ts';
import {
  INSTALL_WATCHMAKER,
  installServers,
  PLATFORM,
  RESTORE_CACHE,
  SAVE_CACHE,
  UPLOAD,
  withoutPackageJson,
} from './steps.ts';
import { expression, RUNNER, type Workflow, type WorkflowStep } from './workflow.ts';

/** TiDB's `.gitignore` has `bin`, so the base's binary leaves the checkout clean. */
export const BASE_BINARY = 'bin/base/tidb-server';
const AGAINST_BASE = `--target local --base ${BASE_BINARY}`;

/** The result then says which changed lines ran. With it, both builds share one cache and one speed. */
const MAKE_SERVER = 'GOFLAGS=-cover make server';

export const SEARCH_MINUTES = 15;
/** A search overruns its time by at most a tenth. */
const LABEL_MINUTES = 3;
/** For two builds without a cache, and the other steps. */
const BUILD_MINUTES = 90;
/** A seed that begins just in time may wait an hour for its checks, and is then repeated. */
const LAST_SEED_MINUTES = 195;

const GO_CACHE_PREFIX = `wavetank-go-${PLATFORM}-`;
const GO_CACHE = {
  path: '~/.cache/go-build\n~/go/pkg/mod\n',
  key: `${GO_CACHE_PREFIX}${expression('github.sha')}`,
};

/** @param base a command that prints the commit of the base */
function builds(base: string): WorkflowStep[] {
  return [
    {
      comment: 'Its own cache is renewed only when go.sum changes, so it would soon be stale.',
      uses: 'actions/setup-go@v6',
      id: 'install-go',
      with: { 'go-version-file': 'go.mod', cache: false },
    },
    { uses: RESTORE_CACHE, id: 'go-cache', with: { ...GO_CACHE, 'restore-keys': GO_CACHE_PREFIX } },
    {
      comment: "Both are built in one folder, because Go's cache depends on the path.",
      id: 'check-out-base',
      run: `git switch --detach "$(${base})"`,
    },
    {
      comment: 'setup-go has pinned the Go of the change, and the base may need a newer one.',
      id: 'build-base',
      env: { GOTOOLCHAIN: 'auto' },
      run: `${MAKE_SERVER} TARGET=${BASE_BINARY}`,
    },
    { id: 'check-out-change', run: 'git switch --detach "$GITHUB_SHA"' },
    { id: 'build', run: MAKE_SERVER },
    { run: 'echo "$PWD/bin" >> "$GITHUB_PATH"' },
  ];
}

/** @param tarball a pattern for Wavetank's tarball in the checkout */
export function pullRequestWorkflow(tarball: string, out: string): Workflow {
  const { steps, wavetank } = withoutPackageJson(tarball);
  const search: WorkflowStep = {
    comment:
      'Without PD and TiKV, TiDB runs on its embedded store. The runner signals only the shell, so exec replaces that.',
    name: 'search for regressions',
    'timeout-minutes': SEARCH_MINUTES + LABEL_MINUTES,
    run: `exec ${wavetank} run memory ${AGAINST_BASE} --for ${SEARCH_MINUTES}m --out ${quoted(out)}`,
  };
  const upload: WorkflowStep = {
    uses: UPLOAD,
    if: 'always()',
    with: {
      name: ARTIFACT,
      path: `${out}\n!${out}/**/server-data\n`,
      'retention-days': 7,
      overwrite: true,
    },
  };
  return {
    comment: `Searches a pull request for regressions of memory control against its merge base.
It is safe for forks: it has no secret, its token can only read, and it saves no cache.`,
    name: 'wavetank pull request',
    on: { pull_request: {} },
    concurrency: {
      group: `${expression('github.workflow')}-${expression('github.ref')}`,
      'cancel-in-progress': true,
    },
    jobs: {
      search: {
        'runs-on': RUNNER,
        'timeout-minutes': BUILD_MINUTES + SEARCH_MINUTES + LABEL_MINUTES,
        steps: [
          ...steps,
          ...builds('git merge-base HEAD "origin/$GITHUB_BASE_REF"'),
          search,
          upload,
        ],
      },
    },
  };
}

/** @param version that of PD and TiKV, as TiUP names it */
export function buildNight(tarball: string, version: string, night: NightToRun): NightlyPlan {
  const installation = withoutPackageJson(tarball);
  return {
    comment: `Soaks this repository's tidb-server every night, on a cluster with TiUP's PD and TiKV, against
the last commit that passed. TIDB_VERSION is the version of PD and TiKV.`,
    installation,
    night,
    env: { TIDB_VERSION: version },
    history: [LAST_PASSED],
    preparation: [
      ...installServers(['pd', 'tikv']),
      ...builds(`${installation.wavetank} report --last-passed --out ${quoted(night.out)}`),
      {
        comment: 'Pull requests restore this cache too.',
        uses: SAVE_CACHE,
        if: "steps.go-cache.outputs.cache-hit != 'true'",
        with: GO_CACHE,
      },
      ...INSTALL_WATCHMAKER,
    ],
    flags: [`--base ${BASE_BINARY}`],
    spareMinutes: LAST_SEED_MINUTES,
    otherMinutes: BUILD_MINUTES,
  };
}
