/** The migrations of `summary.figures.json`. */
import { describeFaultKind } from '../../../checker/recovery/downtime-words.ts';

interface FiguresOfFormat1 {
  readonly figures: readonly { readonly name: string }[];
}

export function figuresToFormat2(file: FiguresOfFormat1): object {
  return { ...file, figures: file.figures.map((one) => ({ ...one, name: presentName(one.name) })) };
}

/** Figures are matched by name, and earlier releases named this fault by its identifier. */
function presentName(name: string): string {
  const [former, component] = /during the fault "clog"(?: on (.+))?$/.exec(name) ?? [];
  const kind = ['clog', component?.replace(/^a /, '').toLowerCase()].filter(Boolean).join(' ');
  return former === undefined ? name : name.replace(former, describeFaultKind(kind));
}
