import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import { packageRoot } from '../../package-root.ts';
import { printable } from '../../reports/terminal/printable.ts';
import { configFileOf, DEFAULT_CONFIG } from '../../runner/request/config-file.ts';
import { parseSettings, type Texts } from '../../runner/request/parse-flags.ts';
import { readConfig } from '../../runner/request/resolve.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { createFile } from '../../runner/store/claim/own-files.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { makeFolder } from '../../runner/store/make-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { pasteable } from '../flags/pasteable.ts';
import { print } from '../shared/output.ts';
import { findOwnCases } from './own-cases.ts';
import { type ProjectKind, projectWith, tidbKind } from './project-kinds.ts';
import { findTidbCheckout } from './tidb-checkout.ts';
import { workflowYaml } from './workflows/workflow.ts';

/** `wavetank init`: adds a configuration and the workflows that fit the current folder. */
export async function initCommand(flags: Texts<'target'>): Promise<number> {
  const { config, workflows, tests, toDo, trial } = await kindOfProject(flags);
  const template = join(packageRoot(), DEFAULT_CONFIG);
  const text = config.from(readFileSync(template, 'utf8'));
  write(configFileOf() || DEFAULT_CONFIG, text, config.content, `compare it with ${template}`);
  const written = workflows.map(({ name, workflow, content }) =>
    write(`.github/workflows/${name}`, workflowYaml(workflow), content, 'delete it for a new one'),
  );
  if (written.every(Boolean)) say(tests);
  for (const step of toDo) say(`to do: ${step}`);
  say(pasteable(`try it: ${trial}`));
  return EXIT.valid;
}

function say(line: string): void {
  print(`${printable(line)}\n`);
}

function write(path: string, text: string, content: string, advice: string): boolean {
  StoreError.guard(path, () => makeFolder(dirname(path)));
  const isNew = createFile(path, text);
  say(isNew ? `wrote ${path}: ${content}` : `kept ${path}: it already exists (${advice})`);
  return isNew;
}

async function kindOfProject(flags: Texts<'target'>): Promise<ProjectKind> {
  const path = configFileOf();
  // A link to a missing file is kept, and has no settings.
  const hasConfig = path !== false && existsSync(path);
  const { settings, case: named = '' } = await readConfig(hasConfig && path);
  const target = targetOf({ ...settings, ...parseSettings(flags) });
  if (target.topology !== 'flags') {
    throw new UsageError(
      'init writes no workflow for existing servers: use --target=sim or --target=local',
    );
  }
  const checkout = findTidbCheckout();
  // A configuration may name the simulation only because that is the default.
  if (checkout && (flags.target === undefined || !target.isSimulated)) return tidbKind(checkout);
  const cases = findOwnCases(/\.[cm]?[jt]s$/.test(named) ? named : undefined);
  const kind = projectWith(cases, !target.isSimulated);
  const { expectedFindings = [] } = settings;
  if (target.isSimulated || !hasConfig || expectedFindings.includes(KNOWN_DEFECTS)) return kind;
  const step = `add ${KNOWN_DEFECTS} to expected-findings in ${path}: a release fails for them otherwise`;
  return { ...kind, toDo: [...kind.toDo, step] };
}
