import type { JSX } from 'preact';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';

/** The last lines that an instance of an application wrote before it failed. */
export function LastOutput({ lines }: { readonly lines: readonly string[] }): JSX.Element {
  return (
    <Card id="output" title="Last output of the instance" hint="Its log has every line.">
      <ScrollBox label="Last output of the instance">
        <pre>{lines.join('\n')}</pre>
      </ScrollBox>
    </Card>
  );
}
