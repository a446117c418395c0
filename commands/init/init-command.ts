import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import { packageRoot } from '../../package-root.ts';
import { configFileOf, DEFAULT_CONFIG } from '../../runner/request/config-file.ts';
import { parseSettings, type Texts } from '../../runner/request/parse-flags.ts';
import { readConfig } from '../../runner/request/resolve.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { createFile } from '../../runner/store/create-file.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { makeFolder } from '../../runner/store/make-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { pasteable } from '../flags/pasteable.ts';
import { localConfig, localWorkflow } from './local-templates.ts';
import { stepsBeforeCi } from './project-setup.ts';

/** The files to write, by their path in the project and in Wavetank's package. */
const FILES = [
  {
    pathOf: () => configFileOf() || DEFAULT_CONFIG,
    template: DEFAULT_CONFIG,
    content: 'the default settings',
    local: {
      adapt: localConfig,
      content: "real servers, on which TiDB's known defects fail no run",
    },
  },
  {
    pathOf: () => '.github/workflows/wavetank-nightly.yml',
    template: 'examples/nightly.yml',
    content:
      'a nightly soak, about 1,050 of the 2,000 free minutes a month of private repositories',
    local: { adapt: localWorkflow, content: "a nightly soak on TiUP's servers" },
  },
] as const;

/** `wavetank init`: adds a configuration file and a nightly workflow to the current folder. */
export async function initCommand(flags: Texts<'target'>): Promise<number> {
  const isLocal = await isForLocalCluster(flags);
  for (const { pathOf, template, content, local } of FILES) {
    const path = pathOf();
    StoreError.guard(path, () => makeFolder(dirname(path)));
    const text = readFileSync(join(packageRoot(), template), 'utf8');
    const line = createFile(path, isLocal ? local.adapt(text) : text)
      ? `wrote ${path}: ${isLocal ? local.content : content}`
      : `kept ${path}: it already exists (compare it with ${join(packageRoot(), template)})`;
    process.stdout.write(`${line}\n`);
  }
  const steps = [...stepsBeforeCi(), ...(isLocal ? await stepsForKeptConfig() : [])].map(
    (step) => `to do: ${step}\n`,
  );
  const trial = isLocal
    ? `tiup install pd tikv tidb && ${formatCommand('soak', [], { target: 'local', seeds: 1 })}`
    : formatCommand('soak', [], { for: '1m' });
  process.stdout.write(`${steps.join('')}${pasteable(`try it: ${trial}`)}\n`);
  return EXIT.valid;
}

async function isForLocalCluster(flags: Texts<'target'>): Promise<boolean> {
  const target = targetOf({ ...(await existingSettings()), ...parseSettings(flags) });
  if (target.topology === 'flags') return !target.isSimulated;
  throw new UsageError(
    'init writes no workflow for existing servers: use --target=sim or --target=local',
  );
}

async function stepsForKeptConfig(): Promise<string[]> {
  const { expectedFindings = [] } = await existingSettings();
  if (expectedFindings.includes(KNOWN_DEFECTS)) return [];
  return [
    `add ${KNOWN_DEFECTS} to expected-findings in ${configFileOf()}: a release fails for them otherwise`,
  ];
}

async function existingSettings(): Promise<Settings> {
  const file = configFileOf();
  // A link to a missing file is kept, and has no settings.
  return (await readConfig(file !== false && existsSync(file) && file)).settings;
}
