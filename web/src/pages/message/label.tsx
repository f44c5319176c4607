// SPDX-License-Identifier: Apache-2.0
// Displays security labels and signatures, above a message and in message lists.
import { Text } from '../../ui/index.ts';

interface Props {
  of: { 'security-label'?: string };
}

export function Label({ of, title = 'Security label' }: Props & { title?: string }) {
  const words = of['security-label'];
  if (!words) return null;
  return (
    <div class="message-label">
      {title}:{' '}
      <strong>
        <Text>{words}</Text>
      </strong>
    </div>
  );
}

/** Shows a signature in the envelope. A signature in the content is shown with the heading. */
export function Signature({ of }: { of: { signature?: string } }) {
  return of.signature ? <p>Signature: {of.signature}</p> : null;
}

/** A row has room only for the highest label, without its policy. */
export function RowLabel({ of }: Props) {
  const words = of['security-label'];
  if (!words) return null;
  return (
    <strong title={words}>
      [<Text>{words.split(/ \(|;/)[0]}</Text>]{' '}
    </strong>
  );
}
