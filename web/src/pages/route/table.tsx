// SPDX-License-Identifier: Apache-2.0
// All address spaces of this MTA's connectors.
import { useMemo } from 'preact/hooks';
import { nameOf } from '../../format';
import { live } from '../../live';
import { useApi } from '../../resource';
import { param } from '../../router';
import { Empty, Grid, Loaded, sortRows, type Column } from '../../ui';
import { ConnectorState } from '../connectors/columns';
import { Space, spacesHref } from './answer';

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

export function RoutingTable() {
  const objects = useApi(
    'GET /v1/objects',
    { query: { class: 'connector' } },
    { on: [live.revision.value] },
  );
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
    <Empty title="No routes yet" action={<a href="/connectors">Connectors</a>}>
      The address spaces of a connector say which mail it takes.
    </Empty>
  );
  return (
    <>
      <div class="row">
        <h2>Routing table</h2>
        <span class="dim">
          The most specific space wins, then a connector that works, then the lowest cost.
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
            href={(row) => spacesHref(row.connector)}
            empty={empty}
          />
        )}
      </Loaded>
    </>
  );
}
