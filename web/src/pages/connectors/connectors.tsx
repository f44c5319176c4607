// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import { count } from '../../format.ts';
import { connectorHref, live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { navigate, param } from '../../router.ts';
import {
  Button,
  Empty,
  FilterBox,
  Grid,
  Menu,
  PageHead,
  SelectionBar,
  Skeleton,
  useSelection,
} from '../../ui/index.ts';
import { NewObject } from '../directory/new-object.tsx';
import { Jobs } from '../queue/jobs.tsx';
import { ConnectorActions } from './actions.tsx';
import { ALL_COLUMNS, COLUMNS_WITH_HOME, connectorCard, isWorking, sorted } from './columns.tsx';
import { Connector } from './connector.tsx';
import { FromSheet, OwnSheet } from './partner.tsx';
import { TestDialog } from './test.tsx';

function matches(connector: Api.Connector, filter: string): boolean {
  const text = [
    connector.name,
    connector['remote-mta-name'],
    connector.condition.word,
    connector.condition.in?.word,
    connector.condition.out?.word,
    connector.condition.untested ? 'never connected' : '',
    connector.failure?.summary,
  ]
    .join(' ')
    .toLowerCase();
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

function List() {
  const [filter, sort] = [param('q'), param('sort')];
  const all = live.connectors.value;
  const rows = sorted(
    all.filter((connector) => matches(connector, filter)),
    sort,
  );
  const selection = useSelection(filter);
  const selected = rows.filter((connector) => selection.has(connector.connector));
  const [sheet, setSheet] = useState<'own' | 'theirs'>();
  const [testing, setTesting] = useState<Api.Dn[]>();
  const empty = all.length ? (
    <Empty
      title={`No matching connectors (${count(all.length)} in total)`}
      action={<a href="/connectors">Clear the filter</a>}
    />
  ) : (
    <Empty title="No connectors yet">A connector exchanges mail with one other MTA.</Empty>
  );
  return (
    <>
      <PageHead
        title="Connectors"
        note={
          all.length > 0 && `${count(all.filter(isWorking).length)} of ${count(all.length)} working`
        }
      >
        <Menu
          label="Partner"
          items={[
            { label: 'Show our details', run: () => setSheet('own') },
            {
              label: 'Import a partner’s details…',
              need: 'configure',
              run: () => setSheet('theirs'),
            },
          ]}
        />
        <Button
          need="configure"
          kind={all.length ? undefined : 'primary'}
          onClick={() => navigate('/connectors/new')}
        >
          New connector
        </Button>
      </PageHead>
      <Jobs />
      {all.length > 0 && <FilterBox placeholder="Name, peer or state" />}
      <Grid
        main
        label="Connectors"
        columns={live.status.value?.nodes ? COLUMNS_WITH_HOME : ALL_COLUMNS}
        card={connectorCard}
        rows={rows}
        id={(c) => c.connector}
        href={(c) => connectorHref(c.connector)}
        selection={selection}
        view={`${sort} ${filter}`}
        empty={live.status.value ? empty : <Skeleton />}
      />
      {all.length > 0 && (
        <SelectionBar selection={selection} total={rows.length}>
          <ConnectorActions
            counted
            connectors={selected}
            onTest={() => setTesting(selected.map((c) => c.connector))}
          />
        </SelectionBar>
      )}
      {sheet === 'own' && <OwnSheet onClose={() => setSheet(undefined)} />}
      {sheet === 'theirs' && <FromSheet onClose={() => setSheet(undefined)} />}
      {testing && <TestDialog dns={testing} onClose={() => setTesting(undefined)} />}
    </>
  );
}

export default function Connectors({ path: [name, tab] }: PageProps) {
  if (name === 'new') return <NewObject className="connector" />;
  return name ? <Connector key={name} name={name} tab={tab} /> : <List />;
}
