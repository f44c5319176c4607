// SPDX-License-Identifier: Apache-2.0
// Objects as a table, of which further pages are loaded as it is scrolled.
import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { shortAddress } from '../../address.ts';
import { call, type Answer } from '../../api.ts';
import { plural, type Query } from '../../format.ts';
import { live } from '../../live.ts';
import { useLoad } from '../../resource.ts';
import { Grid, Loaded, type Column } from '../../ui/index.ts';
import { objectHref } from './names.ts';

const PAGE = 500;
const COLUMNS: Column<Api.DirectoryNode>[] = [
  { title: 'Name', cell: (row) => row.name, width: 110, grow: 1 },
  { title: 'Class', cell: (row) => row.class ?? 'container', width: 104 },
  {
    title: 'Display name',
    cell: (row) => row['display-name'],
    width: 130,
    grow: 1,
    optional: true,
  },
  {
    title: 'Address or DN',
    cell: (row) => shortAddress(row.address) || row.dn,
    width: 260,
    grow: 4,
  },
];

/** A column that is the same in every row only takes room from the addresses. */
const telling = (rows: Api.DirectoryNode[]) =>
  COLUMNS.filter(({ cell }) => rows.length === 1 || new Set(rows.map(cell)).size > 1);

export function ObjectTable({ query, empty }: { query: Query; empty: ComponentChildren }) {
  const question = JSON.stringify(query);
  const [asked, setAsked] = useState({ question, rows: PAGE });
  const rows = asked.question === question ? asked.rows : PAGE;
  const state = `${live.revision.value} ${question}`;
  const kept = useRef<Answer<'GET /v1/directory'> & { state: string }>(undefined);
  async function load(signal: AbortSignal) {
    let list = kept.current?.state === state ? kept.current : undefined;
    while (!list || (list.next && list.items.length < rows)) {
      const page: Answer<'GET /v1/directory'> = await call('GET /v1/directory', {
        query: { ...query, limit: PAGE, cursor: list?.next },
        signal,
      });
      list = { ...page, state, items: [...(list?.items ?? []), ...page.items] };
    }
    return (kept.current = list);
  }
  const resource = useLoad(question, load, { on: [state, rows] });
  return (
    <Loaded resource={resource}>
      {({ items, total, next }) =>
        total ? (
          <>
            <Grid
              main
              label="Objects"
              columns={telling(items)}
              rows={items}
              total={total}
              id={(row) => row.dn}
              href={(row) => objectHref(row.dn)}
              onMore={next ? () => setAsked({ question, rows: items.length + PAGE }) : undefined}
            />
            <small role="status">{plural(total, 'object')}</small>
          </>
        ) : (
          empty
        )
      }
    </Loaded>
  );
}
