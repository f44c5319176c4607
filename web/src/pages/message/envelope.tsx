// SPDX-License-Identifier: Apache-2.0
// What an envelope or a report says, for items of the queue and entries of mailboxes alike.
import { shortAddress } from '../../address.ts';
import { nameOf, size, withQuery } from '../../format.ts';
import {
  Copy,
  Empty,
  Facts,
  Grid,
  Notice,
  Section,
  Text,
  Time,
  type Column,
} from '../../ui/index.ts';

export const hasContent = (envelope: Api.Envelope): boolean =>
  envelope.kind !== 'probe' && Boolean(envelope['content-length']);

export const trackLink = (id: string) => (
  <a href={withQuery('/track', { id })}>
    <Text>{id}</Text>
  </a>
);

export function EnvelopeFacts(props: { envelope: Api.Envelope; to?: string; subject?: string }) {
  const { envelope, to } = props;
  const {
    'mts-id': id,
    'subject-mts-id': subject,
    'deferred-until-ms': deferred,
    source,
  } = envelope;
  const content = [size(envelope['content-length'] ?? 0), envelope['content-type']];
  const facts = {
    Subject: props.subject,
    From: shortAddress(envelope.originator),
    To: shortAddress(to || envelope.destination),
    ...listFacts(envelope),
    'MTS identifier': id && (
      <>
        {trackLink(id)} <Copy text={id} />
      </>
    ),
    'Report on': subject && trackLink(subject),
    Arrived: (
      <>
        <Time ms={envelope['arrival-ms']} age />{' '}
        {source && (
          <>
            via <Text>{nameOf(source)}</Text>
          </>
        )}
      </>
    ),
    'Deferred until': deferred && <Time ms={deferred} age />,
    Priority: envelope.priority,
    Content: content.filter(Boolean).join(', '),
    'Content identifier': envelope['content-identifier'],
    'Information types': envelope['encoded-information-types']?.join(', '),
    'Converted to': envelope.converted,
    Extensions: envelope.extensions?.join(', '),
  };
  return <Facts facts={facts} />;
}

export const listFacts = (envelope: Api.Envelope) => ({
  'Via list': envelope['expansion-history']?.map((list) => shortAddress(list.address)).join(' → '),
  'To the owner of': shortAddress(envelope['reporting-list']),
});

export const whyNotDelivered = (result: Api.ReportResult): string => result.cause?.text ?? '';

/** The envelope has the same reason for a forwarding recipient and for a mail rule. */
const reasonOf = ({ reason }: Api.Redirection) =>
  reason === 'deputy' ? 'forwarding or mail rule' : reason;

export function Redirections({ steps = [] }: { steps?: Api.Redirection[] }) {
  return steps.map((step, at) => (
    <div key={at}>
      Redirected from <Text>{shortAddress(step.intended)}</Text> ({reasonOf(step)}) at{' '}
      <Time ms={step['time-ms']} />
    </div>
  ));
}

export function Results({ results = [] }: { results?: readonly Api.ReportResult[] }) {
  return results.map((result, i) => (
    <Notice key={i} tone={result.delivered ? 'ok' : 'bad'}>
      <strong>{result.delivered ? 'Delivered' : 'Not delivered'}</strong> to{' '}
      <Text>{shortAddress(result.address)}</Text>
      {result.intended && (
        <>
          {' '}
          instead of <Text>{shortAddress(result.intended)}</Text>
        </>
      )}
      {result['delivery-ms'] && (
        <>
          {' '}
          at <Time ms={result['delivery-ms']} />
        </>
      )}
      {!result.delivered && (
        <div>
          {whyNotDelivered(result)}{' '}
          <small>
            reason {result.reason}, diagnostic {result.diagnostic ?? 'none'}
          </small>
        </div>
      )}
      <Redirections steps={result.redirections} />
      <div class="dim">
        <Text>{result.supplementary}</Text>
      </div>
    </Notice>
  ));
}

function place(where: Api.TraceDomain | string): string {
  if (typeof where === 'string') return where;
  return `C=${where.country}; A=${where.admd}${where.prmd ? `; P=${where.prmd}` : ''}`;
}

function Action({ step }: { step: Api.TraceElement }) {
  return (
    <>
      {step.action}
      {step.attempted && (
        <>
          {' '}
          after trying <Text>{place(step.attempted)}</Text>
        </>
      )}
      {step.redirected && ', redirected'}
      {step['dl-operation'] && ', list expanded'}
      {step['deferred-ms'] && (
        <>
          , deferred until <Time ms={step['deferred-ms']} />
        </>
      )}
    </>
  );
}

const STEP_COLUMNS: Column<Api.TraceElement>[] = [
  { title: 'Arrived', width: 150, cell: (step) => <Time ms={step['arrival-ms']} /> },
  {
    title: 'Location',
    cell: (step) => [step['mta-name'], place(step.domain)].filter(Boolean).join(' in '),
  },
  { title: 'Action', cell: (step) => <Action step={step} /> },
];

function Steps({ title, steps }: { title: string; steps?: Api.TraceElement[] }) {
  if (!steps?.length) return null;
  return (
    <Section title={title}>
      <Grid
        label={title}
        columns={STEP_COLUMNS}
        rows={steps}
        id={(step) => String(steps.indexOf(step))}
      />
    </Section>
  );
}

export function Trace({ envelope }: { envelope: Api.Envelope }) {
  if (!envelope.trace?.length) return <Empty title="No readable trace information" />;
  return (
    <>
      <Steps title="Domain trace" steps={envelope.trace} />
      <Steps title="MTA trace" steps={envelope['internal-trace']} />
    </>
  );
}
