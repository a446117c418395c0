import type { JSX } from 'preact';
import { Card } from '../parts/card.tsx';
import { CopyButton } from '../parts/copy-button.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';

/** The statements that repeat a violation in any SQL client. */
export function SqlScript({ lines }: { readonly lines: readonly string[] }): JSX.Element {
  const text = `${lines.join('\n')}\n`;
  const copy = <CopyButton label="Copy" purpose="the SQL script" text={() => text} />;
  return (
    <Card id="script" title="SQL script" hint="It fails without faults, too." tools={copy}>
      <ScrollBox label="SQL script">
        <pre>{text}</pre>
      </ScrollBox>
    </Card>
  );
}
