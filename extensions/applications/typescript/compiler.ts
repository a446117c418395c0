/** The TypeScript compiler. It takes long to load, so it is a file of its own in the bundle. */
import ts from 'typescript';
import type { CompilerOptions, Format } from './project.ts';

export interface ModuleSource {
  readonly path: string;
  readonly text: string;
  readonly format: Format;
  readonly options: CompilerOptions;
}

export interface CompiledModule {
  readonly code: string;
  readonly sourceMap: string;
}

/** The options of `tsconfig.json` that change the emitted code. */
// biome-ignore format: a word list is easier to scan in rows
const EMIT_OPTIONS = [
  'experimentalDecorators', 'emitDecoratorMetadata', 'useDefineForClassFields', 'esModuleInterop',
  'jsx', 'jsxFactory', 'jsxFragmentFactory', 'jsxImportSource',
] as const;

/** Test runners define these in ES modules too, so projects have come to rely on them. */
const COMMONJS_NAMES = {
  __dirname: 'import.meta.dirname',
  __filename: 'import.meta.filename',
  require: "process.getBuiltinModule('module').createRequire(import.meta.url)",
} as const;

export function transpile({ path, text, format, options }: ModuleSource): CompiledModule {
  const configured = ts.convertCompilerOptionsFromJson(options, '.').options;
  const { target = ts.ScriptTarget.ES2022 } = configured;
  const emitting = EMIT_OPTIONS.filter((name) => name in configured);
  const output = ts.transpileModule(text, {
    // With `.cts` or `.mts`, TypeScript would ignore the module format below.
    fileName: path.replace(/\.[cm]ts$/, '.ts'),
    reportDiagnostics: true,
    compilerOptions: {
      useDefineForClassFields: target >= ts.ScriptTarget.ES2022,
      ...Object.fromEntries(emitting.map((name) => [name, configured[name]])),
      target: ts.ScriptTarget.ES2022,
      module: format === 'module' ? ts.ModuleKind.ESNext : ts.ModuleKind.CommonJS,
      moduleDetection: ts.ModuleDetectionKind.Force,
      sourceMap: true,
    },
  });
  // Diagnostics without a file are about the options.
  const problem = output.diagnostics?.find(({ file }) => file !== undefined);
  if (problem?.file !== undefined) {
    const { line } = problem.file.getLineAndCharacterOfPosition(problem.start ?? 0);
    const message = ts.flattenDiagnosticMessageText(problem.messageText, ' ');
    throw new SyntaxError(`${path}:${line + 1}: ${message}`);
  }
  const code = output.outputText.replace(/^\/\/# sourceMappingURL=.*$/m, '').replace(/^#!/, '//');
  return {
    code: (format === 'module' ? preludeOf(code) : '') + code,
    sourceMap: output.sourceMapText ?? '',
  };
}

/** Has no line break, so that the lines of the source map stay right. */
function preludeOf(code: string): string {
  const isFree = (name: string): boolean =>
    new RegExp(`(?<![\\w.$])${name}\\b`).test(code) &&
    !new RegExp(`^(?:export )?(?:const|let|var|function|import)\\b[^=\\n]*\\b${name}\\b`, 'm').test(
      code,
    );
  return Object.entries(COMMONJS_NAMES)
    .map(([name, value]) => (isFree(name) ? `const ${name} = ${value}; ` : ''))
    .join('');
}
