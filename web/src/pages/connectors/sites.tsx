// SPDX-License-Identifier: Apache-2.0
// The tab Connected Sites: what routes here. x400d is asked for the route of one address of each
// site and address space, so that the rules of routing are not repeated here.
import { useState } from 'preact/hooks';
import { asApiError, call } from '../../api.ts';
import { count, nameOf, withQuery } from '../../format.ts';
import { live } from '../../live.ts';
import { useLoad } from '../../resource.ts';
import { Button, Empty, Loaded, Notice, State, Text } from '../../ui/index.ts';
import type { ExtraTab } from '../directory/form.tsx';
import { sameDn } from '../directory/names.ts';
import { valueText, type Value } from '../directory/values.ts';
import { addressOf, partsOf, sampleOf } from '../directory/widgets/address.ts';
import { spacesHref } from '../route/answer.tsx';
import { rowsOf } from '../route/table.tsx';
import { objectHref } from './links.ts';

/** Each destination costs a request. */
const PAGE = 50;

interface Destination {
  space: string;
  site?: Api.Dn;
  /** Of a space of this connector. */
  ownCost?: number;
}

interface Row extends Destination {
  answer?: Api.RouteAnswer;
  here?: Api.RouteCandidate;
}

/** Its own spaces, then the sites and the spaces of others in the same countries. */
async function destinationsOf(dn: Api.Dn, signal: AbortSignal): Promise<Destination[]> {
  const read = async (name: string) =>
    Object.entries((await call('GET /v1/objects', { query: { class: name }, signal })).objects);
  const [connectors, sites] = await Promise.all([read('connector'), read('site')]);
  const spaces = connectors.flatMap(rowsOf);
  const own = spaces
    .filter((row) => sameDn(row.connector, dn))
    .map(({ space, cost }) => ({ space, ownCost: cost }));
  const domains = sites
    .filter(([, { gdi }]) => gdi)
    .map(([site, { gdi }]) => ({ site, space: valueText(gdi as Value) }));
  const country = ({ space }: Destination) =>
    /^[a-z]{2}$/i.exec(partsOf(space)?.C ?? '')?.[0].toUpperCase();
  const countries = new Set(own.map(country));
  const near = (other: Destination) =>
    countries.has(undefined) || !country(other) || countries.has(country(other));
  const found = new Map<string, Destination>();
  for (const each of [...own, ...domains, ...spaces].filter(near)) {
    const key = (addressOf(partsOf(each.space) ?? {}) || each.space).toUpperCase();
    found.set(key, { ...each, ...found.get(key) });
  }
  return [...found.values()];
}

/** undefined: no valid address can be made up for this space. */
async function routeOf(space: string, signal: AbortSignal) {
  const address = sampleOf(space);
  if (!address) return;
  return call('GET /v1/route', { query: { address }, signal }).catch((error) => {
    if (asApiError(error).status !== 400) throw error;
    return undefined;
  });
}

async function survey(dn: Api.Dn, most: number, signal: AbortSignal) {
  const all = await destinationsOf(dn, signal);
  const rows: Row[] = [];
  for (const destination of all.slice(0, most)) {
    const answer = await routeOf(destination.space, signal);
    const here = answer?.candidates.find((c) => c.matched && sameDn(c.connector, dn));
    if (here || destination.ownCost) rows.push({ ...destination, answer, here });
  }
  return { rows, left: all.length - most };
}

const Named = ({ dn }: { dn: Api.Dn }) => (
  <a href={objectHref(dn)}>
    <Text>{nameOf(dn)}</Text>
  </a>
);

function Way({ answer, here }: Row) {
  if (!answer) return <a href="/route">Look up an address</a>;
  const { chosen, candidates } = answer;
  if (!chosen) return <State tone="bad">no route</State>;
  if (chosen !== here?.connector)
    return (
      <>
        <State tone="idle">
          <Named dn={chosen} />
        </State>
        {here?.['passed-over'] && (
          <div class="dim">
            This connector is skipped: <Text>{here['passed-over']}</Text>
          </div>
        )}
      </>
    );
  const other = candidates.find((c) => c.backup);
  return (
    <>
      <State tone="ok">this connector</State>
      <div class="dim">
        {other ? (
          <>
            Alternative route: <Named dn={other.connector} />
          </>
        ) : (
          'No alternative route'
        )}
      </div>
    </>
  );
}

function Table({ rows }: { rows: Row[] }) {
  return (
    <table aria-label="Routes through this connector">
      <thead>
        <tr>
          <th>Destination</th>
          <th>Site</th>
          <th class="numeric">Cost</th>
          <th>Routed to</th>
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={row.space}>
            <td>
              <a href={withQuery('/route', { to: row.answer?.address })} title="Explain this route">
                <Text>{row.space || 'all addresses'}</Text>
              </a>
            </td>
            <td>{row.site ? <Named dn={row.site} /> : '–'}</td>
            <td class="numeric">{row.ownCost ?? row.here?.cost}</td>
            <td>
              <Way {...row} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function ConnectedSites({ dn }: { dn: Api.Dn }) {
  const [most, setMost] = useState(PAGE);
  const runs = live.connectors.value.some((c) => sameDn(c.connector, dn));
  const resource = useLoad(runs ? dn : null, (signal) => survey(dn, most, signal), {
    every: 30_000,
    on: [live.revision.value, most],
  });
  if (!runs) return <Notice tone="off">This connector does not run on this server.</Notice>;
  return (
    <Loaded resource={resource}>
      {({ rows, left }) =>
        rows.length ? (
          <>
            <p class="dim">
              The <a href={spacesHref(dn)}>address spaces</a> of this connector, with any sites and
              address spaces of other connectors that fall within them.
            </p>
            <Table rows={rows} />
            {left > 0 && (
              <div class="row">
                <Button onClick={() => setMost(most + PAGE)}>Check more</Button>
                <span class="dim">{count(left)} not examined yet</span>
              </div>
            )}
          </>
        ) : (
          <Empty
            title="No mail is routed to this connector"
            action={<a href={spacesHref(dn)}>Add an address space</a>}
          />
        )
      }
    </Loaded>
  );
}

export const connectedSitesTab = (dn: Api.Dn): ExtraTab => ({
  id: 'connected-sites',
  title: 'Connected Sites',
  content: <ConnectedSites dn={dn} />,
});
