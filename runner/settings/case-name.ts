/** Prefix of the cases that a program passes to the library instead of a file. */
const IN_PROGRAM = 'program:';

/** Whether a case or nemesis is named by the file that defines it: `./my-case.ts`. */
export function isCodeFile(name: string): boolean {
  return /\.[cm]?[jt]s$/.test(name);
}

/** The name under which such a case is recorded. */
export function nameInProgram(name: string): string {
  return IN_PROGRAM + name;
}

export function isInProgram(name: string): boolean {
  return name.startsWith(IN_PROGRAM);
}

/** Whether a case is defined outside of Wavetank. */
export function isForeign(name: string): boolean {
  return isCodeFile(name) || isInProgram(name);
}

/** Name of a case in lists, reports and folders. */
export function labelOf(name: string): string {
  if (isCodeFile(name)) return name.replace(/^.*[\\/]/, '').replace(/\.\w+$/, '');
  return isInProgram(name) ? name.slice(IN_PROGRAM.length) : name;
}

/** The same for a run. An application has its own name, whatever its file is called. */
export function labelOfRun(options: {
  readonly case: string;
  readonly application?: { readonly name?: string };
}): string {
  return options.application?.name ?? labelOf(options.case);
}
