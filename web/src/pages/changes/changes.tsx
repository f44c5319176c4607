// SPDX-License-Identifier: Apache-2.0
// Changes: the revisions of the configuration, and site files.
import { useRef, useState } from 'preact/hooks';
import { count, withQuery } from '../../format.ts';
import { useKeys } from '../../keys.ts';
import { live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import { param, setParams } from '../../router.ts';
import { Button, Empty, Facts, Loaded, Notice, PageHead, Split, Time } from '../../ui/index.ts';
import { Difference } from './difference.tsx';
import { History, NOT_KEPT } from './history.tsx';
import { RevertDialog } from './review.tsx';
import { ApplyFile, Export } from './site-file.tsx';

const OBJECTS_LOADED = 2000;
const REVISIONS_KEPT = 1000;

function Comparison({ from, to }: { from: number; to: number }) {
  const compared = useApi('GET /v1/revisions/compare', { query: { from, to } });
  return (
    <Loaded resource={compared}>
      {({ changes, complete }) => (
        <>
          <h3>
            From #{from} to #{to}
          </h3>
          {!complete && (
            <Notice tone="warn">
              {changes.length
                ? 'Too many objects differ to compare them all.'
                : 'The changes between these revisions are too old or too large to compare.'}
            </Notice>
          )}
          {complete && !changes.length && <Empty title="No differences" />}
          <Difference changes={changes} />
        </>
      )}
    </Loaded>
  );
}

function CompareWith({ id }: { id: number }) {
  const newest = Math.max(id, live.revision.value ?? id);
  const others = Array.from(
    { length: Math.min(newest, REVISIONS_KEPT) },
    (_, age) => newest - age,
  ).filter((n) => n !== id && n !== id - 1);
  return (
    <select
      aria-label="Compare with"
      value={param('with')}
      onChange={(event) => setParams({ with: event.currentTarget.value })}
    >
      <option value="">previous revision</option>
      {others.map((n) => (
        <option key={n} value={n}>
          #{n}
          {n === newest && ' (current)'}
        </option>
      ))}
    </select>
  );
}

function Revision({ revision }: { revision: Api.Revision }) {
  const { revision: id, reverts, kept, changes } = revision;
  const [reverting, setReverting] = useState(false);
  const other = Number(param('with'));
  const total = revision.added + revision.changed + revision.removed;
  return (
    <>
      <div class="row">
        <h2>Revision #{id}</h2>
        <div class="actions">
          <Button need="configure" disabled={!kept && NOT_KEPT} onClick={() => setReverting(true)}>
            Revert
          </Button>
          <a class="button" href={withQuery('/changes', { q: param('q') })}>
            Close
          </a>
        </div>
      </div>
      <Facts
        facts={{
          User: revision.user,
          Time: <Time ms={revision['time-ms']} age />,
          Comment: revision.comment,
          Reverts: reverts && <a href={`/changes/${reverts}`}>#{reverts}</a>,
          Summary: !kept && revision.summary,
          'Compare with': <CompareWith id={id} />,
        }}
      />
      {!other && changes.length < total && (
        <Notice tone="warn">
          {kept
            ? `Showing the first ${count(changes.length)} of ${count(total)} objects. To see them all, run x400ctl revision show ${id}`
            : NOT_KEPT}
          .
        </Notice>
      )}
      {other ? (
        <Comparison key={other} from={Math.min(id, other)} to={Math.max(id, other)} />
      ) : (
        <Difference changes={changes} />
      )}
      {reverting && <RevertDialog id={id} onClose={() => setReverting(false)} />}
    </>
  );
}

export default function Changes({ path: [id] }: PageProps) {
  const shown = useApi(
    'GET /v1/revisions/{id}',
    id ? { path: { id }, query: { limit: OBJECTS_LOADED } } : null,
  );
  const search = useRef<HTMLInputElement>(null);
  useKeys({ '/': ['Search the changes', () => search.current?.focus()] });
  return (
    <>
      <PageHead
        title="Changes"
        note={live.revision.value && `#${live.revision.value} is the current revision`}
      >
        <ApplyFile />
        <Export />
      </PageHead>
      <Split
        detail={
          id && <Loaded resource={shown}>{(revision) => <Revision revision={revision} />}</Loaded>
        }
      >
        <input
          ref={search}
          class="control"
          type="search"
          aria-label="Search the changes"
          placeholder="Search by user, object, attribute or comment"
          value={param('q')}
          onInput={(event) => setParams({ q: event.currentTarget.value }, { replace: true })}
        />
        <History search={param('q')} current={Number(id)} />
      </Split>
    </>
  );
}
