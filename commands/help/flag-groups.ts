import { SETTING_LIST } from '../../runner/settings/settings.ts';

/** The groups of `--help-all` in their order, with the flags that no section of settings places. */
const GROUPS = {
  Options: [],
  Run: ['run-time', 'for', 'stop-at', 'seed', 'preset', 'scale'],
  Faults: ['nemesis', 'nemesis-mode', 'exclude-nemesis', 'plan', 'bug'],
  Workload: [],
  Cluster: [],
  'Memory control': ['memory-mix', 'quota-probe'],
  'Real servers': ['target', 'base', 'password-file'],
  'Files and output': ['config', 'no-config', 'out', 'folder', 'json', 'quiet', 'verbose'],
} as const satisfies Record<string, readonly string[]>;

type Group = keyof typeof GROUPS;

export const FLAG_GROUPS = Object.keys(GROUPS) as Group[];

/** By the section of the configuration file. */
const SECTIONS: Readonly<Record<string, Group>> = {
  cluster: 'Cluster',
  memory: 'Memory control',
  ledger: 'Workload',
  transactions: 'Workload',
};

/** The group of a flag, given without its dashes. A command's own flags are its `Options`. */
export function groupOf(flag: string): Group {
  const listed = FLAG_GROUPS.find((group) => GROUPS[group].some((name) => name === flag));
  const [section = ''] = SETTING_LIST.find(([, setting]) => setting.flag === flag)?.[1].key ?? [];
  return listed ?? SECTIONS[section] ?? 'Options';
}
