// SPDX-License-Identifier: Apache-2.0
// Why an association was not opened: who said no, and what to check at both ends.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { useLoad } from '../../resource.ts';
import { session } from '../../session.ts';
import { Facts, quoteValue, Text, Time } from '../../ui/index.ts';
import { sentence } from '../events/words.tsx';
import './connectors.css';

const SIDES = {
  here: 'This MTA',
  there: 'The remote MTA',
  network: 'Neither side (no connection was established)',
};

/** What the peer has logged about the address and port of our test, if its Administrator is known. */
export function usePeerEvent(mtaName: string, ping?: Api.Ping): Api.Event | undefined {
  const peer = session.value?.peers.find((name) => name.toLowerCase() === mtaName.toLowerCase());
  const local = ping?.refused?.side === 'there' ? ping.local : '';
  const query = { filter: `since:-10m ${quoteValue(local)}`, limit: 1 };
  const [found, setFound] = useState('');
  // The peer stores its events a moment after it has refused.
  const { data, loading } = useLoad(
    peer && local ? local : null,
    async (signal) => {
      const [event] = (await call('GET /v1/events/search', { peer, query, signal })).items;
      if (event) setFound(local);
      return event;
    },
    { every: found === local ? 0 : 1000 },
  );
  return loading ? undefined : data;
}

interface RefusalProps {
  refusal: Api.OpenRefusal;
  href: (attribute: string) => string;
  onFollow?: () => void;
  peerEvent?: Api.Event;
}

export function RefusalFacts({ refusal, href, onFollow, peerEvent }: RefusalProps) {
  const links = refusal.fields.map((field) => (
    <a key={field} href={href(field)} onClick={onFollow}>
      {field}
    </a>
  ));
  const theirs = refusal['peer-fields'].map((field) => <span key={field}>{field}</span>);
  return (
    <Facts
      facts={{
        Fix: refusal.fix,
        'Rejected by': SIDES[refusal.side],
        Expected: refusal.expected,
        Received: refusal.got,
        'Check locally': links.length > 0 && <span class="refusal-fields">{links}</span>,
        'Check on remote MTA': theirs.length > 0 && <span class="refusal-fields">{theirs}</span>,
        Detail: refusal.text,
        'Remote log': peerEvent && (
          <>
            <Time ms={peerEvent['time-ms']} />{' '}
            <Text>{`event ${peerEvent.number}: ${sentence(peerEvent)}`}</Text>
          </>
        ),
      }}
    />
  );
}
