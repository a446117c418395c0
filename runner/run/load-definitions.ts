import { spawnSync } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { UsageError } from '../../base/usage-error.ts';
import { type CaseKind, kindNamed, kindOfDefinition } from '../../cases/index.ts';
import {
  type Application,
  type CaseDefinition,
  type Deployment,
  problemOfCase,
} from '../../cases/shared/case-definition.ts';
import { messageOf } from '../../checker/errors/error-message.ts';
import { loadExtension } from '../../extensions.ts';
import { findNemesis } from '../../nemesis/index.ts';
import { type Nemesis, problemOfNemesis } from '../../nemesis/nemesis.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { planProblems } from '../../nemesis/plan/plan-problems.ts';
import { isCodeFile, labelOf } from '../settings/case-name.ts';
import { decidePlan } from '../settings/decide-plan.ts';
import { withScripts } from '../settings/load-scripts.ts';
import { type RunOptions, topologyFor } from '../settings/options.ts';
import { isThere } from '../settings/read-text.ts';
import { isOpenEnded } from '../settings/run-length.ts';
import { targetOf } from '../settings/target.ts';

/** A run with its case, and with its plan if it has a user-defined nemesis. */
export interface Loaded {
  readonly options: RunOptions;
  readonly kind: CaseKind;
}

/** Definitions that a program passes directly instead of naming a file. */
export interface Given {
  readonly definition?: CaseDefinition | Application | undefined;
  readonly nemeses?: readonly (Nemesis | string)[] | undefined;
}

/**
 * Loads the files that define the case and the nemeses of a run. Throws a `UsageError` for a file
 * that cannot be loaded, or that defines something else.
 */
export async function loadDefinitions(requested: RunOptions, given: Given = {}): Promise<Loaded> {
  const kind = await kindOf(requested.case, given.definition);
  const options = withScripts(await withNodes(requested));
  const { nemeses = options.nemeses } = given;
  if (options.plan !== undefined || nemeses.every((each) => isBuiltIn(each))) {
    return { options, kind };
  }
  if (isOpenEnded(options)) {
    throw new UsageError(
      'the faults of a user-defined nemesis are planned before the run: add --run-time as an upper limit',
    );
  }
  const loaded: Nemesis[] = [];
  for (const each of nemeses) loaded.push(await nemesisOf(each));
  // The name of such a nemesis is known only now. A soak requires it of its seeds together.
  const isRequired = options.requiredNemeses !== undefined || given.nemeses !== undefined;
  const required = isRequired && { requiredNemeses: loaded.map(({ name }) => name) };
  return { options: { ...options, ...required, plan: planOf(options, loaded) }, kind };
}

/** Adds the topology of a Kubernetes cluster, which only its API server knows. */
async function withNodes(options: RunOptions): Promise<RunOptions> {
  if (options.topology !== undefined || targetOf(options).topology !== 'api') return options;
  const topology = await (await loadExtension('serverTargets')).discoverNodes(options);
  return { ...options, ...(topology && { topology }) };
}

/** The case of a run: by its name, or by the file that defines it, or as a program gives it. */
export async function kindOf(name: string, definition?: Given['definition']): Promise<CaseKind> {
  if (definition !== undefined) {
    return kindOfDefinition(checked(definition, 'wrong case', problemOfCase));
  }
  if (isCodeFile(name)) return kindOfDefinition(await load<CaseDefinition>(name, problemOfCase));
  const kind = kindNamed(name);
  if (kind !== undefined) return kind;
  throw new UsageError(`a program defined the case ${labelOf(name)}: run that program again`);
}

/** The processes of a case that is an application; undefined for any other case. */
export async function deploymentOf(
  name: string,
  definition?: Given['definition'],
): Promise<Deployment | undefined> {
  if (definition === undefined && !isCodeFile(name)) return undefined;
  return (await kindOf(name, definition)).deployment;
}

/**
 * Generates and validates the plan of user-defined nemeses. A fault may overlap an identical one,
 * because that is harmless.
 */
function planOf(options: RunOptions, nemeses: Nemesis[]): FaultPlan {
  let plan: FaultPlan;
  try {
    plan = decidePlan(options, nemeses);
  } catch (error) {
    throw new UsageError(`no plan: ${messageOf(error)}`);
  }
  const problems = planProblems(plan, topologyFor(options), options.runTimeUs);
  const problem = problems.find(({ field }) => field !== 'at');
  const fault = plan.faults[problem?.index ?? -1];
  if (problem === undefined || fault === undefined) return plan;
  throw new UsageError(
    `nemesis ${fault.nemesis}, ${fault.fault} of ${fault.target}: ${problem.message}`,
  );
}

function isBuiltIn(nemesis: Nemesis | string): boolean {
  return typeof nemesis === 'string' && !isCodeFile(nemesis);
}

async function nemesisOf(each: Nemesis | string): Promise<Nemesis> {
  if (typeof each === 'object') return checked(each, 'wrong nemesis', problemOfNemesis);
  const found = isCodeFile(each) ? await load<Nemesis>(each, problemOfNemesis) : findNemesis(each);
  if (found === undefined) throw new UsageError(`unknown nemesis "${each}"`);
  return found;
}

async function load<T>(
  file: string,
  problemOf: (value: unknown) => string | undefined,
): Promise<T> {
  return checked((await defaultExportOf(file)) as T, `${file}: wrong default export`, problemOf);
}

/** @param problemOf returns why a value is invalid, if it is */
function checked<T>(value: T, wrong: string, problemOf: (value: unknown) => string | undefined): T {
  const problem = problemOf(value);
  if (problem === undefined) return value;
  throw new UsageError(`${wrong}: ${problem}`);
}

/** A counter rather than a random value: Node's compile cache keeps a file for every URL. */
let loads = 0;

/**
 * Reloads the file on every call, so that its variables are reset for each run even though a worker
 * process runs many seeds.
 */
async function defaultExportOf(file: string): Promise<unknown> {
  if (!isThere(file)) throw new UsageError(`no file ${file}`);
  const { href } = pathToFileURL(file);
  try {
    const module: { readonly default?: unknown } = await import(`${href}?run=${++loads}`);
    return module.default;
  } catch (error) {
    throw new UsageError(`${file}: ${whyNotLoaded(error, href)}`);
  }
}

function whyNotLoaded(error: unknown, href: string): string {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ERR_UNKNOWN_FILE_EXTENSION') {
    const remedy = 'use Node 22.18 or newer, or give a .js or .mjs file';
    return `Node ${process.version} does not run TypeScript: ${remedy}`;
  }
  const message = messageOf(error);
  const hasLocation = /:\d+$/.test(message);
  return error instanceof SyntaxError && !hasLocation
    ? message + syntaxErrorLocation(href)
    : message;
}

/** Node reveals the location of a syntax error only when it prints the error. */
function syntaxErrorLocation(href: string): string {
  const code = `import ${JSON.stringify(href)}`;
  const args = ['--input-type=module', '--eval', code];
  const { stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  const [, place] = /^\S*?([\w.-]+:\d+)$/m.exec(stderr) ?? [];
  return place === undefined ? '' : `, at ${place}`;
}
