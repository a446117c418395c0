/** Values that each process has of its own, so that `instanceof Map` holds across the link. */

// biome-ignore format: a word list is easier to scan in rows
const CLASSES = [
  'Object', 'Function', 'Array', 'Map', 'Set', 'Promise', 'Error', 'Date', 'RegExp', 'String',
  'Number', 'Boolean',
] as const;

export const INTRINSICS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ...CLASSES.flatMap((name): [string, unknown][] => [
    [name, globalThis[name]],
    [`${name}.prototype`, globalThis[name].prototype],
  ]),
  ...Object.getOwnPropertyNames(Symbol)
    .map((name): [string, unknown] => [`Symbol.${name}`, Reflect.get(Symbol, name)])
    .filter(([, value]) => typeof value === 'symbol'),
]);

export const INTRINSIC_NAMES: ReadonlyMap<unknown, string> = new Map(
  [...INTRINSICS].map(([name, value]) => [value, name]),
);
