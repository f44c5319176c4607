// SPDX-License-Identifier: Apache-2.0
// What event numbers mean, whether or not they have occurred.
import { useApi } from '../../resource.ts';
import { param } from '../../router.ts';
import { Empty, FilterBox, Grid, Loaded, PageHead, Section, type Column } from '../../ui/index.ts';
import { RecentEvents } from './recent.tsx';
import { Severity, WhatToDo } from './words.tsx';

const OWN_NUMBERS = 20000;

const pattern = ({ text }: Api.EventKind) =>
  text.split(/[{}]/).map((part, index) =>
    index % 2 ? (
      <var key={index} class="dim">
        {part}
      </var>
    ) : (
      part
    ),
  );

const COLUMNS: Column<Api.EventKind>[] = [
  { title: 'No.', width: 60, numeric: true, cell: (kind) => kind.number },
  { title: 'Severity', width: 90, cell: (kind) => <Severity of={kind} /> },
  { title: 'Category', width: 150, cell: (kind) => kind.category },
  { title: 'Text', cell: pattern },
];

export function Catalogue() {
  const words = param('q').toLowerCase().split(' ');
  const fits = (kind: Api.EventKind) =>
    words.every((word) => Object.values(kind).join(' ').toLowerCase().includes(word));
  return (
    <>
      <PageHead title="Catalogue" up={{ href: '/events', label: 'Events' }} />
      <FilterBox placeholder="Event number or keyword" />
      <Loaded resource={useApi('GET /v1/events/catalogue')}>
        {(kinds) => (
          <Grid
            main
            label="Catalogue"
            columns={COLUMNS}
            rows={kinds.filter(fits)}
            id={(kind) => kind.name}
            href={(kind) => `/events/number/${kind.number}`}
            empty={<Empty title="No matching events" />}
          />
        )}
      </Loaded>
    </>
  );
}

export function CatalogueEntry({ number }: { number: string }) {
  const kinds = useApi('GET /v1/events/catalogue');
  const kind = kinds.data?.find((other) => other.number === Number(number));
  return (
    <>
      <PageHead
        title={`Event ${number}`}
        up={{ href: '/events/number', label: 'Catalogue' }}
        note={kind && <Severity of={kind} />}
      />
      <Loaded resource={kinds}>
        {() =>
          kind ? (
            <>
              <p class="events-sentence">{pattern(kind)}</p>
              <p class="dim">
                {kind.category}
                {kind.number < OWN_NUMBERS && ' · same meaning as in the Exchange MTA'}
              </p>
              <WhatToDo of={kind} />
              <Section title="Recent occurrences">
                <RecentEvents filter={`number:${kind.number}`} limit={10} />
              </Section>
            </>
          ) : (
            <Empty
              title="Unknown event number"
              action={<a href="/events/number">Show the event catalogue</a>}
            />
          )
        }
      </Loaded>
    </>
  );
}
