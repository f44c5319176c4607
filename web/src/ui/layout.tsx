// SPDX-License-Identifier: Apache-2.0
import { signal } from '@preact/signals';
import { Fragment, type ComponentChildren } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { Shape, type Tone } from './state.tsx';
import { Text } from './values.tsx';

interface Parent {
  children?: ComponentChildren;
}

/** For the browser's tab. */
export const headTitle = signal('');

interface PageHeadProps extends Parent {
  title: string;
  /** The list that this page belongs to. */
  up?: { href: string; label: string };
  /** Beside the title: a state, a count. */
  note?: ComponentChildren;
}

/** The children are the page's actions. */
export function PageHead({ title, up, note, children }: PageHeadProps) {
  useLayoutEffect(() => {
    headTitle.value = title;
    return () => (headTitle.value = '');
  }, [title]);
  return (
    <div class="page-head">
      {up && (
        <a class="page-up" href={up.href}>
          {up.label}
        </a>
      )}
      <h1>
        <Text>{title}</Text>
      </h1>
      {note && <div class="dim">{note}</div>}
      <div class="actions">{children}</div>
    </div>
  );
}

export function Section(props: Parent & { title: string; actions?: ComponentChildren }) {
  return (
    <section class="section" aria-label={props.title}>
      <div class="row">
        <h2>{props.title}</h2>
        <div class="actions">{props.actions}</div>
      </div>
      {props.children}
    </section>
  );
}

/** From 1400 px on the detail stands beside the list; below that it takes the list's place. */
export function Split({ detail, children }: Parent & { detail?: ComponentChildren }) {
  return (
    <div class={detail ? 'split open' : 'split'}>
      <div class="split-list">{children}</div>
      {detail && <div class="split-detail">{detail}</div>}
    </div>
  );
}

/** Names and values; those without a value are left out. */
export function Facts({ facts }: { facts: Record<string, ComponentChildren> }) {
  const known = Object.entries(facts).filter(([, value]) => value || value === 0);
  return (
    <dl class="facts">
      {known.map(([name, value]) => (
        <Fragment key={name}>
          <dt>{name}</dt>
          <dd>{typeof value === 'string' ? <Text>{value}</Text> : value}</dd>
        </Fragment>
      ))}
    </dl>
  );
}

/** Says what would be here; `action` is the next step. */
export function Empty(props: Parent & { title: string; action?: ComponentChildren }) {
  return (
    <div class="empty">
      <strong>
        <Text>{props.title}</Text>
      </strong>
      {props.children && <div class="dim">{props.children}</div>}
      {props.action && <div class="row">{props.action}</div>}
    </div>
  );
}

export function Notice(props: Parent & { tone: Tone; actions?: ComponentChildren }) {
  return (
    <div class="notice" data-tone={props.tone} role={props.tone === 'bad' ? 'alert' : 'status'}>
      <Shape tone={props.tone} />
      <div class="grow">{props.children}</div>
      {props.actions && <div class="actions">{props.actions}</div>}
    </div>
  );
}

/** Links to an entry in a manual page. It opens in a separate tab, so unsaved edits are kept. */
export function HelpLink({
  page,
  entry,
  title = 'Manual',
}: {
  page: string;
  entry: string;
  title?: string;
}) {
  return (
    <a class="help-link" href={`/help/${page}#${entry}`} target="help" title={title}>
      ?
    </a>
  );
}
