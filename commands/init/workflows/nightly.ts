/** The frame of every nightly workflow: the history, the soak, the summary and the issue. */
import { quoted } from '../../../base/format-command.ts';
import { ARTIFACT, ISSUE_SUBJECT } from '../../report/nights/night-text.ts';
import type { NightToRun } from './nights.ts';
import { type Installation, RESTORE_CACHE, SAVE_CACHE, UPLOAD } from './steps.ts';
import {
  expression,
  RUNNER,
  type Workflow,
  type WorkflowJob,
  type WorkflowStep,
} from './workflow.ts';

export interface NightlyPlan {
  readonly comment: string;
  readonly installation: Installation;
  readonly env: NonNullable<WorkflowJob['env']>;
  readonly night: NightToRun;
  /** They run after the history has been restored. */
  readonly preparation: readonly WorkflowStep[];
  /** Further files of the results folder that the next night needs. */
  readonly history?: readonly string[];
  /** Of the soak, besides those that every night has. */
  readonly flags: readonly string[];
  /** What the soak may need beyond its usual time. */
  readonly spareMinutes: number;
  /** The time limit for all other steps. */
  readonly otherMinutes: number;
}

/** GitHub ends every job after six hours. */
const MOST_JOB_MINUTES = 360;
const NOT_CANCELLED = '!cancelled()';
/** A new name would lose the histories of existing workflows. */
const HISTORY_PREFIX = 'wavetank-history-';

/** Each night has a million seeds of its own, more than it can finish. */
const SEEDS = expression("inputs.seeds || format('{0}000000..', github.run_number)");

/** The shell leaves out the flag if the variable is empty. */
const FOR_IF_GIVEN = `\${SOAK_FOR:+"--for=$SOAK_FOR"}`;

export function nightlyWorkflow(plan: NightlyPlan): Workflow {
  const inputs = {
    seeds: { description: 'seeds, such as 1..1000 (empty for new ones)' },
    for: { description: 'wall time of the soak, such as 2h (empty for that of the scenarios)' },
  };
  return {
    comment: `${plan.comment}
If you give the scenarios more time, raise both values of timeout-minutes.
GitHub runs a schedule only on the default branch. It is off in a new fork, and in a public
repository after 60 days without activity.`,
    name: 'wavetank nightly',
    on: { schedule: [{ cron: '17 2 * * *' }], workflow_dispatch: { inputs } },
    concurrency: { group: expression('github.workflow'), 'cancel-in-progress': false },
    jobs: { soak: soakJob(plan), notify: NOTIFY },
  };
}

/** A run by hand may have any time, so it gets all that GitHub allows. */
function timeLimit(scheduled: number, most: number): number | string {
  return scheduled >= most ? most : expression(`inputs.for && ${most} || ${scheduled}`);
}

function soakStep({
  installation,
  night,
  flags,
  spareMinutes,
  otherMinutes,
}: NightlyPlan): WorkflowStep {
  const { scenarios, minutes, target, out } = night;
  const words = [
    ...(target === undefined ? [] : [`--target ${target}`]),
    ...flags,
    '--seeds "$SEEDS"',
    scenarios.length > 0 ? FOR_IF_GIVEN : '--for "$SOAK_FOR" --max-unknown 0.1%',
    `--night --out ${quoted(out)} --folder ${quoted(out)}/soak/night-"$NIGHT"`,
  ];
  const usual = scenarios.length > 0 ? '' : ` || '${minutes}m'`;
  return {
    comment: 'On a laptop or in another CI, "wavetank soak" runs the same night.',
    name: 'soak',
    id: 'soak',
    'timeout-minutes': timeLimit(minutes + spareMinutes, MOST_JOB_MINUTES - otherMinutes),
    env: { SEEDS, SOAK_FOR: expression(`inputs.for${usual}`) },
    run: `${installation.wavetank} soak ${words.join(' ')}`,
  };
}

function soakJob(plan: NightlyPlan): WorkflowJob {
  const { installation, night, spareMinutes, otherMinutes, history = [] } = plan;
  const { wavetank } = installation;
  const { out } = night;
  const cache = { path: expression('env.HISTORY'), key: expression('env.HISTORY_KEY') };
  const preparation = [
    { uses: RESTORE_CACHE, with: { ...cache, 'restore-keys': HISTORY_PREFIX } },
    {
      comment: 'A re-run also deletes the result of its earlier attempt.',
      name: 'keep 14 days of history',
      id: 'history',
      run: `${wavetank} report --prune 14d --out ${quoted(out)}`,
    },
    ...plan.preparation,
  ];
  return {
    'runs-on': RUNNER,
    'timeout-minutes': timeLimit(night.minutes + spareMinutes + otherMinutes, MOST_JOB_MINUTES),
    outputs: {
      title: expression('steps.summary.outputs.title'),
      body: expression('steps.summary.outputs.body'),
    },
    permissions: { contents: 'read', checks: 'write' },
    env: {
      NIGHT: expression('github.run_number'),
      ...plan.env,
      HISTORY: `${['soak/*/soak.json', 'soak/*/summary.*', ...history].map((file) => `${out}/${file}`).join('\n')}\n`,
      HISTORY_KEY: `${HISTORY_PREFIX}${expression('github.run_id')}-${expression('github.run_attempt')}`,
    },
    steps: [
      ...installation.steps,
      ...preparation,
      soakStep(plan),
      ...publication(wavetank, out),
      {
        comment: 'Without the restored history, this would replace it with an empty one.',
        uses: SAVE_CACHE,
        if: expression(`${NOT_CANCELLED} && steps.history.outcome == 'success'`),
        with: cache,
      },
    ],
  };
}

function publication(wavetank: string, out: string): WorkflowStep[] {
  const isInstalled = "steps.history.outcome != 'skipped'";
  return [
    {
      name: 'limit the size of the artifact',
      id: 'limit-artifact',
      if: `always() && ${isInstalled}`,
      run: `${wavetank} report --max-size 60MB --out ${quoted(out)}`,
    },
    {
      uses: UPLOAD,
      id: 'upload',
      if: 'always()',
      with: { name: ARTIFACT, path: out, 'retention-days': 7, overwrite: true },
    },
    {
      uses: 'mikepenz/action-junit-report@v6',
      id: 'publish-junit',
      if: expression(NOT_CANCELLED),
      with: {
        check_name: 'wavetank seeds',
        report_paths: `${out}/soak/night-${expression('github.run_number')}/junit.xml`,
        job_summary: false,
      },
    },
    {
      name: 'summarise the night',
      id: 'summary',
      if: `always() && ${isInstalled}`,
      env: { WAVETANK_STEPS: expression('toJSON(steps)') },
      run: `${wavetank} report --night --out ${quoted(out)}`,
    },
  ];
}

const ISSUE = 'steps.open.outputs.issue';
const RUN_URL = ['github.server_url', 'github.repository'].map(expression).join('/');
const WITHOUT_SUMMARY = `needs.soak.outputs.body || 'The job ended before it could write a summary.'`;

const NOTIFY: WorkflowJob = {
  comment:
    'A job of its own, so that the code under test never gets the permission to write issues.',
  needs: 'soak',
  if: expression(NOT_CANCELLED),
  'runs-on': RUNNER,
  'timeout-minutes': 2,
  permissions: { issues: 'write' },
  env: {
    GH_TOKEN: expression('github.token'),
    GH_REPO: expression('github.repository'),
    TITLE: expression(`needs.soak.outputs.title || 'The ${ISSUE_SUBJECT}'`),
    BODY: `${expression(WITHOUT_SUMMARY)}\n\nDetails and reports: ${RUN_URL}/actions/runs/${expression('github.run_id')}\n`,
  },
  steps: [
    {
      comment: 'This fails in a repository without issues, which must not fail a healthy night.',
      name: 'find the open issue',
      id: 'open',
      'continue-on-error': expression("needs.soak.result == 'success'"),
      run: `gh issue list --search '"${ISSUE_SUBJECT}" in:title' --json number --jq '"issue=\\(.[0].number // "")"' >> "$GITHUB_OUTPUT"`,
    },
    {
      name: 'open an issue',
      if: `${ISSUE} == '' && needs.soak.result != 'success'`,
      run: 'gh issue create --title "$TITLE" --body "$BODY"',
    },
    {
      comment: 'One night without a rare failure does not show a fix, so the issue stays open.',
      name: 'comment on the issue',
      if: `${ISSUE} != ''`,
      env: { ISSUE: expression(ISSUE) },
      run: 'gh issue comment "$ISSUE" --body "$BODY"',
    },
    {
      name: 'update its title',
      if: `${ISSUE} != ''`,
      env: { ISSUE: expression(ISSUE) },
      run: 'gh issue edit "$ISSUE" --title "$TITLE"',
    },
  ],
};
