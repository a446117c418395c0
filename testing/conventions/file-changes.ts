/** Only `runner/store/claim/` replaces, moves or deletes files, because it knows whose they are. */
import ts from 'typescript';
import { type Convention, nodes, offenceAt } from './rule.ts';

const CHANGES = /^(?:rm|rmdir|unlink|rename|truncate|cp|copyFile|writeFile)(?:Sync)?$/;
const OPENS = /^(?:open|openSync|createWriteStream)$/;
const FILE_SYSTEM = /^(?:node:)?fs(?:\/promises)?$/;
const NOT_PRODUCT =
  /^(?:tools|examples)\/|(?:^|\/)(?:testing|compatibility)\/|\.test\.tsx?$|^vitest\./;
const ADVICE = 'use a function of runner/store/claim/own-files.ts';

export const onlyOwnFilesChange: Convention = {
  title: 'one piece of code replaces, moves and deletes files',
  applies: (path) =>
    /\.tsx?$/.test(path) && !NOT_PRODUCT.test(path) && !path.startsWith('runner/store/claim/'),
  check(source) {
    const imports = source.tree.statements
      .filter(ts.isImportDeclaration)
      .filter(({ moduleSpecifier }) => FILE_SYSTEM.test(moduleSpecifier.getText().slice(1, -1)));
    if (imports.length === 0) return [];
    return nodes(source).flatMap((node) => {
      const name = changeIn(node, imports);
      return name === undefined ? [] : offenceAt(source, node, `${name}: ${ADVICE}`);
    });
  },
};

/** The name of the function, if a node imports or calls one that changes an existing file. */
function changeIn(node: ts.Node, imports: readonly ts.ImportDeclaration[]): string | undefined {
  if (
    ts.isImportSpecifier(node) &&
    imports.includes(node.parent.parent.parent as ts.ImportDeclaration)
  ) {
    const { text } = node.propertyName ?? node.name;
    return CHANGES.test(text) ? text : undefined;
  }
  if (!ts.isCallExpression(node)) return undefined;
  const [, object, name = ''] =
    /^(fs\.(?:promises\.)?)?(\w+)$/.exec(node.expression.getText()) ?? [];
  if (object !== undefined && CHANGES.test(name)) return name;
  if (!OPENS.test(name)) return undefined;
  const flags = node.arguments[1]?.getText() ?? (name === 'createWriteStream' ? "'w'" : "'r'");
  return /'(?:r|ax?\+?|wx\+?)'/.test(flags) ? undefined : name;
}
