// SPDX-License-Identifier: Apache-2.0
// /queue/ID: one item of the queue.
import { shortAddress } from '../../address.ts';
import { count, withQuery } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { param, setParams, withParams } from '../../router.ts';
import { Button, Empty, Loaded, PageHead, Section, Tabs } from '../../ui/index.ts';
import { queueChanges } from '../queue/jobs.tsx';
import { OrderButtons } from '../queue/orders.tsx';
import { useSubject } from '../track/subject.ts';
import { TimeLine } from '../track/timeline.tsx';
import { EnvelopeFacts, hasContent, Trace } from './envelope.tsx';
import './message.css';
import { Label, Signature } from './label.tsx';
import { Octets, syntaxOf } from './octets.tsx';
import { Download, Reading, useReading } from './reading.tsx';
import { Recipients } from './recipients.tsx';
import { Summary } from './summary.tsx';

interface Shown {
  item: Api.QueueEntry;
}

function History({ item: { 'mts-id': id } }: Shown) {
  return id ? (
    <Section title="Delivery history">
      <TimeLine mtsId={id} follow />
    </Section>
  ) : null;
}

function Overview({ item }: Shown) {
  const others = (item.recipients?.length ?? 1) - 1;
  const subject = useSubject(item['mts-id']);
  return (
    <>
      <Summary item={item} />
      <EnvelopeFacts
        envelope={item}
        subject={subject}
        to={
          item.to[0] && shortAddress(item.to[0]) + (others > 0 ? ` and ${count(others)} more` : '')
        }
      />
      <History item={item} />
    </>
  );
}

function Content({ item }: Shown) {
  const source = `/v1/queue/${item.id}/content`;
  const reading = useReading(hasContent(item) ? source : null);
  if (!hasContent(item))
    return <Empty title="No content">The envelope is shown on the Raw data tab.</Empty>;
  return (
    <Loaded resource={reading}>
      {(data) => (
        <>
          <Reading
            reading={data}
            source={source}
            originator={item.originator}
            type={item['content-type-text']}
          />
          <div class="row">
            <Download source={source} name={`${item.id}-content.ber`} label="Download content" />
            <Download
              source={`/v1/queue/${item.id}/eml`}
              name={`${item.id}.eml`}
              label="Save as EML"
            />
          </div>
        </>
      )}
    </Loaded>
  );
}

function ItemOctets({ item }: Shown) {
  const part = param('of') === 'envelope' || !hasContent(item) ? 'envelope' : 'content';
  const source = `/v1/queue/${item.id}/${part}`;
  return (
    <>
      <div class="row">
        <Button
          aria-pressed={part === 'content'}
          disabled={!hasContent(item) && 'This item has no content'}
          onClick={() => setParams({ of: null })}
        >
          Content
        </Button>
        <Button aria-pressed={part === 'envelope'} onClick={() => setParams({ of: 'envelope' })}>
          Envelope
        </Button>
        <div class="actions">
          <Download source={source} name={`${item.id}-${part}.ber`} label={`Download ${part}`} />
        </div>
      </div>
      <Octets key={source} source={source} syntax={part === 'envelope' ? 'apdu' : syntaxOf(item)} />
    </>
  );
}

const TABS = [
  { id: '', label: 'Summary', View: Overview },
  { id: 'recipients', label: 'Recipients', View: Recipients },
  { id: 'trace', label: 'Trace', View: ({ item }: Shown) => <Trace envelope={item} /> },
  { id: 'content', label: 'Content', View: Content },
  { id: 'octets', label: 'Raw data', View: ItemOctets },
] as const;

function titleOf({ kind = 'message', priority = 'normal' }: Api.Envelope = {}): string {
  const words =
    kind === 'quarantine'
      ? 'quarantined message'
      : priority === 'normal'
        ? kind
        : `${priority} ${kind}`;
  return words.charAt(0).toUpperCase() + words.slice(1);
}

export function Message({ id }: { id: Api.Id }) {
  const resource = useApi(
    'GET /v1/queue/{id}',
    { path: { id } },
    { every: 3000, on: [queueChanges.value] },
  );
  const item = resource.data;
  const gone = resource.error?.status === 404;
  const tab = TABS.find((one) => one.id === param('tab')) ?? TABS[0];
  const tabs = TABS.map((one) => ({
    ...one,
    href: withParams({ tab: one.id, of: null }),
    count: one.id === 'recipients' ? (item?.recipients ?? item?.results)?.length : undefined,
  }));
  const list = withQuery('/queue', { q: param('q'), state: param('state'), sort: param('sort') });
  return (
    <>
      <PageHead title={titleOf(item)} up={{ href: list, label: 'Queues' }}>
        {item && !gone && (
          <OrderButtons target={{ ids: [id] }} count={1} held={item.state === 'held'} />
        )}
      </PageHead>
      {gone ? (
        <>
          <Empty
            title="The message is no longer in this queue"
            action={!item && <a href="/track">Track a message</a>}
          >
            The message was sent, rerouted, bounced or deleted.
          </Empty>
          {item && <History item={item} />}
        </>
      ) : (
        <Loaded resource={resource}>
          {(data) => (
            <>
              <Label of={data} />
              <Signature of={data} />
              <Tabs label="Message" tabs={tabs} current={tab.id} />
              <tab.View item={data} />
            </>
          )}
        </Loaded>
      )}
    </>
  );
}
