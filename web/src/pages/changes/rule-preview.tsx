// SPDX-License-Identifier: Apache-2.0
// What a new or changed mail rule means, and whose mail it affects. x400d writes the texts.
import { nameOf } from '../../format.ts';
import { Text } from '../../ui/index.ts';

const EXAMPLES_SHOWN = 2;

function Row({ label, lines }: { label: string; lines: (string | undefined)[] }) {
  if (!lines[0]) return null;
  return (
    <>
      <dt class="dim">{label}</dt>
      {lines.map((line) => (
        <dd key={line}>
          <Text>{line}</Text>
        </dd>
      ))}
    </>
  );
}

function Facts({ preview }: { preview: Api.RulePreview }) {
  const examples = preview.examples.slice(0, EXAMPLES_SHOWN);
  return (
    <dl class="changes-preview">
      <Row label={preview.terms.length > 1 ? 'If all of' : 'If'} lines={preview.terms} />
      <Row label="Effect" lines={[preview.effect]} />
      <Row label="Senders" lines={[preview.senders]} />
      <Row label="Recipients" lines={[preview.recipients]} />
      <Row label="Examples" lines={examples.map(({ text }) => text)} />
      <Row label="Remarks" lines={preview.remarks} />
    </dl>
  );
}

/** Several rules get a line each, which opens to show the full preview. */
export function RulePreviews({ previews = [] }: { previews?: Api.RulePreview[] }) {
  const [first, second] = previews;
  if (!first) return null;
  if (!second)
    return (
      <div class="card stack">
        <h3>
          What the rule <Text>{nameOf(first.rule)}</Text> will do
        </h3>
        <Facts preview={first} />
      </div>
    );
  return (
    <div class="card stack">
      <h3>What the rules will do</h3>
      {previews.map((preview) => (
        <details key={preview.rule}>
          <summary>
            <Text>{`${nameOf(preview.rule)}: ${preview.effect}`}</Text>
          </summary>
          <Facts preview={preview} />
        </details>
      ))}
    </div>
  );
}
