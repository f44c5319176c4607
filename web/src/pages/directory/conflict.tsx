// SPDX-License-Identifier: Apache-2.0
// Somebody else has changed the object since the draft began: then, theirs and yours.
import type { ComponentChildren } from 'preact';
import { nameOf, plural } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { Notice, Text, Time } from '../../ui/index.ts';
import { mergeLists, missingFrom } from './list-merge.ts';
import { HIDDEN, ownValues, same, textWithUnit, valueText, type Value } from './values.ts';

export type Side = 'theirs' | 'yours';

interface Line {
  name: string;
  then?: Value;
  theirs?: Value;
  /** Absent: not in the draft. */
  yours?: Value;
  /** Both have changed it. Of a password that cannot be known, so it counts. */
  meets: boolean;
  /** Of a list that both have edited without contradicting each other: the result of both edits. */
  merged?: Value;
}

const ITEMS_NAMED = 5;

const itemsOf = (value?: Value) => (Array.isArray(value) ? value : []);

/** "adds ann, bob; removes cy" */
function editText(from?: Value, to?: Value): string {
  const part = (verb: string, items: (string | Api.AddressSpace)[]) =>
    items.length > ITEMS_NAMED
      ? `${verb} ${plural(items.length, 'item')}`
      : items.length > 0 && `${verb} ${items.map(valueText).join(', ')}`;
  const [old, now] = [itemsOf(from), itemsOf(to)];
  const parts = [part('adds', missingFrom(now, old)), part('removes', missingFrom(old, now))];
  return parts.filter(Boolean).join('; ') || 'changes the order';
}

function withMerge(line: Line, field?: Api.AttributeSchema): Line {
  if (!line.meets || field?.type !== 'array') return line;
  const inForce = (value?: Value) => itemsOf(value ?? field.default);
  const [then, theirs, yours] = [inForce(line.then), inForce(line.theirs), inForce(line.yours)];
  const merged = mergeLists(then, theirs, yours);
  return merged ? ({ ...line, then, theirs, yours, merged, meets: false } as Line) : line;
}

export function threeWays(
  base: Api.DirectoryObject,
  present: Api.DirectoryObject,
  changes: Api.Attributes,
  schema: Api.ClassSchema,
): Line[] {
  const [then, theirs] = [ownValues(base), ownValues(present)];
  if (base.revision === present.revision) return [];
  return Object.keys({ ...then, ...theirs, ...changes })
    .filter((name) => name in changes || !same(then[name], theirs[name]))
    .map((name) => ({
      name,
      then: then[name],
      theirs: theirs[name],
      yours: changes[name],
      meets: name in changes && (!same(then[name], theirs[name]) || theirs[name] === HIDDEN),
    }))
    .map((line) => withMerge(line, schema.properties[line.name]));
}

/** The one notice of a conflict. Without `dn`, it is about the whole configuration. */
export function ChangedNotice({ dn, children }: { dn?: Api.Dn; children?: ComponentChildren }) {
  const query = { object: dn, limit: 1 };
  const data = useApi('GET /v1/revisions', { query }, { on: [live.revision.value] }).data?.items[0];
  const what = dn ? `“${nameOf(dn)}”` : 'the configuration';
  return (
    <Notice tone="warn">
      <Text>{`${data?.user ?? 'Another user'} changed ${what} while you were editing it`}</Text>
      {data && (
        <>
          , at <Time ms={data['time-ms']} />
        </>
      )}
      .{' '}
      {data?.comment && (
        <q>
          <Text>{data.comment}</Text>
        </q>
      )}{' '}
      {children}
    </Notice>
  );
}

interface ConflictProps {
  lines: Line[];
  schema: Api.ClassSchema;
  choice: (name: string) => Side | undefined;
  onChoose: (name: string, side: Side) => void;
}

export function Conflict({ lines, schema, choice, onChoose }: ConflictProps) {
  function shown(line: Line, which: Side | 'then') {
    const value = line[which];
    if (line.merged && which !== 'then') return <Text>{editText(line.then, value)}</Text>;
    if (line.merged && itemsOf(value).length > ITEMS_NAMED)
      return plural(itemsOf(value).length, 'item');
    const attribute = schema.properties[line.name];
    const secret = attribute?.format === 'password';
    return (
      <Text>{value == null ? 'not set' : textWithUnit(secret ? HIDDEN : value, attribute)}</Text>
    );
  }
  function cell(line: Line, side: Side) {
    if (!line.meets)
      return line.merged || (side === 'yours') === (line.yours !== undefined) ? (
        <b>{shown(line, side)}</b>
      ) : (
        <span class="dim">unchanged</span>
      );
    return (
      <label class="check">
        <input
          type="radio"
          name={line.name}
          checked={choice(line.name) === side}
          onChange={() => onChoose(line.name, side)}
        />
        <span class="unseen">
          {line.name}, {side}:{' '}
        </span>
        <b>{shown(line, side)}</b>
      </label>
    );
  }
  return (
    <table class="changes-table">
      <thead>
        <tr>
          <th>Attribute</th>
          <th>Original</th>
          <th>Theirs</th>
          <th>Yours</th>
        </tr>
      </thead>
      <tbody>
        {lines.map((line) => (
          <tr key={line.name} data-meets={line.meets}>
            <th scope="row">
              <code>{line.name}</code>
            </th>
            <td>{shown(line, 'then')}</td>
            <td>{cell(line, 'theirs')}</td>
            <td>{cell(line, 'yours')}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
