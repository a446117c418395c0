import ts from 'typescript';

/** A file of the repository, as rules see it. */
export interface RepositoryFile {
  /** From the root of the repository, with `/`. */
  readonly path: string;
  readonly text: string;
  /** Its syntax tree, with parents set; empty for anything but TypeScript. */
  readonly tree: ts.SourceFile;
}

/** A location that violates a rule. */
export interface Offence {
  readonly path: string;
  /** From 1. */
  readonly line: number;
  readonly message: string;
}

/** A coding convention that a test enforces. */
export interface Convention {
  /** A sentence: the title of its test. */
  readonly title: string;
  /** Whether the rule applies to the file at this path. */
  applies(path: string): boolean;
  /** Every violation of the rule in the file. */
  check(source: RepositoryFile): Offence[];
}

/** Parses a file. */
export function readSource(path: string, text: string): RepositoryFile {
  const kind = path.endsWith('.tsx') ? ts.ScriptKind.TSX : ts.ScriptKind.TS;
  const content = isCode(path) ? text : '';
  return {
    path,
    text,
    tree: ts.createSourceFile(path, content, ts.ScriptTarget.ES2023, true, kind),
  };
}

/** TypeScript, with or without JSX. */
export function isCode(path: string): boolean {
  return /\.tsx?$/.test(path);
}

/** A test, which may be long and need not be deterministic by construction. */
export function isTest(path: string): boolean {
  return /\.test\.ts$/.test(path);
}

/** The offence that `message` describes, at the line where `node` begins. */
export function offenceAt(source: RepositoryFile, node: ts.Node, message: string): Offence {
  const { line } = source.tree.getLineAndCharacterOfPosition(node.getStart(source.tree));
  return { path: source.path, line: line + 1, message };
}

const walked = new WeakMap<RepositoryFile, readonly ts.Node[]>();

/** Every node of a file's syntax, parents first. */
export function nodes(source: RepositoryFile): readonly ts.Node[] {
  const known = walked.get(source);
  if (known !== undefined) return known;
  const found: ts.Node[] = [];
  const walk = (node: ts.Node): void => {
    found.push(node);
    ts.forEachChild(node, walk);
  };
  walk(source.tree);
  walked.set(source, found);
  return found;
}
