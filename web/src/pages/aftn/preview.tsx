// SPDX-License-Identifier: Apache-2.0
// Previews a draft as it would be sent on an AFTN channel. The gateway generates the texts.
import { call } from '../../api.ts';
import { useLoad, useSettled, type Resource } from '../../resource.ts';
import { Notice, Text } from '../../ui/index.ts';
import './aftn.css';

export type Preview = Api.AftnPreview & { gateway: string; isSupposed?: boolean };

export async function loadPreview(
  gateway: string,
  body: Api.AftnOrder | Api.AftnMail,
  signal: AbortSignal,
): Promise<Preview> {
  return {
    gateway,
    ...(await call('POST /v1/aftn/preview', { query: { gateway }, body, signal })),
  };
}

export function Previews({ of: { data, error } }: { of: Resource<Preview[]> }) {
  if (error)
    return (
      <small>
        <Text>{`Cannot show a preview: ${error.message}`}</Text>
      </small>
    );
  return (
    <>
      {data?.map(({ gateway, messages, problems, notes, isSupposed }) => (
        <section
          key={isSupposed ? '' : gateway}
          class="aftn-preview"
          tabIndex={0}
          aria-label={
            isSupposed
              ? 'Preview if relayed to the AFTN'
              : `Preview of the message sent by ${gateway}`
          }
        >
          {isSupposed && <small>Preview if a remote MTA relays the message to the AFTN:</small>}
          {problems.length > 0 && (
            <Notice tone={messages.length ? 'warn' : 'bad'}>
              {problems.map((problem) => (
                <div key={problem}>
                  <Text>{problem}</Text>
                </div>
              ))}
            </Notice>
          )}
          {messages.length > 0 && (
            <small>
              Preview of the message as it {isSupposed ? 'would leave' : 'leaves'} {gateway}.{' '}
              {notes.join(' ')}
            </small>
          )}
          {messages.map((message, index) => (
            <pre key={index} class="aftn-octets">
              {message}
            </pre>
          ))}
        </section>
      ))}
    </>
  );
}

export function OrderPreview({ gateway, order }: { gateway: string; order: Api.AftnOrder }) {
  const previews = useLoad(useSettled(JSON.stringify(order)), async (signal) => [
    await loadPreview(gateway, order, signal),
  ]);
  return <Previews of={previews} />;
}
