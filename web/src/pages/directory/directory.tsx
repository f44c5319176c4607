// SPDX-License-Identifier: Apache-2.0
// The directory: the tree, and beside it an object's property pages, a container's table or a search.
import { useRef, useState } from 'preact/hooks';
import { nameOf } from '../../format.ts';
import { useKeys } from '../../keys.ts';
import { connectorHref, live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import { navigate, param, setParams } from '../../router.ts';
import { Button, Empty, Loaded, Menu, PageHead, Text, type MenuItem } from '../../ui/index.ts';
import { connectedSitesTab } from '../connectors/sites.tsx';
import { TestConnection } from '../connectors/test.tsx';
import { classOf, DeleteDialog, newItems, nodeItems } from './actions.tsx';
import { AftnMap } from './aftn-map.tsx';
import type { ExtraTab } from './form.tsx';
import { TryAddress } from './gateway.tsx';
import { isWithin, newHref, objectHref, parentOf, sameDn } from './names.ts';
import { NewObject } from './new-object.tsx';
import { Properties } from './properties.tsx';
import { RenameDialog } from './rename.tsx';
import { useSchema, type Schema } from './schema.ts';
import { ObjectTable } from './table.tsx';
import { Tree } from './tree.tsx';
import './directory.css';

const tryAtItsGateway = (dn: Api.Dn): [string, string] => [
  'Test address mapping',
  objectHref(parentOf(parentOf(dn)), 'try'),
];

/** Where one usually goes on from an object of a class. */
const NEXT_STEP: Record<string, (dn: Api.Dn) => [label: string, href: string]> = {
  connector: (dn) => ['Overview', connectorHref(dn)],
  site: (dn) => ['New connector', newHref('connector', dn)],
  server: () => ['Queues', '/queue'],
  mailbox: (dn) => ['Entries', `/mailboxes/${encodeURIComponent(dn)}`],
  list: (dn) => ['Show recipients', `/route?list=${encodeURIComponent(dn)}`],
  gateway: (dn) => ['New alias', newHref('alias', dn)],
  alias: tryAtItsGateway,
  mapping: tryAtItsGateway,
  account: (dn) => ['Password and sessions', `/accounts/${encodeURIComponent(nameOf(dn))}`],
};

function ConnectorsOf({ stack }: { stack: Api.Dn }) {
  const all = useApi(
    'GET /v1/objects',
    { query: { class: 'connector' } },
    { on: [live.revision.value] },
  );
  return (
    <Loaded resource={all}>
      {({ objects }) => {
        const users = Object.keys(objects).filter((dn) =>
          sameDn(String(objects[dn]?.stack), stack),
        );
        if (!users.length) return <Empty title="No connector uses this stack" />;
        return users.map((dn) => (
          <a key={dn} href={objectHref(dn)}>
            <Text>{nameOf(dn)}</Text>
          </a>
        ));
      }}
    </Loaded>
  );
}

const aftnTabs = (): ExtraTab[] => [{ id: 'try', title: 'Test Mapping', content: <AftnMap /> }];

const EXTRA_TABS: Record<string, (dn: Api.Dn) => ExtraTab[]> = {
  connector: (dn) => [connectedSitesTab(dn)],
  gateway: (dn) => [{ id: 'try', title: 'Test Mapping', content: <TryAddress gateway={dn} /> }],
  'aftn-gateway': aftnTabs,
  'swim-gateway': aftnTabs,
  'aftn-tables': aftnTabs,
  'aftn-user': aftnTabs,
  stack: (dn) => [{ id: 'connectors', title: 'Connectors', content: <ConnectorsOf stack={dn} /> }],
};

function Container({ dn, classes }: { dn: Api.Dn; classes: Schema }) {
  const items = newItems(dn, classes);
  const [only] = items.length === 1 ? items : [];
  const create = only ? (
    <Button need="configure" onClick={only.run}>
      {only.label}
    </Button>
  ) : (
    items.length > 0 && <Menu label="New" items={items} />
  );
  return (
    <>
      <PageHead title={nameOf(dn) || 'Directory'}>{create}</PageHead>
      <ObjectTable
        query={dn ? { parent: dn } : { search: ' ' }}
        empty={<Empty title="No objects yet" action={create} />}
      />
    </>
  );
}

function Content({
  dn,
  tab,
  classes,
  menu,
}: {
  dn: Api.Dn;
  tab?: string;
  classes: Schema;
  menu: MenuItem[];
}) {
  const className = classOf(dn, classes);
  if (param('q')) {
    const empty = (
      <Empty
        title="No matching objects"
        action={<Button onClick={() => setParams({ q: null })}>Clear</Button>}
      >
        Names, addresses, hosts and notes are searched.
      </Empty>
    );
    return (
      <>
        <PageHead title="Search" />
        <ObjectTable query={{ search: param('q') }} empty={empty} />
      </>
    );
  }
  if (param('new')) return <NewObject className={param('new')} />;
  if (!className || param('all')) return <Container dn={dn} classes={classes} />;
  const [label, href] = NEXT_STEP[className]?.(dn) ?? [];
  return (
    <>
      <PageHead title={nameOf(dn)} note={className}>
        {href && (
          <a class="button" href={href}>
            {label}
          </a>
        )}
        <Menu label="More" items={menu} />
      </PageHead>
      <Properties
        dn={dn}
        tab={tab}
        href={(id) => objectHref(dn, id)}
        actions={(draft) => className === 'connector' && <TestConnection dn={dn} draft={draft} />}
        after={EXTRA_TABS[className]?.(dn)}
      />
    </>
  );
}

export default function Directory({ path }: PageProps) {
  const steps = path.flatMap((part) => part.split('/')).filter(Boolean);
  const dn = ['', ...steps.filter((step) => step.includes('='))].join('/');
  const tab = steps.find((step) => !step.includes('='));
  const schema = useSchema();
  const [doomed, setDoomed] = useState<Api.Dn>();
  const [renaming, setRenaming] = useState<Api.Dn>();
  const search = useRef<HTMLInputElement>(null);
  useKeys({ '/': ['Search the directory', () => search.current?.focus()] });
  const classes = schema.data;
  if (!classes)
    return (
      <>
        <PageHead title="Directory" />
        <Loaded resource={schema}>{() => null}</Loaded>
      </>
    );
  const menu = (node: Api.Dn) => nodeItems(node, classes, setDoomed, setRenaming);
  return (
    <div class="directory">
      <div class="directory-side control">
        <input
          ref={search}
          type="search"
          aria-label="Search the directory"
          placeholder="Search"
          maxLength={120}
          value={param('q')}
          onInput={(event) =>
            setParams({ q: event.currentTarget.value }, { replace: Boolean(param('q')) })
          }
        />
        <Tree current={dn} menu={menu} />
      </div>
      <div class="stack grow">
        <Content {...{ dn, tab, classes }} menu={menu(dn)} />
      </div>
      {renaming && (
        <RenameDialog
          dn={renaming}
          onClose={() => setRenaming(undefined)}
          onRenamed={(to) => sameDn(dn, renaming) && navigate(objectHref(to), { replace: true })}
        />
      )}
      {doomed && (
        <DeleteDialog
          dn={doomed}
          onClose={() => setDoomed(undefined)}
          onApplied={() => isWithin(dn, doomed) && navigate(objectHref(parentOf(doomed)))}
        />
      )}
    </div>
  );
}
