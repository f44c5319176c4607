// SPDX-License-Identifier: Apache-2.0
// /mailboxes/NAME/ENTRY: a delivered message or report. Whoever looks at it here is seldom its
// recipient, so looking changes nothing: a mark could send a receipt in the recipient's name.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { withQuery } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { navigate, param, withParams } from '../../router.ts';
import { Button, Facts, Loaded, Tabs, Time } from '../../ui/index.ts';
import { Resend } from '../archive/resend.tsx';
import {
  EnvelopeFacts,
  listFacts,
  Redirections,
  hasContent,
  Results,
  Trace,
  trackLink,
} from '../message/envelope.tsx';
import '../message/message.css';
import { Label, Signature } from '../message/label.tsx';
import { Octets, syntaxOf } from '../message/octets.tsx';
import { Download, Reading, useReading } from '../message/reading.tsx';
import { mailboxChanges, writeForward, writeReply } from './draft.ts';
import { CHANGE, ChangeEntries } from './entry-actions.tsx';
import { mailboxHref } from './names.ts';
import { Receipt } from './receipt.tsx';

interface Place {
  /** As in the URL. */
  name: string;
  dn: Api.Dn;
  id: Api.Id;
}

const contentOf = ({ dn, id }: Place) => `/v1/mailboxes${dn}/${id}/content`;

function Actions(
  props: Place & { entry: Api.Entry; reading?: Api.DecodedMessage; reload: () => void },
) {
  const { name, dn, id, entry, reading } = props;
  const list = withQuery(mailboxHref(name), { q: param('q'), sort: param('sort') });
  const leave = () => navigate(list, { replace: true });
  const mark = entry.read ? 'unread' : 'read';
  const [isDeleting, setDeleting] = useState(false);
  async function toggleMark() {
    await call(`POST /v1/mailboxes{dn}/{id}/${mark}`, { path: { dn, id } });
    mailboxChanges.value++;
    props.reload();
  }
  const to = entry['this-recipient'] ? [entry['this-recipient'].address] : [];
  const received = {
    id,
    'time-ms': entry['delivered-ms'],
    direction: 'received' as const,
    originator: entry.originator,
    to,
    recipients: 1,
  };
  const why = 'Available only for interpersonal messages';
  const reply = (label: string, toAll: boolean) => (
    <Button
      need="operate"
      disabled={(reading?.kind !== 'message' || !!reading.edi) && why}
      onClick={() => reading && writeReply(name, entry, reading, toAll)}
    >
      {label}
    </Button>
  );
  return (
    <div class="row">
      <a class="button quiet" href={list}>
        ‹ Entries
      </a>
      <div class="actions">
        {entry.kind === 'message' && (
          <>
            {reply('Reply', false)}
            {(reading?.to?.length ?? 0) + (reading?.cc?.length ?? 0) > 1 &&
              reply('Reply to all', true)}
            <Button
              need="operate"
              disabled={(!reading?.parts || !!reading.edi) && why}
              onClick={() => writeForward(name, { mailbox: dn, id }, entry, reading?.subject)}
            >
              Forward
            </Button>
          </>
        )}
        {hasContent(entry) && (
          <Download source={contentOf(props)} name={`${id}-content.ber`} label="Export" />
        )}
        <Download source={`/v1/mailboxes${dn}/${id}/eml`} name={`${id}.eml`} label="Save as EML" />
        {entry.kind === 'message' && <Resend dn={dn} row={received} />}
        <Button need={CHANGE} onClick={toggleMark}>
          Mark {mark}
        </Button>
        <Button need={CHANGE} onClick={() => setDeleting(true)}>
          Delete…
        </Button>
        {isDeleting && (
          <ChangeEntries
            action="delete"
            rows={{ data: [{ ...entry, subject: reading?.subject, mailbox: dn }], loading: false }}
            onClose={() => setDeleting(false)}
            onDone={leave}
          />
        )}
      </div>
    </div>
  );
}

function Opened(props: Place & { entry: Api.Entry; reload: () => void }) {
  const { dn, id, entry } = props;
  const source = contentOf(props);
  const reading = useReading(hasContent(entry) ? source : null);
  const reportOn = entry['subject-mts-id'];
  const tabs = [
    { id: '', label: reportOn ? 'Report' : 'Message' },
    { id: 'envelope', label: 'Envelope' },
    ...(hasContent(entry) ? [{ id: 'octets', label: 'Raw data' }] : []),
  ].map((one) => ({ ...one, href: withParams({ tab: one.id }) }));
  const tab = tabs.find((one) => one.id === param('tab'))?.id ?? '';
  const delivered = entry['delivered-ms'];
  return (
    <>
      <Actions {...props} reading={reading.data} />
      {entry.receipt && <Receipt dn={dn} id={id} receipt={entry.receipt} onChange={props.reload} />}
      <Label of={entry} />
      <Signature of={entry} />
      <Tabs label="Entry" tabs={tabs} current={tab} />
      <Redirections steps={entry['this-recipient']?.redirections} />
      {!tab && reportOn && (
        <>
          <Results results={entry.results} />
          <Facts
            facts={{
              'Report on': trackLink(reportOn),
              ...listFacts(entry),
              Arrived: <Time ms={delivered} age />,
            }}
          />
          {hasContent(entry) && <h2>Returned message</h2>}
        </>
      )}
      {!tab && (
        <Loaded resource={reading}>
          {(data) => (
            <Reading
              reading={data}
              source={source}
              via={reportOn ? undefined : listFacts(entry)['Via list']}
              originator={entry.originator}
              converted={entry.converted}
              type={entry['content-type-text']}
              delivered={reportOn ? undefined : delivered}
            />
          )}
        </Loaded>
      )}
      {tab === 'envelope' && (
        <>
          <EnvelopeFacts envelope={entry} to={entry['this-recipient']?.address} />
          <Trace envelope={entry} />
        </>
      )}
      {tab === 'octets' && <Octets source={source} syntax={syntaxOf(entry)} />}
    </>
  );
}

export function Entry(place: Place) {
  const entry = useApi('GET /v1/mailboxes{dn}/{id}', { path: { dn: place.dn, id: place.id } });
  return (
    <Loaded resource={entry}>
      {(data) => <Opened {...place} entry={data} reload={entry.reload} />}
    </Loaded>
  );
}
