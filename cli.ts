#!/usr/bin/env node
import { Module } from 'node:module';
import { fileURLToPath } from 'node:url';
import { escapeWorkflowCommands } from './commands/shared/workflow-commands.ts';
import { outliveStandardStreams } from './commands/standard-streams.ts';
import { tuneCompiler } from './runner/run/compiler.ts';

// Node 22 and later. The cache is inside the package: in a shared folder it could be tampered with.
const { enableCompileCache } = Module as { enableCompileCache?(folder: string): unknown };
enableCompileCache?.(fileURLToPath(new URL('.cache', import.meta.url)));
outliveStandardStreams();
escapeWorkflowCommands();
const { commandLine } = await import('./commands/command-line.ts');
// After loading, because most startup code runs only once.
tuneCompiler();
process.exitCode = await commandLine(process.argv.slice(2));
