import { spawnSync } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { type CaseDefinition, problemOfCase } from '../../cases/case-definition.ts';
import { type CaseKind, kindNamed, kindOfDefinition } from '../../cases/index.ts';
import { messageOf } from '../../checker/error-message.ts';
import { findNemesis } from '../../nemesis/index.ts';
import { type Nemesis, problemOfNemesis } from '../../nemesis/nemesis.ts';
import type { Plan } from '../../nemesis/plan.ts';
import { planProblems } from '../../nemesis/plan-problems.ts';
import { isOnKubernetes, parseClusterAddress } from '../settings/address.ts';
import { isCodeFile, labelOf } from '../settings/case-name.ts';
import { decidePlan } from '../settings/decide-plan.ts';
import { type RunOptions, topologyFor } from '../settings/options.ts';
import { isThere } from '../settings/read-text.ts';
import { UsageError } from '../settings/usage-error.ts';

/** A run with its case, and with its plan if a nemesis is defined elsewhere. */
export interface Loaded {
  readonly options: RunOptions;
  readonly kind: CaseKind;
}

/** Definitions that a program hands over instead of naming a file. */
export interface Given {
  readonly definition?: CaseDefinition | undefined;
  readonly nemeses?: readonly (Nemesis | string)[] | undefined;
}

/**
 * Loads the files that define the case and the nemeses of a run. Throws a `UsageError` for a file
 * that cannot be loaded, or that defines something else.
 */
export async function loadDefinitions(asked: RunOptions, given: Given = {}): Promise<Loaded> {
  const kind = await kindOf(asked.case, given.definition);
  const options = await withNodes(asked);
  const { nemeses = options.nemeses } = given;
  if (options.plan !== undefined || nemeses.every((each) => isBuiltIn(each))) {
    return { options, kind };
  }
  const loaded: Nemesis[] = [];
  for (const each of nemeses) loaded.push(await nemesisOf(each));
  return { options: { ...options, plan: planOf(options, loaded) }, kind };
}

/** The options with the nodes of a cluster that only its API server knows. */
async function withNodes(options: RunOptions): Promise<RunOptions> {
  const { target, topology } = options;
  if (topology !== undefined || !isOnKubernetes(target)) return options;
  const { clusterAt } = await import('../target/kubernetes/pods.ts');
  const { members } = await clusterAt(parseClusterAddress(target));
  return { ...options, topology: { nodes: members.map(({ name, kind }) => ({ name, kind })) } };
}

/** The case of a run: by its name, or by the file that defines it, or as a program gives it. */
export async function kindOf(name: string, definition?: CaseDefinition): Promise<CaseKind> {
  if (definition !== undefined) {
    return kindOfDefinition(checked(definition, 'wrong case', problemOfCase));
  }
  if (isCodeFile(name)) return kindOfDefinition(await load<CaseDefinition>(name, problemOfCase));
  const kind = kindNamed(name);
  if (kind !== undefined) return kind;
  throw new UsageError(`a program defined the case ${labelOf(name)}: run that program again`);
}

/**
 * The plan that nemeses of others decide: refused if no cluster could carry it out. A fault that
 * comes again while it still lasts does no harm.
 */
function planOf(options: RunOptions, nemeses: Nemesis[]): Plan {
  let plan: Plan;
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

async function load<T>(file: string, problemOf: (value: unknown) => string): Promise<T> {
  return checked((await defaultExportOf(file)) as T, `${file}: wrong default export`, problemOf);
}

/** @param problemOf why a value is not what it must be; empty if it is */
function checked<T>(value: T, wrong: string, problemOf: (value: unknown) => string): T {
  const problem = problemOf(value);
  if (problem === '') return value;
  throw new UsageError(`${wrong}: ${problem}`);
}

/** Counted, since Node's cache of compiled code keeps a file for each address that it has seen. */
let loads = 0;

/**
 * Loaded anew each time: variables of the file begin each run with their first values, though a
 * worker runs one seed after the other.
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
  const hasPlace = /:\d+$/.test(message);
  return error instanceof SyntaxError && !hasPlace ? message + placeInSyntax(href) : message;
}

/** Node tells the place of a syntax error only when it prints it. */
function placeInSyntax(href: string): string {
  const code = `import ${JSON.stringify(href)}`;
  const args = ['--input-type=module', '--eval', code];
  const { stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  const [, place] = /^\S*?([\w.-]+:\d+)$/m.exec(stderr) ?? [];
  return place === undefined ? '' : `, at ${place}`;
}
