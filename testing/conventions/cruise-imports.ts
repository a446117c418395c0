import { cruise, type IModule, type IViolation } from 'dependency-cruiser';
import { IMPORT_RULES, TESTS } from './import-rules.ts';

/** Result of checking the imports. */
export interface Cruise {
  /** Number of files whose imports were read. */
  readonly modules: number;
  /** One line for each import that violates a rule. */
  readonly violations: readonly string[];
  /** The largest import cycle, including type-only imports. */
  readonly largestCycle: readonly string[];
  /** The pairs of sibling folders that import each other at run time, as `a ↔ b`. */
  readonly mutualFolders: readonly string[];
}

/** Applications with dependencies of their own, which are not installed by default. */
export const OWN_PACKAGE = 'extensions/applications/compatibility/apps/';

/** Checks the imports of all files in these folders against the rules. */
export async function cruiseImports(baseDir: string, folders: string[]): Promise<Cruise> {
  const { output } = await cruise(folders, {
    baseDir,
    tsPreCompilationDeps: true,
    doNotFollow: { path: 'node_modules' },
    exclude: { path: OWN_PACKAGE },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
      // Otherwise each manifest is read again every few seconds.
      cachedInputFileSystem: { cacheDuration: 1_800_000 },
    },
    skipAnalysisNotInRules: true,
    ruleSet: { forbidden: [...IMPORT_RULES] },
    validate: true,
  });
  if (typeof output === 'string') throw new Error('dependency-cruiser returned text');
  const { violations } = output.summary;
  return {
    modules: output.modules.filter(({ source }) => !source.includes('node_modules')).length,
    violations: violations.map(describeViolation),
    largestCycle: largestCycle(
      new Map(
        output.modules.map(({ source, dependencies }) => [
          source,
          // Every layer may load an extension, so the table would join them all in one cycle.
          source === 'extensions.ts' ? [] : dependencies.map(({ resolved }) => resolved),
        ]),
      ),
    ),
    mutualFolders: mutualFolders(output.modules),
  };
}

function mutualFolders(modules: readonly IModule[]): string[] {
  const isTest = new RegExp(TESTS);
  const imports = modules
    .filter(({ source }) => !isTest.test(source))
    .flatMap(({ source, dependencies }) =>
      dependencies
        .filter(({ dependencyTypes }) => !dependencyTypes.includes('type-only'))
        .map(({ resolved }) => siblingFolders(source, resolved)),
    )
    .filter((folders) => folders !== undefined);
  const pairs = new Set(imports.map(([from, to]) => `${from} ↔ ${to}`));
  const mutual = imports.filter(([from, to]) => from < to && pairs.has(`${to} ↔ ${from}`));
  return [...new Set(mutual.map(([from, to]) => `${from} ↔ ${to}`))].sort();
}

/** The folders at which the paths of two files diverge, unless one folder contains the other. */
function siblingFolders(a: string, b: string): [string, string] | undefined {
  const [left, right] = [a.split('/').slice(0, -1), b.split('/').slice(0, -1)];
  const at = left.findIndex((name, depth) => name !== right[depth]);
  if (at < 0 || at >= right.length) return undefined;
  return [left.slice(0, at + 1).join('/'), right.slice(0, at + 1).join('/')];
}

/** The largest strongly connected component of the import graph (Tarjan's algorithm). */
function largestCycle(imports: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const lowest = new Map<string, number>();
  const open: string[] = [];
  let largest: readonly string[] = [];
  const visit = (file: string): number => {
    const number = lowest.size;
    lowest.set(file, number);
    open.push(file);
    let low = number;
    for (const other of imports.get(file) ?? []) {
      low = Math.min(low, lowest.get(other) ?? visit(other));
    }
    lowest.set(file, low);
    if (low < number) return low;
    const component = open.splice(open.indexOf(file));
    for (const one of component) lowest.set(one, Number.POSITIVE_INFINITY);
    if (component.length > largest.length) largest = component;
    return Number.POSITIVE_INFINITY;
  };
  for (const file of imports.keys()) if (!lowest.has(file)) visit(file);
  return largest;
}

function describeViolation({ rule, from, to, cycle }: IViolation): string {
  const way = cycle === undefined ? to : cycle.map(({ name }) => name).join(' → ');
  return `${rule.name}: ${from} → ${way}`;
}
