// SPDX-License-Identifier: Apache-2.0
// The page of one connector: its overview and status, followed by its property pages.
import { useComputed } from '@preact/signals';
import { useRef, useState } from 'preact/hooks';
import { nameOf } from '../../format.ts';
import { connectorHref, live } from '../../live.ts';
import { navigate, param } from '../../router.ts';
import { Empty, PageHead, Skeleton, type MenuItem } from '../../ui/index.ts';
import { DeleteDialog } from '../directory/actions.tsx';
import { duplicateHref } from '../directory/names.ts';
import { Properties } from '../directory/properties.tsx';
import { RenameDialog } from '../directory/rename.tsx';
import { Jobs } from '../queue/jobs.tsx';
import { TRACE_RIGHTS } from '../traces/files.ts';
import { StartTraceDialog } from '../traces/start.tsx';
import { ConnectorActions } from './actions.tsx';
import { ConnectorState } from './columns.tsx';
import { OwnSheet } from './partner.tsx';
import { connectedSitesTab } from './sites.tsx';
import { Situation, Status } from './status.tsx';
import { TestConnection, TestDialog } from './test.tsx';

const UP = { href: '/connectors', label: 'Connectors' };

/** A DN, a name, or its spelling for x400ctl: "to-paris". */
function resolve(name: string): Api.Dn | undefined {
  if (name.startsWith('/')) return name;
  const loose = (text: string) => text.toLowerCase().replaceAll(' ', '-');
  const all = live.connectors.value;
  return (all.find((c) => c.name === name) ?? all.find((c) => loose(c.name) === loose(name)))
    ?.connector;
}

function Head({ dn }: { dn: Api.Dn }) {
  const [testing, setTesting] = useState(false);
  const [deleting, setDeleting] = useState(false);
  const [renaming, setRenaming] = useState(false);
  const [telling, setTelling] = useState(false);
  const [tracing, setTracing] = useState(false);
  const more: MenuItem[] = [
    { label: 'Show our connection details', run: () => setTelling(true) },
    { label: 'Protocol trace…', need: TRACE_RIGHTS, run: () => setTracing(true) },
    { label: 'Rename…', need: 'configure', run: () => setRenaming(true) },
    { label: 'Duplicate', need: 'configure', run: () => navigate(duplicateHref('connector', dn)) },
    { label: 'Delete…', need: 'configure', danger: true, run: () => setDeleting(true) },
  ];
  const connector = live.connectorsByDn.value[dn];
  return (
    <>
      <PageHead
        title={nameOf(dn)}
        up={UP}
        note={connector && <ConnectorState connector={connector} />}
      >
        {connector && (
          <ConnectorActions connectors={[connector]} more={more} onTest={() => setTesting(true)} />
        )}
      </PageHead>
      {telling && <OwnSheet connector={dn} onClose={() => setTelling(false)} />}
      {tracing && (
        <StartTraceDialog
          connector={dn}
          onStarted={() => navigate('/traces')}
          onClose={() => setTracing(false)}
        />
      )}
      {renaming && (
        <RenameDialog
          dn={dn}
          onClose={() => setRenaming(false)}
          onRenamed={(to) => navigate(connectorHref(to), { replace: true })}
        />
      )}
      {deleting && (
        <DeleteDialog
          dn={dn}
          onApplied={() => navigate(UP.href)}
          onClose={() => setDeleting(false)}
        />
      )}
      {testing && <TestDialog dns={[dn]} onClose={() => setTesting(false)} />}
    </>
  );
}

function Notices({ dn }: { dn: Api.Dn }) {
  const connector = live.connectorsByDn.value[dn];
  return connector ? <Situation connector={connector} /> : null;
}

function Missing({ name }: { name: string }) {
  return (
    <>
      <PageHead title={name} up={UP} />
      {live.status.value ? (
        <Empty title="Connector not found" action={<a href={UP.href}>All connectors</a>} />
      ) : (
        <Skeleton />
      )}
    </>
  );
}

/** Draw it with `name` as its key. */
export function Connector({ name, tab }: { name: string; tab?: string }) {
  // The DN is kept when the connector is deleted, so that a draft is not lost.
  const known = useRef<Api.Dn>(undefined);
  const dn = useComputed(() => resolve(name)).value ?? known.current;
  known.current = dn;
  if (!dn) return <Missing name={name} />;
  return (
    <>
      <Head dn={dn} />
      <Jobs />
      <Properties
        dn={dn}
        tab={tab ?? (param('range') ? 'status' : undefined)}
        overview={{ notices: <Notices dn={dn} /> }}
        href={(id) => `${connectorHref(dn)}/${id}`}
        before={[{ id: 'status', title: 'Status', content: <Status dn={dn} /> }]}
        after={[connectedSitesTab(dn)]}
        actions={(draft) => <TestConnection dn={dn} draft={draft} />}
      />
    </>
  );
}
