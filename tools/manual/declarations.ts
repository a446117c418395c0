import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { packageRoot } from '../../package-root.ts';

/** One member of an interface or of a constant, with its comment as one line. */
export interface DeclaredMember {
  readonly name: string;
  /** Type of a field, or value of a constant's member. */
  readonly text: string;
  readonly optional: boolean;
  readonly comment: string;
}

/** The members of an interface or constant that a source file declares, read from its text. */
export function membersOf(file: string, name: string): DeclaredMember[] {
  const tree = treeOf(file);
  for (const statement of tree.statements) {
    if (ts.isInterfaceDeclaration(statement) && statement.name.text === name) {
      return statement.members
        .filter((member) => ts.isPropertySignature(member) || ts.isMethodSignature(member))
        .map(fieldOf);
    }
    if (!ts.isVariableStatement(statement)) continue;
    const found = statement.declarationList.declarations.find(
      (declaration) => declaration.name.getText() === name,
    );
    if (found?.initializer !== undefined) return valuesOf(found.initializer);
  }
  throw new Error(`${file} declares no ${name}`);
}

function treeOf(file: string): ts.SourceFile {
  const text = readFileSync(join(packageRoot(), file), 'utf8');
  return ts.createSourceFile(file, text, ts.ScriptTarget.ES2023, true);
}

/** The union of string literals that a type name stands for, following imports. */
function literalsOf(tree: ts.SourceFile, name: string): string | undefined {
  for (const statement of tree.statements) {
    if (ts.isTypeAliasDeclaration(statement) && statement.name.text === name) {
      const text = statement.type.getText().replaceAll(/\s+/g, ' ').replace(/^\| /, '');
      return /^'[^|]*'( \| '[^|]*')*$/.test(text) ? text : undefined;
    }
    if (!ts.isImportDeclaration(statement) || !ts.isStringLiteral(statement.moduleSpecifier))
      continue;
    const { text: path } = statement.moduleSpecifier;
    const names = statement.importClause?.namedBindings?.getText() ?? '';
    if (!path.startsWith('.') || !new RegExp(`\\b${name}\\b`).test(names)) continue;
    return literalsOf(treeOf(join(dirname(tree.fileName), path)), name);
  }
  return undefined;
}

function fieldOf(member: ts.PropertySignature | ts.MethodSignature): DeclaredMember {
  let text = typeText(member.type);
  if (ts.isMethodSignature(member)) {
    text = `(${member.parameters.map((parameter) => parameter.getText()).join(', ')}) => ${text}`;
  } else if (/^\w+$/.test(text)) text = literalsOf(member.getSourceFile(), text) ?? text;
  const optional = member.questionToken !== undefined;
  return { name: member.name.getText(), text, optional, comment: commentOf(member) };
}

function valuesOf(initializer: ts.Expression): DeclaredMember[] {
  const value = ts.isAsExpression(initializer) ? initializer.expression : initializer;
  if (!ts.isObjectLiteralExpression(value)) throw new Error('expected an object literal');
  return value.properties.filter(ts.isPropertyAssignment).map((property) => ({
    name: property.name.getText().replace(/^'(.*)'$/, '$1'),
    text: property.initializer.getText().replace(/^'(.*)'$/, '$1'),
    optional: false,
    comment: commentOf(property),
  }));
}

/** A type as it matters for JSON, without `readonly`. */
function typeText(type: ts.TypeNode | undefined): string {
  return (type?.getText() ?? '')
    .replace(/\/\*\*.*?\*\//gs, '')
    .replaceAll(/\breadonly /g, '')
    .replace(/^Readonly<(.*)>$/s, '$1')
    .replaceAll(/\s+/g, ' ')
    .replace(/; }/g, ' }');
}

function commentOf(node: ts.Node): string {
  const [doc] = ts.getJSDocCommentsAndTags(node).filter(ts.isJSDoc);
  const text = ts.getTextOfJSDocComment(doc?.comment) ?? '';
  return text
    .replaceAll(/,? see \{@link[^}]*\}/g, '')
    .replaceAll(/\{@link\s+([^}]+)\}/g, '`$1`')
    .replaceAll(/\s+/g, ' ')
    .trim();
}
