// SPDX-License-Identifier: Apache-2.0
// The routing table: the address spaces of all connectors, and the AFTN routes.
import { useMemo } from 'preact/hooks';
import { nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { param } from '../../router.ts';
import {
  Empty,
  Grid,
  Loaded,
  Section,
  sortRows,
  State,
  Text,
  Time,
  type Column,
} from '../../ui/index.ts';
import { ConnectorState } from '../connectors/columns.tsx';
import { routeHref, Space } from './answer.tsx';

interface Row {
  connector: Api.Dn;
  space: string;
  cost: number;
}

function LiveState({ dn }: { dn: Api.Dn }) {
  const connector = live.connectorsByDn.value[dn];
  return connector ? (
    <ConnectorState connector={connector} />
  ) : (
    <span class="dim">on another server</span>
  );
}

const COLUMNS: Column<Row>[] = [
  { title: 'Address space', width: 200, grow: 2, sort: 'space', cell: (row) => <Space {...row} /> },
  { title: 'Cost', width: 70, numeric: true, sort: 'cost', cell: (row) => row.cost },
  { title: 'Connector', sort: 'connector', cell: (row) => nameOf(row.connector) },
  { title: 'State', cell: (row) => <LiveState dn={row.connector} /> },
];

export function rowsOf([connector, object]: [Api.Dn, Record<string, unknown>]): Row[] {
  const spaces = [object['address-spaces'] ?? []].flat() as (
    string | { space: string; cost?: number }
  )[];
  return spaces.map((space) => ({
    connector,
    cost: 1,
    ...(typeof space === 'string' ? { space } : space),
  }));
}

function InUse({ route: { main, 'in-use': used, 'worked-ms': worked } }: { route: Api.AftnRoute }) {
  if (!used) return <State tone="bad">none (mail is queued)</State>;
  const mainTone = worked ? 'ok' : 'idle';
  return (
    <State tone={used === main ? mainTone : 'warn'}>
      <Text>{nameOf(used)}</Text>
    </State>
  );
}

function AftnRoutes({ routes }: { routes: Api.AftnRoute[] }) {
  return (
    <Section title="AFTN routes">
      <table class="route-candidates" aria-label="AFTN routes">
        <thead>
          <tr>
            <th>AFTN prefix</th>
            <th>Main</th>
            <th>Alternate</th>
            <th>In use</th>
            <th>Last success</th>
          </tr>
        </thead>
        <tbody>
          {routes.map((r) => (
            <tr key={r.letters}>
              <td>
                <Space connector={r.main} space={r.letters} routed-by={r.edition ?? r.main} />
              </td>
              <td>
                <Text>{nameOf(r.main)}</Text>
              </td>
              <td>
                <Text>{r.alternates.map((dn) => nameOf(dn)).join(', ')}</Text>
              </td>
              <td>
                <InUse route={r} />
              </td>
              <td>
                {r['worked-ms'] ? <Time ms={r['worked-ms']} /> : r['in-use'] && 'not tried yet'}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Section>
  );
}

export function RoutingTable() {
  const objects = useApi(
    'GET /v1/objects',
    { query: { class: 'connector' } },
    { on: [live.revision.value] },
  );
  const hasLetters = Object.values(objects.data?.objects ?? {}).some(
    (o) => 'aftn-routes' in o || 'aftn-centre' in o,
  );
  const letters =
    useApi('GET /v1/aftn/tables', hasLetters ? { query: { at: param('at') } } : null, {
      every: 5000,
      on: [live.revision.value],
    }).data?.routes ?? [];
  const sort = param('sort') || 'space';
  const rows = useMemo(
    () =>
      sortRows(Object.entries(objects.data?.objects ?? {}).flatMap(rowsOf), sort, {
        space: (row) => row.space,
        cost: (row) => row.cost,
        connector: (row) => row.connector,
      }),
    [objects.data, sort],
  );
  const empty = (
    <Empty
      title={hasLetters ? 'No address spaces' : 'No routes yet'}
      action={<a href="/connectors">Connectors</a>}
    >
      A connector’s address spaces determine which mail is routed to it.
    </Empty>
  );
  return (
    <>
      {letters.length > 0 && <AftnRoutes routes={letters} />}
      <div class="row">
        <h2>Routing table</h2>
        <span class="dim">
          Routes are chosen by the most specific address space, then connector availability, then
          lowest cost.
        </span>
      </div>
      <Loaded resource={objects}>
        {() => (
          <Grid
            main
            label="Routing table"
            columns={COLUMNS}
            rows={rows}
            id={(row) => `${row.connector} ${row.space} ${row.cost}`}
            href={routeHref}
            empty={empty}
          />
        )}
      </Loaded>
    </>
  );
}
