// SPDX-License-Identifier: Apache-2.0
// Tabs and fields of an object, old or new.
import { Fragment, type ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { fragment, navigate, url } from '../../router';
import { whyNot } from '../../session';
import { Tabs } from '../../ui';
import { AttributeField, type Subject } from './field';
import type { Attribute } from './schema';
import './form.css';

/** A tab that does not come from the schema. */
export interface ExtraTab {
  id: string;
  title: string;
  content: ComponentChildren;
}

export interface TabbedProps {
  /** Absent: the first. An attribute in the URL's fragment wins over it, and gets the focus. */
  tab?: string;
  href: (tab: string) => string;
  before?: readonly ExtraTab[];
  after?: readonly ExtraTab[];
}

interface FormProps extends TabbedProps, Subject {
  attributes: Attribute[];
  onSubmit: () => void;
  /** Below the fields of the tab Details. */
  details?: ComponentChildren;
  /** Stays in sight below the fields; its submit button has form="properties". */
  bar: ComponentChildren;
}

/** Opens the tab of the first wrong field, and gives that the focus. */
export function showFirstError(errors: object, attributes: Attribute[], href: TabbedProps['href']) {
  const first = attributes.find(({ name }) => name in errors);
  if (first) navigate(`${href(first.tab)}#${first.name}`, { replace: true });
}

export function Form({
  attributes,
  tab,
  href,
  before = [],
  after = [],
  onSubmit,
  details,
  bar,
  ...subject
}: FormProps) {
  const pages = [...new Map(attributes.map((a) => [a.tab, a['x-page'] ?? '']))].map(
    ([id, title]) => ({ id, title, content: null }),
  );
  const all = [...before, ...pages.slice(0, -1), ...after, ...pages.slice(-1)];
  const linked = attributes.find(({ name }) => name === fragment.value);
  const current = all.find(({ id }) => id === (linked?.tab ?? tab)) ?? all[0];
  const fields = attributes.filter((attribute) => attribute.tab === current?.id);
  useEffect(() => {
    const control = linked && document.getElementById(linked.name);
    control?.focus();
    control?.scrollIntoView({ block: 'center' });
  }, [url.value]);
  function tone(id: string) {
    const has = (names: object) => attributes.some((a) => a.tab === id && a.name in names);
    if (has(subject.draft.errors)) return 'bad';
    return subject.object && has(subject.draft.changes) ? 'busy' : undefined;
  }
  function submit(event: Event) {
    event.preventDefault();
    onSubmit();
  }
  const refusal = whyNot('configure');
  return (
    <>
      <Tabs
        label="Property pages"
        current={current?.id ?? ''}
        tabs={all.map(({ id, title }) => ({ id, label: title, href: href(id), tone: tone(id) }))}
      />
      {current?.content}
      <form id="properties" class="directory-form" hidden={!fields.length} onSubmit={submit}>
        <fieldset disabled={Boolean(refusal)} title={refusal}>
          {fields.map((attribute, at) => (
            <Fragment key={attribute.name}>
              {attribute['x-group'] && attribute['x-group'] !== fields[at - 1]?.['x-group'] && (
                <h2>{attribute['x-group']}</h2>
              )}
              <AttributeField attribute={attribute} {...subject} />
            </Fragment>
          ))}
        </fieldset>
      </form>
      {current?.id === 'details' && details}
      {(fields.length > 0 || Object.keys(subject.draft.changes).length > 0) && (
        <div class="directory-bar row control">{bar}</div>
      )}
    </>
  );
}
