// SPDX-License-Identifier: Apache-2.0
// Orders that the MTA is carrying out. They are its own, so every browser shows them.
import { signal } from '@preact/signals';
import { personOf } from '../../address.ts';
import { asApiError, call } from '../../api.ts';
import { plural } from '../../format.ts';
import { useKeys } from '../../keys.ts';
import { useApi } from '../../resource.ts';
import { session } from '../../session.ts';
import { attempt, Button, Notice, Relative, Text, toast } from '../../ui/index.ts';
import { reasons } from '../bulk/confirm.tsx';
import { useSubject } from '../track/subject.ts';

export const WORDS: Record<Api.OrderAction, { verb: string; doing: string; done: string }> = {
  hold: { verb: 'Hold', doing: 'Holding', done: 'held' },
  release: { verb: 'Release', doing: 'Releasing', done: 'released' },
  reroute: { verb: 'Reroute', doing: 'Rerouting', done: 'rerouted' },
  priority: { verb: 'Reorder', doing: 'Reordering', done: 'reordered' },
  return: { verb: 'Return', doing: 'Returning', done: 'returned' },
  delete: { verb: 'Delete', doing: 'Deleting', done: 'deleted' },
};

/** Counts up whenever an order of this tab has changed the queue. */
export const queueChanges = signal(0);

const hasEnded = ({ state }: Api.Job) => state === 'done' || state === 'stopped';

function announce(job: Api.Job) {
  const done = `${plural(job.done, 'message')} ${WORDS[job.action].done}.`;
  const lead = job.state === 'stopped' ? 'Stopped: ' : '';
  const left = reasons(job.refused);
  toast([lead + done, ...left].join(' '), left.length ? { tone: 'warn', seconds: 30 } : {});
}

async function follow(first: Api.Job, onDone?: () => void) {
  let job = first;
  for (let pause = 30; !hasEnded(job); pause = Math.min(2 * pause, 500)) {
    await new Promise((resolve) => setTimeout(resolve, pause));
    const before = job.state;
    job = await call('GET /v1/jobs/{id}', { path: { id: job.job } }).catch((thrown: unknown) => {
      const error = asApiError(thrown);
      if (error.outage) return job;
      if (error.status !== 404) throw error;
      const { doing, done } = WORDS[job.action];
      throw new Error(
        `${doing} was interrupted by a restart of x400d. Messages that had not been ${done} yet are unchanged.`,
      );
    });
    if (job.state !== before) queueChanges.value++;
  }
  announce(job);
  onDone?.();
}

/** Leaves out the mail that has arrived since all were selected. An age needs no common clock. */
export const withoutLater = (filter = '', allAt?: number): string =>
  allAt ? `${filter} age>=${Math.max(0, Date.now() - allAt)}ms`.trim() : filter;

export async function preview(
  { allAt, ...order }: Api.Order & { allAt?: number },
  signal?: AbortSignal,
): Promise<Api.OrderPreview> {
  const body = allAt ? { ...order, filter: withoutLater(order.filter, allAt) } : order;
  const request = { body, query: { 'dry-run': true }, signal };
  return (await call('POST /v1/queue/orders', request)) as Api.OrderPreview;
}

/** Orders exactly what was previewed. Returns when the job has begun; its end is announced. */
export async function begin(
  order: Api.Order,
  shown: Api.OrderPreview,
  onDone?: () => void,
): Promise<void> {
  const body = { ...order, selection: shown.selection, count: shown.matched };
  const job = (await call('POST /v1/queue/orders', { body })) as Api.Job;
  queueChanges.value++;
  void attempt(() => follow(job, onDone));
}

/** Names an item, so that the operator sees whether it is the one that was meant. */
export function Described({ id }: { id: Api.Id }) {
  const item = useApi('GET /v1/queue/{id}', { path: { id } }).data;
  const subject = useSubject(item?.['mts-id']);
  if (!item?.to[0]) return null;
  const from = item.originator ? `From ${personOf(item.originator)}` : 'Report';
  // The envelope also lists the recipients of other copies. `to` has the first three of this one.
  const mayHaveMore = item.to.length === 3 && (item.recipients?.length ?? 0) > 3;
  const to = item.to.map((address) => personOf(address)).join(', ') + (mayHaveMore ? '…' : '');
  return <Text>{`${from} to ${to}${subject ? `: ${subject}` : ''}`}</Text>;
}

function JobLine({ listed }: { listed: Api.Job }) {
  const path = { id: listed.job };
  const job =
    useApi('GET /v1/jobs/{id}', { path }, { every: 1000, on: [queueChanges.value] }).data ?? listed;
  const early = job.state === 'holding' || job.state === 'waiting';
  async function stop() {
    await call('DELETE /v1/jobs/{id}', { path });
    queueChanges.value++;
  }
  useKeys(
    early && job.user === session.value?.account?.name ? { z: ['Undo', () => attempt(stop)] } : {},
  );
  if (hasEnded(job)) return null;
  const messages = plural(job.of, 'message');
  const button = (
    <Button small need="operate" disabled={job.state === 'undoing'} onClick={stop}>
      {early ? 'Undo' : 'Stop'}
    </Button>
  );
  return (
    <Notice tone="warn" actions={button}>
      {early ? `${messages} will be deleted ` : `${WORDS[job.action].doing} ${messages} `}
      <span aria-live="off">{job['due-ms'] && <Relative ms={job['due-ms']} />}</span>
      {!early && <progress aria-label="Progress" value={job.done} max={job.of} />}
      {early && job.first && (
        <>
          {job.of > 1 ? ' · including ' : ' · '}
          <a href={`/queue/${job.first}`}>
            <Described id={job.first} />
          </a>
        </>
      )}
      <span class="dim">
        {' '}
        · started by <Text>{job.user}</Text>
      </span>
    </Notice>
  );
}

/** Small orders end before anybody could read a line about them. */
const isWorthALine = (job: Api.Job) => !hasEnded(job) && (job.action === 'delete' || job.of > 100);

export function Jobs() {
  const jobs = useApi('GET /v1/jobs', {}, { every: 10_000, on: [queueChanges.value] });
  return (
    <>
      {jobs.data?.filter(isWorthALine).map((job) => (
        <JobLine key={job.job} listed={job} />
      ))}
    </>
  );
}
