// SPDX-License-Identifier: Apache-2.0
// Revisions, newest first: of the whole directory, or of one object.
import { useState } from 'preact/hooks';
import { nameOf, plural, withQuery } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { Button, Empty, Loaded, Text, Time } from '../../ui/index.ts';
import { sideText } from './difference.tsx';
import { RevertDialog } from './review.tsx';

export const NOT_KEPT = 'Details are not available because this revision is too old or too large';

function changeText({ change, class: className, attributes }: Api.ObjectChange): string {
  if (change !== 'changed') return `${className} ${change}`;
  return Object.entries(attributes)
    .map(([name, values]) =>
      Array.isArray(values.from ?? values.to)
        ? name
        : `${name}: ${sideText(values, 'from')} → ${sideText(values, 'to')}`,
    )
    .join(', ');
}

function Line({
  revision,
  search,
  current,
  onRevert,
}: {
  revision: Api.Revision;
  search?: string;
  current: boolean;
  onRevert: () => void;
}) {
  const { revision: id, changes, comment, reverts, kept } = revision;
  const others = revision.added + revision.changed + revision.removed - changes.length;
  return (
    <li aria-current={current}>
      <a href={withQuery(`/changes/${id}`, { q: search })}>#{id}</a>
      <div class="grow">
        {changes.map((change) => (
          <div key={change.object} class="clip">
            <b>
              <Text>{nameOf(change.object)}</Text>
            </b>{' '}
            <Text>{changeText(change)}</Text>
          </div>
        ))}
        {others > 0 && (
          <div class="clip">
            <Text>{kept ? `and ${plural(others, 'other object')}` : revision.summary}</Text>
          </div>
        )}
        <small>
          <Text>{revision.user}</Text> · <Time ms={revision['time-ms']} age />
          {reverts && ` · reverts #${reverts}`}
          {comment && (
            <>
              {' '}
              ·{' '}
              <q>
                <Text>{comment}</Text>
              </q>
            </>
          )}
        </small>
      </div>
      <Button
        small
        need="configure"
        aria-label={`Revert #${id}`}
        disabled={!kept && NOT_KEPT}
        onClick={onRevert}
      >
        Revert
      </Button>
    </li>
  );
}

export function History({
  object,
  search,
  current,
}: {
  object?: Api.Dn;
  search?: string;
  current?: number;
}) {
  const [limit, setLimit] = useState(50);
  const [reverting, setReverting] = useState<number>();
  const list = useApi(
    'GET /v1/revisions',
    { query: { object, search, limit } },
    { on: [live.revision.value] },
  );
  return (
    <>
      <Loaded resource={list}>
        {({ items, next }) =>
          items.length ? (
            <>
              <ol class="changes-history" aria-label="Revisions">
                {items.map((item) => (
                  <Line
                    key={item.revision}
                    revision={item}
                    search={search}
                    current={item.revision === current}
                    onRevert={() => setReverting(item.revision)}
                  />
                ))}
              </ol>
              {next && (
                <Button onClick={() => setLimit(Math.min(1000, limit * 3))}>
                  Show older revisions
                </Button>
              )}
            </>
          ) : (
            <Empty title={search ? 'No matching changes' : 'No changes yet'}>
              Each change is listed here with its author and comment, and can be reverted.
            </Empty>
          )
        }
      </Loaded>
      {reverting && <RevertDialog id={reverting} onClose={() => setReverting(undefined)} />}
    </>
  );
}
