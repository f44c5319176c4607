// SPDX-License-Identifier: Apache-2.0
// A difference between two configurations, by object.
import { useState } from 'preact/hooks';
import { count, nameOf, plural } from '../../format.ts';
import { Button, Text } from '../../ui/index.ts';
import { parentOf } from '../directory/names.ts';
import { TAKES_EFFECT, useSchema } from '../directory/schema.ts';
import { HIDDEN, textWithUnit, valueText } from '../directory/values.ts';
import './changes.css';

const OBJECTS_AT_ONCE = 50;
const ITEMS_SHOWN = 20;
const TONES = { added: 'ok', changed: 'warn', removed: 'bad' };

type Which = 'from' | 'to';

export function sideText(
  change: Api.AttributeChange,
  which: Which,
  field?: Api.AttributeSchema,
): string {
  const value = change[which] ?? change.default;
  if (value === HIDDEN) return which === 'to' ? 'a new password' : 'a password';
  const text =
    field?.['x-refers'] && value
      ? `${nameOf(String(value))} in ${nameOf(parentOf(String(value)))}`
      : textWithUnit(value, field);
  return [text, change[which] === null && text !== 'none' && '(default)'].filter(Boolean).join(' ');
}

/** Of a list, the items that the other side lacks are marked; of a long one only those are shown. */
function Side({
  change,
  which,
  field,
}: {
  change: Api.AttributeChange;
  which: Which;
  field?: Api.AttributeSchema;
}) {
  const Mark = which === 'to' ? 'ins' : 'del';
  const [value, other] = [change[which], change[which === 'to' ? 'from' : 'to']];
  if (!Array.isArray(value) || !value.length)
    return (
      <Mark>
        <Text>{sideText(change, which, field)}</Text>
      </Mark>
    );
  const common = new Set(Array.isArray(other) ? other.map(valueText) : []);
  const shown = value
    .map(valueText)
    .filter((item) => value.length <= ITEMS_SHOWN || !common.has(item))
    .slice(0, ITEMS_SHOWN);
  return (
    <>
      {shown.map((item, at) => (
        <div key={at}>
          {common.has(item) ? (
            <Text>{item}</Text>
          ) : (
            <Mark>
              <Text>{item}</Text>
            </Mark>
          )}
        </div>
      ))}
      {shown.length < value.length && <small>{plural(value.length - shown.length, 'other')}</small>}
    </>
  );
}

/** Keeps only what changes besides the name, such as a new address. */
function asRename(removal: Api.ObjectChange, all: readonly Api.ObjectChange[]): Api.ObjectChange {
  const added = all.find(({ object }) => object === removal['renamed-to'])?.attributes ?? {};
  const changed = Object.entries(removal.attributes)
    .map(([name, old]) => [name, { ...old, to: added[name]?.to ?? null }] as const)
    .filter(([, { from, to }]) => JSON.stringify(from) !== JSON.stringify(to));
  return { ...removal, change: 'changed', attributes: Object.fromEntries(changed) };
}

function ObjectRows({ change, schema }: { change: Api.ObjectChange; schema?: Api.ClassSchema }) {
  const renamed = change['renamed-to'];
  return (
    <tbody>
      <tr class="changes-object">
        <th colSpan={4} scope="rowgroup" title={change.object}>
          <b>
            <Text>{nameOf(change.object)}</Text>
          </b>{' '}
          <span class="dim">{change.class}</span>{' '}
          {renamed ? (
            <span class="warn">
              renamed to <Text>{nameOf(renamed)}</Text>
            </span>
          ) : (
            <span class={TONES[change.change]}>{change.change}</span>
          )}
        </th>
      </tr>
      {Object.entries(change.attributes).map(([name, values]) => {
        const side = (which: Which) => (
          <Side change={values} which={which} field={schema?.properties[name]} />
        );
        return (
          <tr key={name}>
            <th scope="row">
              <code>{name}</code>
            </th>
            {change.change === 'changed' && (
              <>
                <td>{side('from')}</td>
                <td>{side('to')}</td>
                <td class="dim">{TAKES_EFFECT[values.reload]}</td>
              </>
            )}
            {change.change === 'added' && (
              <>
                <td />
                <td colSpan={2}>{side('to')}</td>
              </>
            )}
            {change.change === 'removed' && <td colSpan={3}>{side('from')}</td>}
          </tr>
        );
      })}
    </tbody>
  );
}

/** With a total, these may be only the first changes, and the caller sums them up. */
export function Difference({
  changes: all,
  total,
}: {
  changes: readonly Api.ObjectChange[];
  total?: number;
}) {
  // x400d lists a rename as a removal and an addition. To people it is one changed object.
  const changes = all
    .filter((change) => !change['renamed-from'])
    .map((change) => (change['renamed-to'] ? asRename(change, all) : change));
  const classes = useSchema().data;
  const [shown, setShown] = useState(OBJECTS_AT_ONCE);
  const totals = Object.keys(TONES).map(
    (kind) => `${count(changes.filter(({ change }) => change === kind).length)} ${kind}`,
  );
  if (!changes.length) return null;
  return (
    <>
      {changes.length > 1 && total === undefined && (
        <p>
          {plural(changes.length, 'object')}: {totals.join(', ')}
        </p>
      )}
      <table class="changes-table">
        <thead>
          <tr>
            <th>Attribute</th>
            <th>Before</th>
            <th>After</th>
            <th>Takes effect</th>
          </tr>
        </thead>
        {changes.slice(0, shown).map((change) => (
          <ObjectRows key={change.object} change={change} schema={classes?.[change.class]} />
        ))}
      </table>
      {changes.length > shown && (
        <Button onClick={() => setShown(shown * 2)}>
          Show more of the remaining {count((total ?? changes.length) - shown)}
        </Button>
      )}
      {total !== undefined && total > changes.length && changes.length <= shown && (
        <p class="dim">and {count(total - changes.length)} more</p>
      )}
    </>
  );
}
