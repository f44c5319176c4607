// SPDX-License-Identifier: Apache-2.0
// The recipients of a queued item, each with its way.
import { shortAddress } from '../../address.ts';
import { nameOf, withQuery } from '../../format.ts';
import { connectorHref } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { Empty, Grid, State, Text, type Column } from '../../ui/index.ts';
import { Results } from './envelope.tsx';

export const REPORT_REQUESTS: Record<Api.ReportRequest, string> = {
  delivery: 'always',
  'non-delivery': 'if not delivered',
  none: 'never',
};

export const connectorLink = (dn: Api.Dn) => (
  <a href={connectorHref(dn)}>
    <Text>{nameOf(dn)}</Text>
  </a>
);

/** Other recipients may be in another item, or have their copy already. */
function RouteNow({ address }: { address: string }) {
  const route = useApi('GET /v1/route', { query: { address } }).data;
  if (!route) return null;
  const way = route.chosen
    ? `${route.mailbox ? 'mailbox ' : route.list ? 'list ' : ''}${nameOf(route.chosen)}`
    : 'no route';
  return (
    <>
      <a href={withQuery('/route', { to: address })}>
        <Text>{way}</Text>
      </a>{' '}
      <small>based on address</small>
    </>
  );
}

export function Recipients({ item }: { item: Api.QueueEntry }) {
  if (item.results) return <Results results={item.results} />;
  function way({ malformed, responsible, address }: Api.EnvelopeRecipient) {
    if (malformed) return <State tone="bad">malformed {malformed}</State>;
    if (!responsible) return <span class="dim">handled by another MTA</span>;
    const isInThisCopy = item.to.includes(address) && item.connector.startsWith('/');
    return isInThisCopy ? connectorLink(item.connector) : <RouteNow address={address} />;
  }
  const columns: Column<Api.EnvelopeRecipient>[] = [
    { title: 'No.', width: 52, numeric: true, cell: (row) => row.number },
    { title: 'Address', grow: 2, cell: (row) => shortAddress(row.address) },
    { title: 'Route', width: 190, cell: way },
    { title: 'Report', width: 125, cell: (row) => REPORT_REQUESTS[row.report] },
  ];
  return (
    <Grid
      label="Recipients"
      columns={columns}
      rows={item.recipients ?? []}
      id={(row) => `${row.number} ${row.address}`}
      empty={<Empty title="No readable recipients" />}
    />
  );
}
