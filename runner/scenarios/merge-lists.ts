import { type Document, isMap, isScalar, isSeq, Scalar, YAMLSeq } from 'yaml';
import { splitList } from '../settings/settings.ts';

/**
 * Merges the lists of a top-level key that occurs several times, and removes the key where it has
 * no value. Each item keeps its position in the file, for error messages.
 */
export function mergeLists({ contents }: Document, name: string): void {
  if (!isMap(contents)) return;
  const own = new Set(contents.items.filter(({ key }) => isScalar(key) && key.value === name));
  const filled = [...own].filter(({ value }) => !isScalar(value) || value.value !== null);
  const [first] = filled;
  if (first !== undefined && filled.length > 1) {
    const items = filled.flatMap(({ value }) => itemsOf(value));
    first.value = Object.assign(new YAMLSeq(), { items: distinct(items) });
  }
  contents.items = contents.items.filter((pair) => pair === first || !own.has(pair));
}

function itemsOf(node: unknown): unknown[] {
  if (isSeq(node)) return node.items;
  if (!isScalar(node) || typeof node.value !== 'string') return [node];
  const { range } = node;
  return splitList(node.value).map((item) => Object.assign(new Scalar(item), { range }));
}

function distinct(items: readonly unknown[]): unknown[] {
  return [...new Map(items.map((item) => [isScalar(item) ? item.value : item, item])).values()];
}
