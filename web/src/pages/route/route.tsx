// SPDX-License-Identifier: Apache-2.0
// Where would this address go?
import { useLayoutEffect, useState } from 'preact/hooks';
import { withTypedAddresses } from '../../address.ts';
import { nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { param, setParams } from '../../router.ts';
import { visible } from '../../text.ts';
import { iso } from '../../time.ts';
import { Button, Loaded, PageHead, SelectField, TextField } from '../../ui/index.ts';
import { Answer } from './answer.tsx';
import { Members } from './members.tsx';
import { RoutingTable } from './table.tsx';

const asked = () => ({
  to: withTypedAddresses(param('to')),
  from: param('from'),
  source: param('source'),
  kib: param('kib'),
  at: param('at'),
});

/** Shown only if an edition of the AFTN tables has been imported in advance. */
function Edition(props: { value: string; onChange: (at: string) => void }) {
  const tables = useApi('GET /v1/aftn/tables', {}, { on: [live.revision.value] }).data;
  const coming = tables?.editions.filter(({ state }) => state === 'coming') ?? [];
  const options = coming.map(({ from = 0, object }) => [iso(from), nameOf(object)] as const);
  if (props.value && !options.some(([at]) => at === props.value))
    options.push([props.value, props.value]);
  if (!options.length) return null;
  return (
    <SelectField label="AFTN tables" options={[['', 'current edition'], ...options]} {...props} />
  );
}

function Question({ error }: { error?: string }) {
  const [form, setForm] = useState(asked);
  useLayoutEffect(() => setForm(asked()), Object.values(asked()));
  const sources = live.connectors.value.map((c) => [c.connector, visible(c.name)] as const);
  function submit(event: Event) {
    event.preventDefault();
    setParams(form);
  }
  return (
    <form class="route-question" onSubmit={submit}>
      <TextField
        label="Address"
        placeholder="A name, an Internet address, or G=Bob; S=Dupont; P=BISTRO; A= ; C=FR"
        spellcheck={false}
        error={error}
        value={form.to}
        onChange={(to) => setForm({ ...form, to })}
      />
      <TextField
        label="Sender"
        spellcheck={false}
        value={form.from}
        onChange={(from) => setForm({ ...form, from })}
      />
      <SelectField
        label="Source"
        options={[['', 'a local mailbox'], ...sources]}
        value={form.source}
        onChange={(source) => setParams({ ...form, source })}
      />
      <Edition value={form.at} onChange={(at) => setParams({ ...form, at })} />
      <TextField
        label="Size in KiB"
        type="number"
        min={0}
        max={2 ** 32}
        value={form.kib}
        onChange={(kib) => setForm({ ...form, kib })}
      />
      <Button type="submit" kind="primary">
        Find route
      </Button>
    </form>
  );
}

function List({ dn }: { dn: Api.Dn }) {
  return (
    <>
      <PageHead title={visible(nameOf(dn))} note="Who would receive a message sent to this list?" />
      <Members list={dn} />
    </>
  );
}

export default function Routes() {
  if (param('list')) return <List dn={param('list')} />;
  return <Address />;
}

function Address() {
  const { to, from, source, kib, at } = asked();
  const size = kib && Number(kib) * 1024;
  const query = { address: to, originator: from, source, at, size, forecast: true };
  const route = useApi('GET /v1/route', to ? { query } : null, {
    every: 10_000,
    on: [live.revision.value],
  });
  const wrong = route.error?.status === 400 ? route.error.message : undefined;
  return (
    <>
      <PageHead title="Routes" note="Where would a message to this address go?">
        <a href="/rules">Mail rules</a>
      </PageHead>
      <Question error={wrong} />
      {to && !wrong ? (
        <Loaded resource={route}>{(answer) => <Answer answer={answer} />}</Loaded>
      ) : (
        <RoutingTable />
      )}
    </>
  );
}
