#!/usr/bin/env -S node --max-semi-space-size=32
import { Module } from 'node:module';
import { fileURLToPath } from 'node:url';
import { outliveStandardStreams } from './commands/standard-streams.ts';
import { tuneCompiler } from './runner/run/compiler.ts';

// Since Node 22. Compiled code lies beside its text: in a shared folder others could replace it.
const { enableCompileCache } = Module as { enableCompileCache?(folder: string): unknown };
enableCompileCache?.(fileURLToPath(new URL('.cache', import.meta.url)));
outliveStandardStreams();
const { commandLine } = await import('./commands/command-line.ts');
// Only now: most of what a start executes is never executed again.
tuneCompiler();
process.exitCode = await commandLine(process.argv.slice(2));
