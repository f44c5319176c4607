// SPDX-License-Identifier: Apache-2.0
// /archive/NUMBER: one archived message or report. Reading it changes nothing.
import { shortAddress } from '../../address.ts';
import { count, nameOf, withQuery } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { param, withParams } from '../../router.ts';
import { Facts, Loaded, PageHead, Tabs, Text, Time } from '../../ui/index.ts';
import {
  EnvelopeFacts,
  hasContent,
  listFacts,
  Results,
  Trace,
  trackLink,
} from '../message/envelope.tsx';
import '../message/message.css';
import { Label, Signature } from '../message/label.tsx';
import { Octets } from '../message/octets.tsx';
import { Download, Reading, useReading } from '../message/reading.tsx';
import { Resend } from './resend.tsx';

function firstRecipient({ recipients: [first, ...others] = [] }: Api.Envelope): string {
  return shortAddress(first?.address) + (others.length ? ` and ${count(others.length)} more` : '');
}

function Opened({ id, envelope }: Api.ArchivedEnvelope) {
  const whole = `/v1/archive/${id}`;
  const source = `${whole}/content`;
  const reading = useReading(hasContent(envelope) ? source : null);
  const reportOn = envelope['subject-mts-id'];
  const tabs = [
    { id: '', label: reportOn ? 'Report' : 'Message' },
    { id: 'envelope', label: 'Envelope' },
    { id: 'octets', label: 'Raw data' },
  ].map((one) => ({ ...one, href: withParams({ tab: one.id }) }));
  const tab = tabs.find((one) => one.id === param('tab'))?.id ?? '';
  return (
    <>
      <Label of={envelope} />
      <Signature of={envelope} />
      <Tabs label="Entry" tabs={tabs} current={tab} />
      {!tab && reportOn && (
        <>
          <Results results={envelope.results} />
          <Facts facts={{ 'Report on': trackLink(reportOn), ...listFacts(envelope) }} />
          {hasContent(envelope) && <h2>Returned message</h2>}
        </>
      )}
      {!tab && (
        <Loaded resource={reading}>
          {(data) => (
            <Reading
              reading={data}
              source={source}
              originator={envelope.originator}
              converted={envelope.converted}
              type={envelope['content-type-text']}
            />
          )}
        </Loaded>
      )}
      {tab === 'envelope' && (
        <>
          <EnvelopeFacts envelope={envelope} to={firstRecipient(envelope)} />
          <Trace envelope={envelope} />
        </>
      )}
      {tab === 'octets' && <Octets source={whole} syntax="apdu" />}
    </>
  );
}

function Whose({ entry }: { entry: Api.ArchivedEnvelope }) {
  const { direction, mailbox, user } = entry;
  return (
    <>
      {direction === 'sent' ? 'sent by' : 'delivered to'}{' '}
      <Text>{nameOf(mailbox ?? user ?? '')}</Text> at <Time ms={entry['time-ms']} />
    </>
  );
}

function resendable({ direction = 'received', envelope, ...entry }: Api.ArchivedEnvelope) {
  // The envelope does not say which of its recipients a received entry belongs to.
  const to = direction === 'sent' ? (envelope.recipients ?? []).map(({ address }) => address) : [];
  return { ...entry, direction, originator: envelope.originator, to, recipients: to.length };
}

export function ArchivedMessage({ id }: { id: Api.Id }) {
  const entry = useApi('GET /v1/archive/{id}/envelope', { path: { id } });
  const up = { href: withQuery('/archive', { q: param('q') }), label: 'Archive' };
  return (
    <>
      <PageHead title="Entry" up={up} note={entry.data && <Whose entry={entry.data} />}>
        {entry.data && <Download source={`/v1/archive/${id}`} name={`${id}.ber`} label="Export" />}
        {entry.data && (
          <Download source={`/v1/archive/${id}/eml`} name={`${id}.eml`} label="Save as EML" />
        )}
        {entry.data?.envelope.kind === 'message' && <Resend row={resendable(entry.data)} />}
      </PageHead>
      <Loaded resource={entry}>{(data) => <Opened {...data} />}</Loaded>
    </>
  );
}
