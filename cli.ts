#!/usr/bin/env -S node --max-semi-space-size=64
import { commandLine } from './cli/command-line.ts';
import { outliveStandardStreams } from './cli/standard-streams.ts';
import { tuneCompiler } from './runner/run/compiler.ts';

tuneCompiler();
outliveStandardStreams();
process.exitCode = await commandLine(process.argv.slice(2));
