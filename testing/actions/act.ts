/** Runs a repository's workflows with nektos/act, without Docker and without a network. */
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { ifPossible } from '../../base/if-possible.ts';
import { packageRoot } from '../../package-root.ts';
import { condaProgram, systemProgram } from '../programs/system-package.ts';

const MOCKS = join(packageRoot(), 'testing/actions/mocks');

/** The folder of each action. act has a built-in replacement for actions/checkout. */
const ACTIONS: Readonly<Record<string, string>> = {
  'actions/cache@v5': join(MOCKS, 'cache'),
  'actions/upload-artifact@v7': join(MOCKS, 'upload-artifact'),
  'actions/setup-node@v6': join(MOCKS, 'nothing'),
  'mikepenz/action-junit-report@v6': join(MOCKS, 'nothing'),
};

/** act looks for an outbound address and for new versions, so it gets only loopback. */
const ON_LOOPBACK = ['--map-root-user', '--net', 'sh', '-c', '"$0" link set lo up && exec "$@"'];
const WITHOUT_DOCKER = [
  '--platform=ubuntu-latest=-self-hosted',
  '--container-daemon-socket=-',
  '--action-offline-mode',
  '--no-cache-server',
];

export interface WorkflowRun {
  readonly hasPassed: boolean;
  /** The names of the steps that failed. */
  readonly failedSteps: readonly string[];
  /** Those of all steps, as GitHub shows them. */
  readonly summary: string;
  /** Undefined until an issue has been opened. */
  readonly issueTitle: string | undefined;
  /** The body of the issue or the comment that this run wrote. */
  readonly post: string | undefined;
  /** The folder that it uploaded. */
  readonly artifact: string;
  readonly log: string;
}

/** A line of act's log. */
interface LogEntry {
  readonly msg: string;
  readonly step?: string;
  readonly stepResult?: string;
  readonly command?: string;
  readonly content?: string;
}

/** A Git repository, with the cache, the artifacts and the issue that GitHub would keep for it. */
export class ActRepository {
  readonly checkout: string;
  private readonly services: string;
  private readonly env: Readonly<Record<string, string>>;
  private runs = 0;

  constructor(folder: string) {
    this.checkout = join(folder, 'checkout');
    this.services = join(folder, 'services');
    const [bin, home] = [join(folder, 'bin'), join(folder, 'home')];
    const kept = ['cache', 'artifacts', 'issue'].map((name) => join(this.services, name));
    for (const path of [this.checkout, bin, home, ...kept]) mkdirSync(path, { recursive: true });
    copyFileSync(join(MOCKS, 'gh'), join(bin, 'gh'));
    systemProgram('jq', 'jq');
    const { PATH } = process.env;
    // Nothing else is inherited, because these tests may themselves run in GitHub Actions.
    this.env = {
      PATH: `${bin}:${PATH}`,
      HOME: home,
      SERVICES: this.services,
      ACT_DISABLE_VERSION_CHECK: '1',
      npm_config_offline: 'true',
      npm_config_audit: 'false',
      npm_config_update_notifier: 'false',
    };
  }

  /** Runs a program in the checkout, and returns its output. */
  async run(program: string, ...args: string[]): Promise<string> {
    const options = { cwd: this.checkout, env: this.env, extendEnv: false };
    return (await execa(program, args, options)).stdout;
  }

  /** Commits all files, and returns the hash. */
  async commit(message: string): Promise<string> {
    const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
    await this.run('git', 'add', '--all');
    await this.run('git', ...author, 'commit', '--allow-empty', '--message', message);
    return this.run('git', 'rev-parse', 'HEAD');
  }

  /** Runs the scheduled workflow. `variables` override those of its jobs. */
  async night(variables: Readonly<Record<string, string>>): Promise<WorkflowRun> {
    const run = ++this.runs;
    const env = { GITHUB_RUN_ID: run, GITHUB_RUN_NUMBER: run, ...variables };
    const args = [
      ...[...ON_LOOPBACK, systemProgram('ip', 'iproute2')],
      ...[condaProgram('act'), 'schedule', '--json', ...WITHOUT_DOCKER],
      ...Object.entries(env).map(([name, value]) => `--env=${name}=${value}`),
      ...Object.entries(ACTIONS).map(([name, folder]) => `--local-repository=${name}=${folder}`),
    ];
    const options = { cwd: this.checkout, env: this.env, extendEnv: false };
    const { all, exitCode } = await execa('unshare', args, {
      ...options,
      all: true,
      reject: false,
    });
    const entries = all
      .split('\n')
      .map((line): LogEntry => ifPossible(() => JSON.parse(line)) ?? { msg: line });
    const ofIssue = (file: string): string | undefined =>
      ifPossible(() => readFileSync(join(this.services, 'issue', file), 'utf8'));
    return {
      hasPassed: exitCode === 0,
      failedSteps: entries.flatMap(({ step = '', stepResult }) =>
        stepResult === 'failure' ? [step] : [],
      ),
      summary: entries
        .map(({ command, content }) => (command === 'summary' ? content : ''))
        .join(''),
      issueTitle: ofIssue('title'),
      post: ofIssue(`post-${run}`),
      artifact: join(this.services, 'artifacts', `${run}`),
      log: entries.map(({ msg }) => msg.trimEnd()).join('\n'),
    };
  }
}
