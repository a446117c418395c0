/** The frame of every nightly workflow: the history, the soaks, the summary and the issue. */
import { ARTIFACT, ISSUE_SUBJECT } from '../../report/nights/night-text.ts';
import { type Installation, RESTORE_CACHE, SAVE_CACHE, UPLOAD } from './steps.ts';
import {
  expression,
  RUNNER,
  type Workflow,
  type WorkflowJob,
  type WorkflowStep,
} from './workflow.ts';

export interface NightlySoak {
  readonly comment?: string;
  readonly name: string;
  /** The id of its step, with which the name of its folder begins. */
  readonly id: string;
  /** The case and the flags. */
  readonly args: string;
  /** The time limit of its step; by hand, with the longest time that can be chosen. */
  readonly minutes: { readonly scheduled: number; readonly byHand: number };
}

export interface NightlyPlan {
  readonly comment: string;
  readonly installation: Installation;
  readonly env: NonNullable<WorkflowJob['env']>;
  /** The wall times that a run by hand may choose, starting with that of a scheduled one. */
  readonly times: { readonly of: string; readonly options: readonly string[] };
  /** They run after the history has been restored. */
  readonly preparation: readonly WorkflowStep[];
  /** Further files that the next night needs. */
  readonly history?: readonly string[];
  readonly soaks: readonly NightlySoak[];
  /** The time limit for all steps that are not soaks. */
  readonly otherMinutes: number;
}

/** GitHub ends every job after six hours. */
const MOST_JOB_MINUTES = 360;
const NOT_CANCELLED = '!cancelled()';
/** A new name would lose the histories of existing workflows. */
const HISTORY_PREFIX = 'wavetank-history-';

/** The seeds of one soak. Each night has a million, more than it can finish. */
export function seedsOfNight(first: string, last: string): string {
  return expression(`inputs.seeds || format('{0}${first}..{0}${last}', github.run_number)`);
}

export function nightlyWorkflow(plan: NightlyPlan): Workflow {
  const { of, options } = plan.times;
  const inputs = {
    seeds: { description: 'seeds, such as 7 or 1..1000 (empty for new ones)' },
    for: { description: `wall time of ${of}`, type: 'choice', options, default: options[0] },
  };
  return {
    comment: `${plan.comment}
In a public repository, GitHub disables the schedule after 60 days without activity.
The settings in harness.config.yaml apply, except those that each seed generates.`,
    name: 'wavetank nightly',
    on: { schedule: [{ cron: '17 2 * * *' }], workflow_dispatch: { inputs } },
    concurrency: { group: expression('github.workflow'), 'cancel-in-progress': false },
    jobs: { soak: soakJob(plan), notify: NOTIFY },
  };
}

function timeLimit({ scheduled, byHand }: NightlySoak['minutes']): number | string {
  return scheduled === byHand ? scheduled : expression(`inputs.for && ${byHand} || ${scheduled}`);
}

function soakJob(plan: NightlyPlan): WorkflowJob {
  const { installation, soaks, history = [] } = plan;
  const { wavetank } = installation;
  const total = (kind: keyof NightlySoak['minutes']): number => {
    const needed = soaks.reduce((sum, { minutes }) => sum + minutes[kind], plan.otherMinutes);
    return Math.min(needed, MOST_JOB_MINUTES);
  };
  const cache = { path: expression('env.HISTORY'), key: expression('env.HISTORY_KEY') };
  const preparation = [
    { uses: RESTORE_CACHE, with: { ...cache, 'restore-keys': HISTORY_PREFIX } },
    {
      comment: 'A re-run also deletes the result of its earlier attempt.',
      name: 'keep 14 days of history',
      id: 'history',
      run: `${wavetank} report --prune 14d --out store`,
    },
    ...plan.preparation,
  ];
  // One soak that fails must not skip the next, but a failed preparation skips them all.
  const isPrepared = `${NOT_CANCELLED} && steps.${soaks[0]?.id}.outcome != 'skipped'`;
  return {
    'runs-on': RUNNER,
    'timeout-minutes': timeLimit({ scheduled: total('scheduled'), byHand: total('byHand') }),
    outputs: {
      title: expression('steps.summary.outputs.title'),
      body: expression('steps.summary.outputs.body'),
    },
    permissions: { contents: 'read', checks: 'write' },
    env: {
      NIGHT: expression('github.run_number'),
      ...plan.env,
      HISTORY: `${['store/soak/*/soak.json', 'store/soak/*/summary.*', ...history].join('\n')}\n`,
      HISTORY_KEY: `${HISTORY_PREFIX}${expression('github.run_id')}-${expression('github.run_attempt')}`,
    },
    steps: [
      ...installation.steps,
      ...preparation,
      ...soaks.map(({ args, minutes, ...step }, at) => ({
        ...step,
        ...(at > 0 && { if: expression(isPrepared) }),
        'timeout-minutes': timeLimit(minutes),
        run: `${wavetank} soak ${args} --night --out store --folder "store/soak/${step.id}-$NIGHT"`,
      })),
      ...publication(wavetank),
      {
        comment: 'Without the restored history, this would replace it with an empty one.',
        uses: SAVE_CACHE,
        if: expression(`${NOT_CANCELLED} && steps.history.outcome == 'success'`),
        with: cache,
      },
    ],
  };
}

function publication(wavetank: string): WorkflowStep[] {
  const isInstalled = "steps.history.outcome != 'skipped'";
  return [
    {
      name: 'limit the size of the artifact',
      id: 'limit-artifact',
      if: `always() && ${isInstalled}`,
      run: `${wavetank} report --max-size 60MB --out store`,
    },
    {
      uses: UPLOAD,
      id: 'upload',
      if: 'always()',
      with: { name: ARTIFACT, path: 'store', 'retention-days': 7, overwrite: true },
    },
    {
      uses: 'mikepenz/action-junit-report@v6',
      id: 'publish-junit',
      if: expression(NOT_CANCELLED),
      with: {
        check_name: 'wavetank seeds',
        report_paths: `store/soak/*-${expression('github.run_number')}/junit.xml`,
        job_summary: false,
      },
    },
    {
      name: 'summarise the night',
      id: 'summary',
      if: `always() && ${isInstalled}`,
      env: { WAVETANK_STEPS: expression('toJSON(steps)') },
      run: `${wavetank} report --night --out store`,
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
      name: 'find the open issue',
      id: 'open',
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
