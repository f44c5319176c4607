// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import type { ApiError } from '../api.ts';
import { plural } from '../format.ts';
import type { Results, Search } from '../search.ts';
import { Button } from './button.tsx';
import { Copy } from './copy.tsx';
import { Empty, Notice } from './layout.tsx';
import { Text, Time } from './values.tsx';

export function ErrorNotice({ error, retry }: { error?: ApiError; retry?: () => void }) {
  if (!error) return null;
  const details = `${error.request}\n${error.status} ${JSON.stringify(error.body, null, 2)}`;
  const actions = (
    <>
      {retry && (
        <Button small onClick={retry}>
          Try again
        </Button>
      )}
      <Copy label="Copy details" text={details} />
    </>
  );
  return (
    <Notice tone="bad" actions={actions}>
      <Text>{error.message}</Text>
    </Notice>
  );
}

/** Grey rows, which appear after 200 ms. */
export function Skeleton() {
  return <div class="skeleton" role="progressbar" aria-label="Loading" />;
}

function NotSearched({ results }: { results?: Results }) {
  const reached = results?.['reached-ms'];
  if (!reached) return null;
  return (
    <>
      Records before <Time ms={reached} /> have not been searched.
    </>
  );
}

/** For a search that has stopped before the oldest record. */
export function Incomplete({ results, more }: { results: Results; more: () => void }) {
  return (
    <div class="row">
      <span>
        The results are incomplete. <NotSearched results={results} />
      </span>
      <Button small kind="quiet" onClick={more}>
        Search further back
      </Button>
    </div>
  );
}

export function SearchProgress({ search }: { search: Search<unknown> }) {
  if (!search.unfinished) return null;
  const { isCancelled, partial, cancel } = search.unfinished;
  const reached = partial?.['reached-ms'];
  if (isCancelled)
    return (
      <Notice
        tone="warn"
        actions={
          <Button small onClick={search.reload}>
            Search again
          </Button>
        }
      >
        The search was cancelled, so the results are incomplete. <NotSearched results={partial} />
      </Notice>
    );
  return (
    <Notice
      tone="busy"
      actions={
        <Button small onClick={cancel}>
          Cancel search
        </Button>
      }
    >
      Still searching
      {reached && (
        <>
          , now at <Time ms={reached} />
        </>
      )}
      {partial && `: ${plural(partial.items.length, 'result')} so far`}.
      {reached && ' Specify a time range to speed up the search.'}
    </Notice>
  );
}

/** A list that was assembled from several pages may still have the hints of an empty one. */
function hintsOf(data: unknown): string[] | undefined {
  const results = data as Partial<Results> | null;
  return results?.items?.length ? undefined : results?.hints;
}

export function Hints({ hints }: { hints?: string[] }) {
  if (!hints?.length) return null;
  return (
    <Notice tone="warn">
      {hints.map((hint) => (
        <div key={hint} class="exact-term">
          <Text>{hint}</Text>
        </div>
      ))}
    </Notice>
  );
}

/** Loading, errors and outages of a resource. A wrong filter is left to the FilterBox. */
export function Loaded<T>(props: {
  resource: Search<T>;
  children: (data: T) => ComponentChildren;
}) {
  const { data, error, loading, reload } = props.resource;
  // After "not found" or "not allowed", old data would be taken for the answer.
  const final = error?.status === 404 || error?.status === 403;
  const shown = data !== undefined && !final;
  return (
    <>
      {error && !error.outage && !error.body.filter && (
        <ErrorNotice error={error} retry={final ? undefined : reload} />
      )}
      <SearchProgress search={props.resource} />
      {shown && <Hints hints={hintsOf(data)} />}
      {shown && props.children(data)}
      {!shown && loading && <Skeleton />}
      {!shown && error?.outage && (
        <Empty title="Temporarily unavailable">
          The data will load automatically when the MTA responds again.
        </Empty>
      )}
    </>
  );
}
