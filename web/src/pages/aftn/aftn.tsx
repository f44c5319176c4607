// SPDX-License-Identifier: Apache-2.0
// The control position of the gateways to the AFTN. The path is gateway, tab, and case or entry.
import { useEffect } from 'preact/hooks';
import { withQuery } from '../../format.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import { navigate, param } from '../../router.ts';
import { Empty, Loaded, PageHead, Tabs } from '../../ui/index.ts';
import { AftnMap } from '../directory/aftn-map.tsx';
import { SoundButton } from '../now/sound.tsx';
import './aftn.css';
import { Cases } from './cases.tsx';
import { Channel, ChannelButtons, isHeard, isWell } from './channel.tsx';
import { aftnHref, Journal } from './journal.tsx';
import { ordersGiven } from './orders.tsx';

const REFRESH_MS = 1000;
const TABS = { cases: 'Cases', closed: 'Closed cases', journal: 'Journal', addresses: 'Addresses' };

const marksOf = ({ channel }: Api.Gateway) => ({
  count: channel?.cases,
  tone: channel?.alarms ? ('bad' as const) : undefined,
});

/** The tabs are always in view, unlike the channels, of which only the first few are. */
function labelOf(g: Api.Gateway): string {
  if (isWell(g)) return g.name;
  const state = isHeard(g) ? g.channel?.state : undefined;
  return `${g.name} (${state && state !== 'up' ? state : 'fault'})`;
}

function faultyFirst(all: Api.Gateway[]): Api.Gateway[] {
  const weight = (g: Api.Gateway) =>
    (g.channel?.alarm?.distress ? 4 : 0) + (isWell(g) ? 0 : 2) + (g.channel?.alarm ? 1 : 0);
  return [...all].sort((a, b) => weight(b) - weight(a));
}

function mostPressing(all: Api.Gateway[] = []): Api.Gateway | undefined {
  const heard = all.filter(isHeard);
  return (
    heard.find((g) => g.channel?.alarm?.distress) ??
    heard.find((g) => g.channel?.alarms) ??
    heard.find((g) => g.channel?.cases) ??
    heard[0] ??
    all[0]
  );
}

function Position(props: { gateway: Api.Gateway; all: Api.Gateway[]; tab: string; id?: Api.Id }) {
  const { gateway, tab, id } = props;
  const others = props.all.filter((g) => g !== gateway);
  const tabs = Object.entries(TABS).map(([name, label]) => ({
    id: name,
    label,
    href: aftnHref(gateway.name, name),
    ...(name === 'cases' && marksOf(gateway)),
  }));
  return (
    <>
      <Tabs label="Control position" tabs={tabs} current={tab} />
      {tab === 'addresses' ? (
        <AftnMap />
      ) : tab === 'journal' ? (
        <Journal gateway={gateway.name} others={others.map((g) => g.name)} id={id} />
      ) : (
        <Cases key={tab} {...{ gateway, others, tab, id }} />
      )}
    </>
  );
}

export default function Aftn({ path: [name, tab = 'cases', id] }: PageProps) {
  const list = useApi('GET /v1/aftn/channels', {}, { every: REFRESH_MS, on: [ordersGiven.value] });
  const shown = name ? list.data?.find((g) => g.name === name) : mostPressing(list.data);
  // The choice goes into the path, so that the buttons never turn to another channel by themselves.
  useEffect(() => {
    if (!name && shown) navigate(aftnHref(shown.name) + location.search, { replace: true });
  }, [name, shown?.name]);
  const tabs = (list.data ?? []).map((g) => ({
    id: g.name,
    label: labelOf(g),
    href: withQuery(aftnHref(g.name, tab), { q: param('q') }),
    ...marksOf(g),
  }));
  return (
    <>
      <PageHead
        title="AFTN"
        note={shown && `control position of ${shown.name}, ${shown['aftn-address']}`}
      >
        <SoundButton />
        {shown?.channel && isHeard(shown) && (
          <ChannelButtons key={shown.name} gateway={shown.name} channel={shown.channel} />
        )}
      </PageHead>
      <Loaded resource={list}>
        {(all) =>
          shown ? (
            <>
              <div class="aftn-channels" role="group" aria-label="Channels" tabIndex={0}>
                {faultyFirst(all).map((g) => (
                  <Channel key={g.gateway} gateway={g} />
                ))}
              </div>
              {tabs.length > 1 && <Tabs label="Gateways" tabs={tabs} current={shown.name} />}
              <Position key={shown.gateway} gateway={shown} all={all} tab={tab} id={id} />
            </>
          ) : all.length ? (
            <Empty title="Gateway not found" action={<a href="/aftn">All channels</a>} />
          ) : (
            <Empty title="No AFTN gateway yet" action={<a href="/help/aftn">How to set one up</a>}>
              An AFTN gateway connects the AMHS to an aeronautical teleprinter circuit.
            </Empty>
          )
        }
      </Loaded>
    </>
  );
}
