// SPDX-License-Identifier: Apache-2.0
// Somebody else has changed the object since the draft began: then, theirs and yours.
import { useApi } from '../../resource';
import { Notice, Text, Time } from '../../ui';
import { HIDDEN, ownValues, same, valueText, type Value } from './values';

export type Side = 'theirs' | 'yours';

interface Line {
  name: string;
  then?: Value;
  theirs?: Value;
  /** Absent: not in the draft. */
  yours?: Value;
  /** Both have changed it. Of a password that cannot be known, so it counts. */
  meets: boolean;
}

export function threeWays(
  base: Api.DirectoryObject,
  present: Api.DirectoryObject,
  changes: Api.Attributes,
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
    }));
}

export function ChangedNotice({ object }: { object: Api.DirectoryObject }) {
  const { data } = useApi('GET /v1/revisions/{id}', {
    path: { id: object.revision },
    query: { limit: 1 },
  });
  return (
    <Notice tone="warn">
      <Text>{data?.user ?? 'Somebody'}</Text> changed this {String(object.object.class)} while you
      were editing it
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
      )}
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
    const secret = schema.properties[line.name]?.format === 'password';
    return <Text>{value == null ? 'not set' : valueText(secret ? HIDDEN : value)}</Text>;
  }
  function cell(line: Line, side: Side) {
    if (!line.meets)
      return (side === 'yours') === (line.yours !== undefined) ? (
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
          <th>Then</th>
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
