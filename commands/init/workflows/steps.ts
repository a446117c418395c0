/** The steps that prepare a job. */
import { expression, type WorkflowStep } from './workflow.ts';

const CHECKOUT = 'actions/checkout@v6';
export const RESTORE_CACHE = 'actions/cache/restore@v5';
export const SAVE_CACHE = 'actions/cache/save@v5';
export const UPLOAD = 'actions/upload-artifact@v7';
const SETUP_NODE = 'actions/setup-node@v6';
const NODE_VERSION = 26;

/** From v1.2 on, its module cannot be built without the rest of its repository. */
const WATCHMAKER_VERSION = 'v1.0.3';

export const PLATFORM = `${expression('runner.os')}-${expression('runner.arch')}`;

/** How a job gets its code and Wavetank. */
export interface Installation {
  readonly steps: readonly WorkflowStep[];
  /** The start of a command line. */
  readonly wavetank: string;
}

export const NPM_PROJECT: Installation = {
  // With --no, npx never downloads a package of this name.
  wavetank: 'npx --no -- wavetank',
  steps: [
    { uses: CHECKOUT, with: { 'persist-credentials': false } },
    { uses: SETUP_NODE, with: { 'node-version': NODE_VERSION, cache: 'npm' } },
    {
      comment: 'Wavetank is not on npm: package.json names its tarball or its Git repository.',
      id: 'install-packages',
      run: 'npm ci',
    },
  ],
};

/** @param tarball a pattern for Wavetank's tarball in the checkout */
export function withoutPackageJson(tarball: string): Installation {
  return {
    wavetank: 'wavetank',
    steps: [
      {
        comment: "The base is in the history, and make takes the server's version from the tags.",
        uses: CHECKOUT,
        with: { 'fetch-depth': 0, 'persist-credentials': false },
      },
      { uses: SETUP_NODE, with: { 'node-version': NODE_VERSION } },
      { id: 'install-wavetank', run: `npm install --global --ignore-scripts ${tarball}` },
    ],
  };
}

/** Runs `steps` unless the cache has their result. It is saved at once, also if the night fails. */
function cached(
  id: string,
  cache: { readonly path: string; readonly key: string },
  steps: readonly WorkflowStep[],
  savedIf?: string,
): WorkflowStep[] {
  const isMissing = `steps.${id}.outputs.cache-hit != 'true'`;
  return [
    { uses: RESTORE_CACHE, id, with: cache },
    ...steps.map((step) => ({ if: isMissing, ...step })),
    { uses: SAVE_CACHE, if: savedIf ? `${isMissing} && ${savedIf}` : isMissing, with: cache },
  ];
}

/** Installs `TIDB_VERSION`. It is the only version on the runner, so no command has to name it. */
export function installServers(components: readonly string[]): WorkflowStep[] {
  const key = `tiup-${components.join('-')}-${PLATFORM}-${expression('env.TIDB_VERSION')}`;
  const versions = components.map((name) => `"${name}:$TIDB_VERSION"`).join(' ');
  const steps = [
    {
      id: 'install-tiup',
      run: "curl --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh",
    },
    { id: 'install-servers', run: `~/.tiup/bin/tiup install ${versions}` },
  ];
  return cached(
    'servers',
    { path: '~/.tiup/components', key },
    steps,
    "env.TIDB_VERSION != 'nightly'",
  );
}

export const INSTALL_WATCHMAKER: readonly WorkflowStep[] = [
  ...cached(
    'watchmaker',
    { path: '~/watchmaker', key: `watchmaker-${PLATFORM}-${WATCHMAKER_VERSION}` },
    [
      {
        comment: 'Clock skew needs watchmaker, which Chaos Mesh publishes only in its Go module.',
        id: 'install-watchmaker',
        run:
          `go build -C "$(go mod download -C "$RUNNER_TEMP" -json github.com/chaos-mesh/chaos-mesh@${WATCHMAKER_VERSION} | jq -r .Dir)" ` +
          '-o ~/watchmaker/watchmaker ./cmd/watchmaker',
      },
    ],
  ),
  { id: 'allow-ptrace', run: 'sudo setcap cap_sys_ptrace+ep ~/watchmaker/watchmaker' },
  { run: 'echo ~/watchmaker >> "$GITHUB_PATH"' },
];
