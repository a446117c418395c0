/** Compiles and resolves the files of a project as its `tsconfig.json` and Node would. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { moduleResolve } from 'import-meta-resolve';
import ts from 'typescript';
import { scriptName } from './source-positions.ts';

/**
 * A file as a function that can be called once for each process. An ES module is compiled to the
 * System format, which keeps live bindings, cycles and top-level `await`.
 */
export interface Compiled {
  readonly format: 'module' | 'commonjs';
  /** The specifiers of an ES module's static imports. */
  readonly imports: readonly string[];
  /** Takes `System`, `exports`, `require`, `module`, `__filename` and `__dirname`. */
  readonly body: (...args: unknown[]) => void;
}

const PARAMETERS = ['System', 'exports', 'require', 'module', '__filename', '__dirname'];
const TYPESCRIPT = /\.[cm]?tsx?$|\.jsx$/;
const IMPORT_CONDITIONS = new Set(['node', 'import', 'module-sync']);

/** The options of `tsconfig.json` that change the emitted code. */
// biome-ignore format: a word list is easier to scan in rows
const EMIT_OPTIONS = [
  'experimentalDecorators', 'emitDecoratorMetadata', 'useDefineForClassFields', 'esModuleInterop',
  'jsx', 'jsxFactory', 'jsxFragmentFactory', 'jsxImportSource',
] as const;

const compiled = new Map<string, { readonly changedMs: number; readonly code: Compiled }>();
const resolved = new Map<string, string>();
const configurations = new Map<string, ts.CompilerOptions>();

export function compile(url: string): Compiled {
  const path = fileURLToPath(url);
  const changedMs = statSync(path).mtimeMs;
  const known = compiled.get(url);
  if (known?.changedMs === changedMs) return known.code;
  const code = compileFile(url, path);
  compiled.set(url, { changedMs, code });
  return code;
}

/** The URL that a specifier stands for. Throws if there is none. */
export function resolve(specifier: string, parentUrl: string, by: 'import' | 'require'): string {
  if (isBuiltin(specifier)) return specifier.replace(/^(?:node:)?/, 'node:');
  const key = `${by} ${specifier} ${parentUrl}`;
  const url = resolved.get(key) ?? resolveAnew(specifier, parentUrl, by);
  resolved.set(key, url);
  return url;
}

function resolveAnew(specifier: string, parentUrl: string, by: 'import' | 'require'): string {
  try {
    if (by === 'require') return pathToFileURL(createRequire(parentUrl).resolve(specifier)).href;
    return moduleResolve(specifier, new URL(parentUrl), IMPORT_CONDITIONS, false).href;
  } catch (error) {
    // TypeScript also knows `./db.js` for `db.ts`, omitted extensions, and `paths`.
    const parent = fileURLToPath(parentUrl);
    const options = {
      ...configurationOf(parent),
      module: ts.ModuleKind.ESNext,
      moduleResolution: ts.ModuleResolutionKind.Bundler,
      allowJs: true,
      noDtsResolution: true,
    };
    const name = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier;
    const { resolvedModule } = ts.resolveModuleName(name, parent, options, ts.sys);
    if (resolvedModule === undefined) throw error;
    return pathToFileURL(realpathSync(resolvedModule.resolvedFileName)).href;
  }
}

function compileFile(url: string, path: string): Compiled {
  const source = ts.sys.readFile(path) ?? '';
  const wrap = (text: string, filename: string) =>
    compileFunction(text.replace(/^#!/, '//'), PARAMETERS, { filename }) as Compiled['body'];
  if (path.endsWith('.json')) {
    const body = wrap(`module.exports = JSON.parse(${JSON.stringify(source)});`, url);
    return { format: 'commonjs', imports: [], body };
  }
  const format = formatOf(path, source);
  if (format === 'commonjs' && !TYPESCRIPT.test(path) && !/\bimport\(/.test(source)) {
    return { format, imports: [], body: wrap(source, url) };
  }
  const { outputText, sourceMapText = '' } = transpile(path, source, format);
  // TypeScript overlooks a top-level `for await` when it decides whether a module is asynchronous.
  const isAsync = format === 'module' && /^for await\b/m.test(source);
  const text = isAsync
    ? outputText.replace(/^ {8}execute: function/m, 'execute: async function')
    : outputText;
  const body = wrap(text, scriptName(url, sourceMapText));
  let imports: readonly string[] = [];
  if (format === 'module') body({ register: (specifiers: string[]) => (imports = specifiers) });
  return { format, imports, body };
}

function transpile(path: string, source: string, format: Compiled['format']): ts.TranspileOutput {
  const configured = configurationOf(path);
  const { target = ts.ScriptTarget.ES2022 } = configured;
  const output = ts.transpileModule(source, {
    // With `.mjs` or `.mts`, TypeScript would ignore the module format below.
    fileName: path.replace(/\.[cm]([jt]s)$/, '.$1'),
    reportDiagnostics: true,
    compilerOptions: {
      useDefineForClassFields: !TYPESCRIPT.test(path) || target >= ts.ScriptTarget.ES2022,
      ...Object.fromEntries(
        EMIT_OPTIONS.filter((name) => TYPESCRIPT.test(path) && name in configured).map((name) => [
          name,
          configured[name],
        ]),
      ),
      target: ts.ScriptTarget.ES2022,
      module: format === 'module' ? ts.ModuleKind.System : ts.ModuleKind.CommonJS,
      moduleDetection:
        format === 'module' || TYPESCRIPT.test(path)
          ? ts.ModuleDetectionKind.Force
          : ts.ModuleDetectionKind.Legacy,
      alwaysStrict: format === 'module' || TYPESCRIPT.test(path),
      sourceMap: true,
    },
  });
  // Diagnostics without a file are about the options, such as the deprecation of System.
  const problem = output.diagnostics?.find(({ file }) => file !== undefined);
  if (problem?.file === undefined) return output;
  const { line } = problem.file.getLineAndCharacterOfPosition(problem.start ?? 0);
  const message = ts.flattenDiagnosticMessageText(problem.messageText, ' ');
  throw new SyntaxError(`${path}:${line + 1}: ${message}`);
}

function formatOf(path: string, source: string): Compiled['format'] {
  if (/\.m[jt]s$/.test(path)) return 'module';
  if (/\.c[jt]s$/.test(path)) return 'commonjs';
  const manifest = findUp(path, 'package.json');
  if (manifest && JSON.parse(ts.sys.readFile(manifest) ?? '{}').type === 'module') return 'module';
  if (!TYPESCRIPT.test(path)) {
    const file = ts.createSourceFile(path, source, ts.ScriptTarget.Latest);
    return ts.isExternalModule(file) ? 'module' : 'commonjs';
  }
  const { module = ts.ModuleKind.ESNext } = configurationOf(path);
  const isNode = module >= ts.ModuleKind.Node16 && module <= ts.ModuleKind.NodeNext;
  return module === ts.ModuleKind.CommonJS || isNode ? 'commonjs' : 'module';
}

/** The compiler options of the nearest `tsconfig.json`. */
function configurationOf(path: string): ts.CompilerOptions {
  const file = findUp(path, 'tsconfig.json');
  if (file === undefined) return {};
  const known = configurations.get(file);
  if (known !== undefined) return known;
  // Listing the project's files would take long, and is not needed.
  const host = { ...ts.sys, readDirectory: () => [], onUnRecoverableConfigFileDiagnostic() {} };
  const options = ts.getParsedCommandLineOfConfigFile(file, {}, host)?.options ?? {};
  configurations.set(file, options);
  return options;
}

function findUp(path: string, name: string): string | undefined {
  const folder = dirname(path);
  if (existsSync(join(folder, name))) return join(folder, name);
  return folder === path ? undefined : findUp(folder, name);
}
