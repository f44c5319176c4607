// SPDX-License-Identifier: Apache-2.0
// A content as people read it.
import { shortAddress, withAddresses } from '../../address.ts';
import { apiUrl, call } from '../../api.ts';
import { encodePath, size } from '../../format.ts';
import { useLoad } from '../../resource.ts';
import { may } from '../../session.ts';
import { Button, Empty, Facts, Notice, State, Text, Time } from '../../ui/index.ts';
import { Label } from './label.tsx';

/** Mailbox entries are read through the mail API, and queued or archived mail through /decode. */
function mailboxEntry(source: string) {
  const [, mailbox, id] = /^\/v1\/mailboxes(.+)\/(\d+)\/content$/.exec(source) ?? [];
  return mailbox && id ? { path: { id }, query: { mailbox } } : null;
}

async function loadReading(source: string, signal: AbortSignal): Promise<Api.DecodedMessage> {
  const entry = mailboxEntry(source);
  if (!entry) return call('GET /decode/reading', { query: { of: source }, signal });
  const { message, returned } = await call('GET /v1/mail/inbox/{id}', { ...entry, signal });
  return message ?? returned ?? { kind: 'other' };
}

function partUrl(source: string, path: string): string {
  const entry = mailboxEntry(source);
  if (!entry) return apiUrl('/decode/part', { query: { of: source, path } });
  return apiUrl('/v1/mail/inbox/{id}/part', { ...entry, query: { ...entry.query, path } });
}

export const useReading = (source: string | null) =>
  useLoad(source, (signal) => loadReading(source ?? '', signal));

/** A link, so that the browser streams it to the disk whatever its size. */
export function Download({ source, name, label }: { source: string; name: string; label: string }) {
  if (!may('contents')) return <Button need="contents">{label}</Button>;
  return (
    <a class="button" href={apiUrl(encodePath(source))} download={name}>
      {label}
    </a>
  );
}

function people(list?: readonly Api.Correspondent[]) {
  if (!list?.length) return null;
  return list.map(({ name, address }, index) => (
    <div key={index}>
      <Text>{name}</Text>{' '}
      <span class={name && 'dim'}>
        <Text>{shortAddress(address)}</Text>
      </span>
    </div>
  ));
}

function Part({ part, source }: { part: Api.BodyPart; source: string }) {
  const isShown = part.text !== undefined || part.forwarded;
  return (
    <div class={part.forwarded ? 'stack message-forwarded' : 'stack'}>
      <Label of={part} title="Body part security label" />
      {part.forwarded && (
        <small>
          Forwarded <Text>{part.forwarded.mail?.['file-name']}</Text>
        </small>
      )}
      {part.forwarded && <Reading reading={part.forwarded} source={source} />}
      {part.text && (
        <div class="message-text">
          <Text lines>{part.text}</Text>
        </div>
      )}
      <div class={isShown ? 'row message-part control' : 'row card'}>
        <a href={partUrl(source, part.path)} download="">
          {isShown ? (
            `Download ${part.forwarded ? 'forwarded message' : 'text'}`
          ) : (
            <Text>{part.name}</Text>
          )}
        </a>
        <small>
          {size(part.length)}, {part.type}
          {part.charset && `, ${part.charset}`}
        </small>
        {part.note && <small>{part.note}</small>}
        {part.problem && <State tone="warn">{part.problem}</State>}
      </div>
    </div>
  );
}

function ediFacts({ edi }: Api.DecodedMessage) {
  const fact = (key: string) => edi?.[key] && <Text>{edi[key]}</Text>;
  return {
    'EDI sender': fact('sender'),
    'EDI recipient': fact('recipient'),
    'Control reference': fact('reference'),
    'Test interchange': fact('test'),
  };
}

function atsFacts({ ats }: Api.DecodedMessage) {
  if (!ats) return {};
  const priority = `${ats.priority}, ${ats.meaning}`;
  return {
    'ATS priority': ats.distress ? (
      <State tone="bad">{priority}</State>
    ) : (
      <strong>{priority}</strong>
    ),
    'Filing time': ats['filing-time'],
    'Optional data': ats['optional-data'] && <Text>{ats['optional-data']}</Text>,
  };
}

function militaryFacts({ military }: Api.DecodedMessage) {
  if (!military) return {};
  const fact = (key: string) =>
    military[key] && <Text>{military[key].replaceAll('\n', ' · ')}</Text>;
  return {
    Precedence: military['precedence'] && <strong>{fact('precedence')}</strong>,
    'Copy precedence': fact('copy-precedence'),
    DTG: fact('dtg'),
    'Message type': fact('type'),
    SICs: fact('sics'),
    Handling: fact('handling'),
    Instructions: fact('instructions'),
    Reference: fact('reference'),
    'Originator’s PLAD': fact('plad'),
    'Other recipients': fact('other-recipients'),
    Exempted: fact('exempted'),
  };
}

interface Props {
  reading: Api.DecodedMessage;
  source: string;
  /** Of the envelope. A heading may name anybody. */
  originator?: string;
  delivered?: Api.Instant;
  converted?: string;
  /** In words, if the envelope says that it is no interpersonal message. */
  type?: string;
  /** The lists that it has passed. */
  via?: string;
}

export function Reading({ reading, source, originator, via, delivered, converted, type }: Props) {
  const { kind, from, fields, text, mail } = reading;
  const sender = people(from && [from]);
  const authors = people(reading['authorized-by']);
  const facts = {
    'Sender’s marking': reading['senders-marking'] && <Text>{reading['senders-marking']}</Text>,
    Signature: reading.signature,
    ...atsFacts(reading),
    ...militaryFacts(reading),
    Subject: reading.subject && (
      <strong>
        <Text>{reading.subject}</Text>
      </strong>
    ),
    ...(mail && authors
      ? { From: authors, Sender: sender }
      : { From: sender, 'Authorized by': authors }),
    'Sent by': originator !== from?.address && shortAddress(originator),
    To: people(reading.to),
    Cc: people(reading.cc),
    Bcc: people(reading.bcc),
    'Via list': via,
    'Reply to': people(reading['reply-to']),
    Date: mail?.date && <Text>{mail.date}</Text>,
    Delivered: delivered && <Time ms={delivered} age />,
    'Converted to': converted,
    Content: type,
    ...ediFacts(reading),
  };
  return (
    <div class="stack message-reading">
      <Label of={reading} title="Content security label" />
      {reading.shortened && (
        <Notice tone="warn">
          The message is shown only in part, because it is too long or its end is malformed.
          Download the content to see all of it.
        </Notice>
      )}
      {reading.edi?.['problem'] && (
        <Notice tone="warn">This EDI message cannot be accepted: {reading.edi['problem']}.</Notice>
      )}
      <Facts facts={facts} />
      {kind === 'other' && !text && (
        <Empty title="This content cannot be shown as a message">
          {type
            ? 'The content is not an interpersonal message.'
            : 'The content is encrypted or malformed.'}{' '}
          Its structure is shown on the Raw data tab.
        </Empty>
      )}
      {kind === 'other' && text && (
        <pre class="message-text">
          <Text lines>{text}</Text>
        </pre>
      )}
      {reading.parts?.map((part) => (
        <Part key={part.path} part={part} source={source} />
      ))}
      {fields && (
        <details open={kind === 'notification'}>
          <summary class="dim">All fields</summary>
          <pre class="card">
            <Text lines>{withAddresses(fields)}</Text>
          </pre>
        </details>
      )}
    </div>
  );
}
