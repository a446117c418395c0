import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { printable } from '../../reports/terminal/printable.ts';
import { configFileOf, DEFAULT_CONFIG } from '../../runner/request/config-file.ts';
import { parseSettings, type Texts } from '../../runner/request/parse-flags.ts';
import { readConfig } from '../../runner/request/resolve.ts';
import { isCodeFile } from '../../runner/settings/case-name.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { createFile } from '../../runner/store/claim/own-files.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { makeFolder } from '../../runner/store/make-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { pasteable } from '../flags/pasteable.ts';
import { print } from '../shared/output.ts';
import { TEMPLATE } from './config-text.ts';
import { findOwnCases } from './own-cases.ts';
import { type ProjectKind, projectWith, tidbKind } from './project-kinds.ts';
import { resultsFolder } from './project-setup.ts';
import { findTidbCheckout } from './tidb-checkout.ts';
import { workflowYaml } from './workflows/workflow.ts';

/** `wavetank init`: adds a configuration and the workflows that fit the current folder. */
export async function initCommand(flags: Texts<'target'>): Promise<number> {
  const { config, workflows, tests, toDo, trial } = await kindOfProject(flags);
  const path = configFileOf() || DEFAULT_CONFIG;
  write(path, config.text, config.content, `compare it with ${TEMPLATE}`);
  const written = workflows.map(({ name, workflow, content }) =>
    write(`.github/workflows/${name}`, workflowYaml(workflow), content, 'delete it for a new one'),
  );
  if (written.every(Boolean)) say(tests);
  for (const step of toDo) say(`to do: ${step}`);
  say(pasteable(`try it: ${trial}`));
  return EXIT.valid;
}

function say(text: string): void {
  print(`${printable(text)}\n`);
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
  const file = await readConfig(path !== false && existsSync(path) && path);
  const target = targetOf({ ...file.settings, ...parseSettings(flags) });
  if (target.topology !== 'flags') {
    throw new UsageError(
      'init writes no workflow for existing servers: use --target=sim or --target=local',
    );
  }
  const project = {
    kept: path === false ? undefined : { path, file },
    out: file.settings.out ?? resultsFolder(),
  };
  const checkout = findTidbCheckout();
  // A configuration may name the simulation only because that is the default.
  if (checkout && (flags.target === undefined || !target.isSimulated))
    return tidbKind(checkout, project);
  const cases = findOwnCases(isCodeFile(file.case ?? '') ? file.case : undefined);
  return projectWith(cases, !target.isSimulated, project);
}
