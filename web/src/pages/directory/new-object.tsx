// SPDX-License-Identifier: Apache-2.0
// The form for an object that does not exist yet, empty or as a copy of another.
import { signal } from '@preact/signals';
import { useLayoutEffect, useState } from 'preact/hooks';
import { call, type ApiError } from '../../api.ts';
import { nameOf } from '../../format.ts';
import { connectorHref, live } from '../../live.ts';
import { useLoad } from '../../resource.ts';
import { back, navigate, param, withParams } from '../../router.ts';
import { visible } from '../../text.ts';
import { Button, Copy, Empty, Loaded, PageHead, SelectField, TextField } from '../../ui/index.ts';
import { changeOf, readObject } from '../changes/change.ts';
import { Review } from '../changes/review.tsx';
import { TestConnection } from '../connectors/test.tsx';
import { draftOf, errorsOf, fieldErrors } from './draft.ts';
import { Form, showFirstError } from './form.tsx';
import { getsAddressFromName, MadeAddress, useMadeAddress } from './made-address.tsx';
import {
  classWords,
  isWithin,
  nameBelow,
  objectHref,
  ownerShape,
  whatIsWrongWithName,
} from './names.ts';
import { attributesOf, useSchema, type Schema } from './schema.ts';
import { applyCommand, asYaml, ownValues } from './values.ts';

/** What was typed as the name, by draft. */
const names = signal<Record<string, string | undefined>>({});

async function allOf(className: string, parent?: Api.Dn): Promise<Api.Dn[]> {
  const { items } = await call('GET /v1/directory', {
    query: { class: className, parent, limit: 1000 },
  });
  return items.map(({ dn }) => dn);
}

/** A connector cannot use a stack that serves users. */
async function candidatesOf(className: string): Promise<Api.Dn[]> {
  if (className !== 'stack') return allOf(className);
  const { objects } = await call('GET /v1/objects', { query: { class: className } });
  return Object.keys(objects).filter((dn) => objects[dn]?.serves !== 'users');
}

/** Where it can be put, and the values with which its form begins. */
async function prepare(classes: Schema, schema: Api.ClassSchema, like: Api.Dn) {
  const owner = Object.keys(classes).find(
    (name) => classes[name]?.['x-name'] === ownerShape(schema['x-name']),
  );
  const original = like ? ownValues(await readObject(like)) : {};
  const values: Api.Attributes = {};
  for (const { name, needed, format, 'x-refers': refers, 'x-unique': unique } of attributesOf(
    schema,
  )) {
    const candidates = refers && needed ? await candidatesOf(refers) : [];
    const value = original[name] ?? (candidates.length === 1 ? candidates[0] : undefined);
    if (value !== undefined && format !== 'password' && !unique) values[name] = value;
  }
  return { owners: owner ? await allOf(owner) : [''], values };
}

function useName(id: string, owners: Api.Dn[], shape: string, suggested: string) {
  const near = param('near') || param('like') || (live.status.peek()?.server ?? '');
  const [owner, setOwner] = useState(
    owners.find((dn) => isWithin(near, dn) || isWithin(dn, near)) ?? owners[0] ?? '',
  );
  const [error, setError] = useState<string>();
  const typed = names.value[id] ?? suggested;
  function set(text?: string) {
    names.value = { ...names.value, [id]: text };
    setError(undefined);
  }
  function refuse(why?: string) {
    setError(why);
    if (why) document.getElementById('name')?.focus();
    return Boolean(why);
  }
  const fields = (
    <div class="directory-name">
      <TextField
        id="name"
        label="Name"
        form="properties"
        value={typed}
        onChange={set}
        error={error}
      />
      {owners.length > 1 && (
        <SelectField
          label="Location"
          value={owner}
          onChange={setOwner}
          options={owners.map((dn) => [dn, visible(nameOf(dn))])}
        />
      )}
    </div>
  );
  return {
    text: typed.trim(),
    dn: nameBelow(owner, shape, typed.trim() || 'new'),
    owner,
    fields,
    set,
    refuse,
  };
}

/** Neither route replaces an object. The first also makes a missing address or rule position. */
function create(className: string, dn: Api.Dn, attributes: Api.Attributes) {
  if (getsAddressFromName(className) || className === 'rule')
    return changeOf('POST /v1/objects', { body: { class: className, name: dn, attributes } });
  const headers = { 'If-None-Match': '*' };
  return changeOf('PUT /v1/objects{dn}', { path: { dn }, body: attributes, headers });
}

interface NewFormProps extends Awaited<ReturnType<typeof prepare>> {
  id: string;
  className: string;
  schema: Api.ClassSchema;
}

function NewForm({ id, className, schema, owners, values }: NewFormProps) {
  const draft = draftOf(id, schema);
  const peer = draft.changes['remote-mta-name'];
  const { dn, ...name } = useName(id, owners, schema['x-name'], peer ? `to ${String(peer)}` : '');
  const [reviewing, setReviewing] = useState(false);
  const defaults = useLoad(name.owner, async () => {
    const [first] = await allOf('mta-defaults', name.owner);
    return first ? readObject(first) : undefined;
  }).data;
  useLayoutEffect(() => {
    for (const [attribute, value] of Object.entries({ ...values, ...draft.typed }))
      draft.set(attribute, value);
    document.getElementById('name')?.focus();
  }, []);
  const isNamed = getsAddressFromName(className);
  const made = useMadeAddress(className, name.owner, name.text);
  const offered = !draft.changes.addresses && made;
  const attributes = attributesOf(schema).map((a) =>
    isNamed && a.name === 'addresses' ? { ...a, needed: false } : a,
  );
  const href = (tab: string) => withParams({ tab });
  const yaml = asYaml(dn, { ...draft.changes, ...(offered && { addresses: [offered] }) }, schema);
  function leave(go: () => void) {
    draft.discard();
    name.set();
    go();
  }
  function refused(error: ApiError) {
    const errors = fieldErrors(error, dn);
    const ofName = isNamed && errorsOf(error).find(({ attribute }) => !attribute);
    if (error.status === 412) name.refuse(error.message);
    else if (ofName) name.refuse(ofName.message);
    else if (!errors) return;
    setReviewing(false);
    draft.mark(errors ?? {});
    showFirstError(errors ?? {}, attributes, href);
  }
  const bar = (
    <>
      <Button type="submit" form="properties" kind="primary" need="configure">
        Review and save
      </Button>
      <Button onClick={() => leave(back)}>Discard</Button>
      {className === 'connector' && <TestConnection dn={dn} draft={draft.changes} />}
      <div class="actions">
        <Copy label="Copy as YAML" text={yaml} />
      </div>
    </>
  );
  return (
    <>
      {name.fields}
      {offered && (
        <MadeAddress address={offered} onEdit={() => draft.set('addresses', [offered])} />
      )}
      <Form
        {...{ attributes, href, draft, defaults, bar }}
        tab={param('tab')}
        overview={className === 'connector' ? {} : undefined}
        onSubmit={() => setReviewing(!name.refuse(whatIsWrongWithName(name.text)))}
      />
      {reviewing && (
        <Review
          title={`Create “${name.text}”`}
          command={applyCommand(yaml)}
          change={create(className, dn, draft.changes)}
          onRefused={refused}
          onApplied={() => leave(() => showCreated(className, dn))}
          onClose={() => setReviewing(false)}
        />
      )}
    </>
  );
}

function showCreated(className: string, dn: Api.Dn): void {
  if (className === 'rule') return navigate('/rules', { replace: true });
  navigate(location.pathname.startsWith('/connectors') ? connectorHref(dn) : objectHref(dn), {
    replace: true,
  });
}

/** The URL's parameter `like` names an object to copy, `near` one beside which to put it. */
export function NewObject({ className }: { className: string }) {
  const classes = useSchema();
  const schema = Object.entries(classes.data ?? {}).find(([name]) => name === className)?.[1];
  const like = param('like');
  const id = `new ${className} ${like}`;
  const start = useLoad(
    schema ? id : null,
    async () => schema && prepare(classes.data ?? {}, schema, like),
  );
  return (
    <>
      <PageHead
        title={`New ${classWords(className)}`}
        note={like && `copy of ${visible(nameOf(like))}, without passwords and O/R addresses`}
      />
      {schema ? (
        <Loaded resource={start}>
          {(data) =>
            data &&
            start.view === id && <NewForm key={id} {...{ id, className, schema }} {...data} />
          }
        </Loaded>
      ) : (
        <Loaded resource={classes}>{() => <Empty title="Unknown object class" />}</Loaded>
      )}
    </>
  );
}
