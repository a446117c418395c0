/** Hooks of Node's ES module loader. Before Node 22.15 they are asynchronous, in a thread. */
import type {
  LoadFnOutput,
  LoadHookContext,
  ResolveFnOutput,
  ResolveHookContext,
} from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compile } from './compile.ts';
import { findSource, formatOf, isTypeScript } from './project.ts';

type Next<Context, Output> = (specifier: string, context: Context) => Output | Promise<Output>;

export function resolve(
  specifier: string,
  context: ResolveHookContext,
  next: Next<ResolveHookContext, ResolveFnOutput>,
): ResolveFnOutput | Promise<ResolveFnOutput> {
  const { parentURL = '' } = context;
  if (!parentURL.startsWith('file:') || parentURL.includes('/node_modules/')) {
    return next(specifier, context);
  }
  const fallback = (error: unknown): ResolveFnOutput => {
    const name = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier;
    const path = findSource(name, fileURLToPath(parentURL));
    if (path === undefined) throw error;
    return { url: pathToFileURL(path).href, shortCircuit: true };
  };
  // TypeScript projects import JSON without an attribute.
  const complete = (found: ResolveFnOutput): ResolveFnOutput =>
    found.url.endsWith('.json') ? { ...found, importAttributes: { type: 'json' } } : found;
  try {
    const found = next(specifier, context);
    return found instanceof Promise ? found.catch(fallback).then(complete) : complete(found);
  } catch (error) {
    return complete(fallback(error));
  }
}

export function load(
  url: string,
  context: LoadHookContext,
  next: Next<LoadHookContext, LoadFnOutput>,
): LoadFnOutput | Promise<LoadFnOutput> {
  const path = url.startsWith('file:') ? fileURLToPath(url) : '';
  if (!isTypeScript(path)) return next(url, context);
  const format = formatOf(path);
  return { format, source: compile(path, format).code, shortCircuit: true };
}
