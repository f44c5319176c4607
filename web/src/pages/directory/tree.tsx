// SPDX-License-Identifier: Apache-2.0
// The tree of DNs. Children are loaded when their node is opened; long lists belong to the table.
import { signal } from '@preact/signals';
import { useState } from 'preact/hooks';
import { count } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { navigate } from '../../router.ts';
import { MenuPopup, Text, type MenuItem } from '../../ui/index.ts';
import { draftBase } from './draft.ts';
import { isWithin, objectHref, sameDn } from './names.ts';

const CHILDREN_SHOWN = 50;
/** Nodes with so few siblings begin open. */
const FEW = 3;

/** What the operator has opened or closed. */
const opened = signal<Record<Api.Dn, boolean>>({});

interface BranchProps {
  level: number;
  current: Api.Dn;
  onMenu: (dn: Api.Dn, at: { x: number; y: number }) => void;
}

function Node({
  node,
  at,
  of,
  ...branch
}: BranchProps & { node: Api.DirectoryNode; at: number; of: number }) {
  const { dn } = node;
  const { level, current, onMenu } = branch;
  const people =
    !node.class &&
    /^(Recipients|Distribution Lists|Contacts|Administrators|Aliases)$/i.test(node.name);
  const parent = node['has-children'] && !people;
  const open = parent && (opened.value[dn] ?? (of <= FEW || isWithin(current, dn)));
  const toggle = () => (opened.value = { ...opened.value, [dn]: !open });
  function onKeyDown(event: KeyboardEvent) {
    if (event.key === 'Enter' || event.key === ' ') navigate(objectHref(dn));
    else if (parent && event.key === (open ? 'ArrowLeft' : 'ArrowRight')) toggle();
    else return;
    event.preventDefault();
  }
  function onContextMenu(event: MouseEvent) {
    event.preventDefault();
    // A menu that opened while the button is down would be closed by its release.
    const show = () => onMenu(dn, { x: event.clientX, y: event.clientY });
    if (event.buttons) addEventListener('pointerup', () => setTimeout(show), { once: true });
    else show();
  }
  return (
    <>
      <div
        role="treeitem"
        tabIndex={-1}
        style={{ '--level': level }}
        title={node.class ?? undefined}
        aria-level={level}
        aria-posinset={at + 1}
        aria-setsize={of}
        aria-expanded={parent ? open : undefined}
        aria-selected={open ? sameDn(current, dn) : isWithin(current, dn)}
        {...{ onKeyDown, onContextMenu }}
      >
        <span class="directory-twist" onClick={toggle} />
        <span
          class={`grow clip ${node.class ? '' : 'dim'}`}
          onClick={() => navigate(objectHref(dn))}
        >
          <Text>{node.name}</Text>
        </span>
        {draftBase(dn) && <span class="badge">draft</span>}
      </div>
      {open && <Branch {...branch} parent={dn} level={level + 1} />}
    </>
  );
}

function Branch({ parent, ...branch }: BranchProps & { parent: Api.Dn }) {
  const { data } = useApi(
    'GET /v1/directory',
    { query: { parent, limit: CHILDREN_SHOWN } },
    { on: [live.revision.value] },
  );
  const showAll = () => navigate(`${objectHref(parent)}?all=1`);
  return (
    <>
      {data?.items.map((node, at) => (
        <Node key={node.dn} node={node} at={at} of={data.total} {...branch} />
      ))}
      {data?.next && (
        <div
          role="treeitem"
          class="busy"
          tabIndex={-1}
          style={{ '--level': branch.level }}
          aria-level={branch.level}
          onClick={showAll}
          onKeyDown={(event) => event.key === 'Enter' && showAll()}
        >
          <span class="directory-twist" />
          All {count(data.total)}…
        </div>
      )}
    </>
  );
}

function moveFocus(event: KeyboardEvent) {
  const items = [
    ...(event.currentTarget as Element).querySelectorAll<HTMLElement>('[role=treeitem]'),
  ];
  const at = items.indexOf(event.target as HTMLElement);
  const level = (item?: Element) => Number(item?.getAttribute('aria-level'));
  const next = {
    ArrowDown: at + 1,
    j: at + 1,
    ArrowUp: at - 1,
    k: at - 1,
    Home: 0,
    End: items.length - 1,
    ArrowRight: level(items[at + 1]) > level(items[at]) ? at + 1 : at,
    ArrowLeft: items.slice(0, at).findLastIndex((item) => level(item) < level(items[at])),
  }[event.key];
  if (
    next === undefined ||
    event.defaultPrevented ||
    event.ctrlKey ||
    event.metaKey ||
    event.altKey
  )
    return;
  event.preventDefault();
  items[next]?.focus();
}

/** The tree is one stop for Tab, and passes the focus on to its current node. */
function passFocus(event: FocusEvent) {
  const tree = event.currentTarget as HTMLElement;
  tree.tabIndex = event.type === 'focusin' ? -1 : 0;
  if (event.type !== 'focusin' || event.target !== tree) return;
  (tree.querySelector<HTMLElement>('[aria-selected=true]') ?? tree.querySelector('div'))?.focus();
}

export function Tree({ current, menu }: { current: Api.Dn; menu: (dn: Api.Dn) => MenuItem[] }) {
  const [popup, setPopup] = useState<{ dn: Api.Dn; at: { x: number; y: number } }>();
  return (
    <>
      <div
        class="directory-tree"
        role="tree"
        aria-label="Directory"
        tabIndex={0}
        onKeyDown={moveFocus}
        onFocusIn={passFocus}
        onFocusOut={passFocus}
      >
        <Branch parent="" level={1} current={current} onMenu={(dn, at) => setPopup({ dn, at })} />
      </div>
      {popup && (
        <MenuPopup items={menu(popup.dn)} at={popup.at} onClose={() => setPopup(undefined)} />
      )}
    </>
  );
}
