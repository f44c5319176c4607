// SPDX-License-Identifier: Apache-2.0
// The control position of the gateways to the AFTN. The path is gateway, tab, and case or entry.
import type { PageProps } from '../../pages';
import { useApi } from '../../resource';
import { Empty, Loaded, PageHead, Tabs } from '../../ui';
import { AftnMap } from '../directory/aftn-map';
import { SoundButton } from '../now/sound';
import './aftn.css';
import { Cases } from './cases';
import { Channel, ChannelButtons, isHeard } from './channel';
import { aftnHref, Journal } from './journal';
import { ordersGiven } from './orders';

const REFRESH_MS = 1000;
const TABS = { cases: 'Cases', closed: 'Closed cases', journal: 'Journal', addresses: 'Addresses' };

const marksOf = ({ channel }: Api.Gateway) => ({
  count: channel?.cases,
  tone: channel?.alarms ? ('bad' as const) : undefined,
});

function Position({ gateway, tab, id }: { gateway: Api.Gateway; tab: string; id?: Api.Id }) {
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
        <Journal gateway={gateway.name} id={id} />
      ) : (
        <Cases key={tab} {...{ gateway, tab, id }} />
      )}
    </>
  );
}

export default function Aftn({ path: [name, tab = 'cases', id] }: PageProps) {
  const list = useApi('GET /v1/aftn/channels', {}, { every: REFRESH_MS, on: [ordersGiven.value] });
  const shown = name ? list.data?.find((g) => g.name === name) : list.data?.[0];
  const tabs = (list.data ?? []).map((g) => ({
    id: g.name,
    label: g.name,
    href: aftnHref(g.name, tab),
    ...marksOf(g),
  }));
  return (
    <>
      <PageHead title="AFTN" note={shown && `control position of ${shown['aftn-address']}`}>
        <SoundButton />
        {shown?.channel && isHeard(shown) && (
          <ChannelButtons gateway={shown.name} channel={shown.channel} />
        )}
      </PageHead>
      <Loaded resource={list}>
        {(all) =>
          shown ? (
            <>
              {all.map((g) => (
                <Channel key={g.gateway} gateway={g} />
              ))}
              {tabs.length > 1 && <Tabs label="Gateways" tabs={tabs} current={shown.name} />}
              <Position key={shown.gateway} gateway={shown} tab={tab} id={id} />
            </>
          ) : all.length ? (
            <Empty title="There is no such gateway" action={<a href="/aftn">All channels</a>} />
          ) : (
            <Empty title="No AFTN gateway yet" action={<a href="/help/aftn">How to set one up</a>}>
              A gateway connects the AMHS to a teleprinter circuit of air navigation.
            </Empty>
          )
        }
      </Loaded>
    </>
  );
}
