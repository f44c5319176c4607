// SPDX-License-Identifier: Apache-2.0
// Tabs and fields of an object, old or new.
import { Fragment, type ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { fragment, navigate, url } from '../../router.ts';
import { whyNot } from '../../session.ts';
import { Tabs } from '../../ui/index.ts';
import { AttributeField, type Subject } from './field.tsx';
import { ESSENTIALS, Overview } from './overview.tsx';
import type { Attribute } from './schema.ts';
import './form.css';

const OVERVIEW = 'overview';

/** A tab that does not come from the schema. */
export interface ExtraTab {
  id: string;
  title: string;
  content: ComponentChildren;
}

export interface TabbedProps {
  /** Defaults to the first tab. An attribute in the URL fragment overrides this and is focused. */
  tab?: string;
  href: (tab: string) => string;
  before?: readonly ExtraTab[];
  after?: readonly ExtraTab[];
  /** If set, the form opens on an Overview tab with `notices`, and lists its pages at the side. */
  overview?: { notices?: ComponentChildren };
}

interface FormProps extends TabbedProps, Subject {
  attributes: Attribute[];
  onSubmit: () => void;
  /** Below the fields of the tab Details. */
  details?: ComponentChildren;
  /** Stays in sight below the fields; its submit button has form="properties". */
  bar: ComponentChildren;
}

/** Focuses the first invalid field, and opens its tab unless the field is on the Overview card. */
export function showFirstError(errors: object, attributes: Attribute[], href: TabbedProps['href']) {
  const first = attributes.find(({ name }) => name in errors);
  if (!first) return;
  const isOnCard = document.getElementById(first.name)?.closest('.card');
  navigate(`${href(isOnCard ? OVERVIEW : first.tab)}#${first.name}`, { replace: true });
}

const pagesOf = (attributes: Attribute[]): ExtraTab[] =>
  [...new Map(attributes.map((a) => [a.tab, a['x-page'] ?? '']))].map(([id, title]) => ({
    id,
    title,
    content: null,
  }));

function Fields({ fields, ...subject }: Subject & { fields: Attribute[] }) {
  return (
    <>
      {fields.map((attribute, at) => (
        <Fragment key={attribute.name}>
          {attribute['x-group'] && attribute['x-group'] !== fields[at - 1]?.['x-group'] && (
            <h2>{attribute['x-group']}</h2>
          )}
          <AttributeField attribute={attribute} {...subject} />
        </Fragment>
      ))}
    </>
  );
}

function toneOfTab(id: string, attributes: Attribute[], subject: Subject) {
  const has = (names: object) => attributes.some((a) => a.tab === id && a.name in names);
  if (has(subject.draft.errors)) return 'bad';
  return subject.object && has(subject.draft.changes) ? 'busy' : undefined;
}

export function Form({
  attributes,
  tab,
  href,
  before = [],
  after = [],
  overview,
  onSubmit,
  details,
  bar,
  ...subject
}: FormProps) {
  const pages = pagesOf(attributes);
  const front = overview
    ? [{ id: OVERVIEW, title: 'Overview', content: overview.notices }, ...before]
    : before;
  const behind = [...pages.slice(0, -1), ...after, ...pages.slice(-1)];
  const all = [...front, ...behind];
  const linked = attributes.find(({ name }) => name === fragment.value);
  const staysOnCard =
    overview && (tab || OVERVIEW) === OVERVIEW && ESSENTIALS.includes(fragment.value);
  const currentId = linked && !staysOnCard ? linked.tab : tab;
  const current = all.find(({ id }) => id === currentId) ?? all[0];
  const fields = attributes.filter((attribute) => attribute.tab === current?.id);
  const isOverview = current?.id === OVERVIEW;
  const hasFields = isOverview || fields.length > 0;
  useEffect(() => {
    const control = linked && document.getElementById(linked.name);
    control?.focus();
    control?.scrollIntoView({ block: 'center' });
  }, [url.value]);
  const markOf = (id: string) => toneOfTab(id, attributes, subject);
  function submit(event: Event) {
    event.preventDefault();
    onSubmit();
  }
  const refusal = whyNot('configure');
  const tabs = (label: string, some: readonly ExtraTab[]) => (
    <Tabs
      label={label}
      current={current?.id ?? ''}
      tabs={some.map(({ id, title }) => ({ id, label: title, href: href(id), tone: markOf(id) }))}
    />
  );
  const page = (
    <>
      {current?.content}
      <form id="properties" class="directory-form" hidden={!hasFields} onSubmit={submit}>
        <fieldset disabled={Boolean(refusal)} title={refusal}>
          {isOverview && <Overview attributes={attributes} {...subject} />}
          <Fields fields={fields} {...subject} />
        </fieldset>
      </form>
      {current?.id === 'details' && details}
    </>
  );
  return (
    <>
      {overview ? tabs('Views', front) : tabs('Property pages', all)}
      {overview && !before.some(({ id }) => id === current?.id) ? (
        <div class="directory-sides">
          <div class="stack">
            {!isOverview && <h2>{current?.title}</h2>}
            {page}
          </div>
          <div class="directory-pages">
            <small class="frame-group">Property pages</small>
            {tabs('Property pages', behind)}
          </div>
        </div>
      ) : (
        page
      )}
      {(hasFields || Object.keys(subject.draft.changes).length > 0) && (
        <div class="directory-bar row control">{bar}</div>
      )}
    </>
  );
}
