// SPDX-License-Identifier: Apache-2.0
// One attribute on a property page: its widget, its meaning, and where its value comes from.
import type { ComponentType } from 'preact';
import { Button, HelpLink, Text } from '../../ui/index.ts';
import type { Draft } from './draft.ts';
import { objectHref } from './names.ts';
import { TAKES_EFFECT, type Attribute } from './schema.ts';
import { ownValues, same, tidy, textWithUnit, type Value } from './values.ts';
import { ListWidget } from './widgets/lists.tsx';
import { RecipientWidget } from './widgets/recipient.tsx';
import { ScheduleWidget } from './widgets/schedule.tsx';
import * as simple from './widgets/simple.tsx';
import type { WidgetProps } from './widgets/widget.ts';

function widgetOf(attribute: Attribute): ComponentType<WidgetProps> {
  if (attribute.format === 'password') return simple.PasswordWidget;
  if (attribute['x-refers']) return simple.ObjectWidget;
  if (attribute['x-type'] === 'recipient') return RecipientWidget;
  if (attribute['x-words']) return ScheduleWidget;
  if (attribute['x-max-octets']) return simple.SelectorWidget;
  if (attribute.enum) return simple.ChoiceWidget;
  if (attribute.items) return attribute.items.enum ? simple.FlagsWidget : ListWidget;
  const byType = {
    boolean: simple.SwitchWidget,
    integer: simple.NumberWidget,
    object: simple.DomainWidget,
  };
  return byType[attribute.type as keyof typeof byType] ?? simple.TextWidget;
}

/** The schema speaks of site files; a form has switches and empty fields. */
function inFormWords(description = ''): string {
  return description
    .replace(/^false =/, 'Off =')
    .replace('false =', 'off =')
    .replace('true =', 'on =')
    .replace('absent =', 'empty =');
}

export interface Subject {
  /** Absent: it is new. */
  object?: Api.DirectoryObject;
  /** Of a new one: the mta-defaults of its site. */
  defaults?: Api.DirectoryObject;
  draft: Draft;
}

/** Suggests rotation, because overwriting a password locks the partner out until it is updated. */
const PasswordOverlap = () => (
  <div class="directory-other-way">
    <a href="#new-remote-mta-password">Rotate password</a>
  </div>
);

const Unsaved = ({ attribute }: { attribute: Attribute }) => (
  <>
    <b>Not saved yet.</b> Once saved, the change takes effect{' '}
    {TAKES_EFFECT[attribute['x-reload'] ?? 'live']}.
  </>
);

function defaultOf(
  attribute: Attribute,
  { object, defaults }: Subject,
): Api.EffectiveValue | undefined {
  const inherited = attribute['x-inherited'] ? defaults : undefined;
  const effective = (object ?? inherited)?.effective?.[attribute.name];
  if (effective) return effective.from === object?.dn ? effective.otherwise : effective;
  if (attribute.default !== undefined) return { value: attribute.default, from: 'built-in' };
}

export function differsFromDefault(attribute: Attribute, subject: Subject): boolean {
  const saved = ownValues(subject.object)[attribute.name];
  return saved != null && !same(saved, defaultOf(attribute, subject)?.value);
}

/** With `terse`, the description is available only from the "?" button and to screen readers. */
export function AttributeField({
  attribute,
  terse,
  ...subject
}: Subject & { attribute: Attribute; terse?: boolean }) {
  const { name, label, description } = attribute;
  const { draft, object } = subject;
  const saved = ownValues(object)[name] ?? null;
  const value = name in draft.typed ? (draft.typed[name] ?? null) : saved;
  const setHere = tidy(value, attribute) !== null;
  const otherwise = defaultOf(attribute, subject);
  const changed = object && name in draft.changes;
  const error = draft.errors[name];
  const Widget = widgetOf(attribute);
  const control = { id: name, 'aria-describedby': `${name}-note`, 'aria-invalid': Boolean(error) };
  const onChange = (next: Value | undefined) =>
    draft.set(name, same(next, saved) || next === String(saved ?? '') ? undefined : next);
  function reset() {
    onChange(null);
    document.getElementById(name)?.focus();
  }
  return (
    <div
      class="directory-field"
      data-changed={changed}
      data-wide={
        Widget === ScheduleWidget || attribute.items?.type === 'object' || attribute['x-unique']
      }
    >
      <div class="directory-label">
        <label for={name} data-needed={attribute.needed}>
          {label}
        </label>
      </div>
      <div>
        <div class="row directory-widget">
          <Widget
            {...{ attribute, control, value, saved, onChange }}
            dn={object?.dn}
            fallback={otherwise?.value}
          />
          {otherwise && Widget !== ListWidget && (
            <small class="actions">
              <span>
                {otherwise.from === 'built-in' ? (
                  'default'
                ) : (
                  <a href={`${objectHref(otherwise.from)}#${name}`}>site default</a>
                )}
                {setHere && ` is ${textWithUnit(otherwise.value, attribute)}`}
              </span>
              {setHere && (
                <Button small need="configure" aria-label={`Reset ${label}`} onClick={reset}>
                  Reset
                </Button>
              )}
            </small>
          )}
        </div>
        <div id={`${name}-note`} class="field-note">
          {error && (
            <div class="bad" role="alert">
              <Text>{error}</Text>
            </div>
          )}
          {attribute.needed && <span class="unseen">Required. </span>}
          {description !== label && (
            <span class={terse ? 'unseen' : undefined}>{inFormWords(description)}. </span>
          )}
          {terse && saved && name === 'remote-mta-password' && <PasswordOverlap />}
          {changed && <Unsaved attribute={attribute} />}
        </div>
      </div>
      <HelpLink page="x400-site.5" entry={name} title={`${name}: ${inFormWords(description)}`} />
    </div>
  );
}
