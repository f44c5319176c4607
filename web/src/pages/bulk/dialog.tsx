// SPDX-License-Identifier: Apache-2.0
// Previews and confirms an action on many items, runs it, and reports the outcome.
import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { count, plural } from '../../format.ts';
import { Button, Dialog, downloadCsv, ErrorNotice, Notice, Text, toast } from '../../ui/index.ts';
import type { SelectedProps } from './bar.tsx';
import { Confirm, Lines, type Words } from './confirm.tsx';
import {
  countedLines,
  newKey,
  sendNext,
  summarize,
  type Item,
  type Progress,
  type Sender,
} from './plan.ts';
import { forgetRun, resumeRun, savePosition, saveRun } from './unfinished.ts';

export const RESEND: Words = { verb: 'Resend', done: 'resent', one: 'message', many: 'messages' };

function saveOutcomes(items: Item[], { outcomes, error }: Progress) {
  const rows = items.map(({ id }, i) => {
    const known = outcomes[i];
    if (known) return [id, known.outcome, known.error];
    const isInDoubt = error && i < outcomes.length + error.inDoubt;
    return isInDoubt ? [id, 'unknown', error.why] : [id, 'not-attempted', ''];
  });
  downloadCsv('outcomes.csv', [['id', 'outcome', 'error'], ...rows]);
}

interface Job<R> {
  items: Item<R>[];
  sender: Sender<R>;
  key: string;
  resumeAs?: string;
}

function useRun<R>(job: Job<R>) {
  const { items, resumeAs } = job;
  const [progress, setProgress] = useState<Progress>({ outcomes: [] });
  const [isRunning, setRunning] = useState(true);
  const mustStop = useRef(false);
  const stop = () => {
    mustStop.current = true;
  };
  async function start() {
    const warn = (event: Event) => event.preventDefault();
    let now = progress;
    mustStop.current = false;
    setRunning(true);
    addEventListener('beforeunload', warn);
    do {
      now = await sendNext(job, now);
      if (resumeAs) savePosition(resumeAs, now.outcomes.length);
      setProgress(now);
    } while (now.outcomes.length < items.length && !now.error && !mustStop.current);
    if (resumeAs && now.outcomes.length === items.length) forgetRun(resumeAs);
    removeEventListener('beforeunload', warn);
    setRunning(false);
  }
  useEffect(() => void start(), []);
  // The cleanup of useEffect() waits for the next frame, so another batch could be sent before it.
  useLayoutEffect(() => stop, []);
  return { progress, isRunning, start, stop };
}

function Run<R>({ words, job, onClose }: { words: Words; job: Job<R>; onClose: () => void }) {
  const { items } = job;
  const { progress, isRunning, start, stop } = useRun(job);
  const { outcomes, error } = progress;
  const having = (wanted: string) => outcomes.filter(({ outcome }) => outcome === wanted).length;
  const [done, repeated] = [having('done'), having('already-done')];
  const failures = outcomes.flatMap(({ error }, i) => (error ? `${items[i]?.id}: ${error}` : []));
  const total = plural(items.length, words.one, words.many);
  const next = isRunning ? undefined : items[outcomes.length];
  const inDoubt = error?.inDoubt ?? 0;
  const needsNoReport = done === items.length && done <= job.sender.size;
  useEffect(() => {
    if (!needsNoReport) return;
    toast(`${total} ${words.done}.`);
    onClose();
  }, [needsNoReport]);
  return (
    <Dialog
      // Escape closes the element as it stops the run, so the report needs a new one.
      key={isRunning}
      title={`${words.verb} ${total}`}
      cancel={isRunning ? 'Stop' : 'Close'}
      onClose={isRunning ? stop : onClose}
      submit={next && { label: 'Continue', run: start }}
      footer={
        !isRunning && (
          <Button kind="quiet" onClick={() => saveOutcomes(items, progress)}>
            Export CSV
          </Button>
        )
      }
    >
      <p role="status" aria-busy={isRunning}>
        {count(done)} of {total} {words.done}.{isRunning && ' Keep this page open.'}
      </p>
      {repeated > 0 && (
        <Notice tone="warn">
          {count(repeated)} had already been {words.done}.
        </Notice>
      )}
      {failures.length > 0 && (
        <Notice tone="bad">
          {count(failures.length)} failed:
          <Lines lines={failures} />
        </Notice>
      )}
      {next && (
        <Notice tone="warn">
          {error && (
            <p>
              <Text>{error.why}</Text>
            </p>
          )}
          {inDoubt > 0 &&
            `${inDoubt > 1 ? count(inDoubt) : `Number ${next.id}`} may or may not have been ${words.done}. `}
          {count(items.length - outcomes.length - inDoubt)} not attempted. If you continue, nothing
          is done twice.
        </Notice>
      )}
    </Dialog>
  );
}

interface BulkDialogProps<T, R> extends SelectedProps<T> {
  words: Words;
  /** The list that the rows are from. */
  list: Api.SelectedAddresses['list'];
  plan: (rows: T[]) => Item<R>[];
  sender: Sender<R>;
  /** Names the action and its parameters, if an unfinished run must survive a reload. */
  resumeAs?: string;
  /** Replaces the random key of each run, so that a repeated run does nothing twice. */
  fixedKey?: string;
  disabled?: boolean | string;
  isDestructive?: boolean;
  children: ComponentChildren;
}

export function BulkDialog<T, R>(props: BulkDialogProps<T, R>) {
  const { words, rows, sender, resumeAs } = props;
  const [confirmed, setConfirmed] = useState<Job<R>>();
  const [startsOver, setStartsOver] = useState(false);
  const current = rows.loading || rows.error ? undefined : rows.data;
  const whole = useMemo(() => current && props.plan(current), [current, props.plan]);
  const resumed = whole && resumeAs && !startsOver ? resumeRun(resumeAs, whole) : undefined;
  const plan = resumed?.plan ?? whole;
  const items = plan?.filter((item) => !item.skip) ?? [];
  function run() {
    const key = resumed?.key ?? props.fixedKey ?? newKey();
    if (resumeAs) saveRun(resumeAs, { key, ids: items.map(({ id }) => id) });
    setConfirmed({ items, sender, key, resumeAs });
  }
  function finish() {
    props.onDone();
    props.onClose();
  }
  if (confirmed) return <Run words={words} job={confirmed} onClose={finish} />;
  const lines = (names: string[]) => names.length > 0 && <Lines lines={countedLines(names)} />;
  const facts = {
    Selected: lines(items.map(({ group }) => group)) || 'none',
    'Of these': lines(items.flatMap(({ place }) => place ?? [])),
  };
  return (
    <Confirm {...props} run={run} summary={plan && { ...summarize(plan, props.list), facts }}>
      {props.children}
      {rows.loading && <p>Searching…</p>}
      <ErrorNotice error={rows.error} />
      {resumed && (
        <Notice tone="warn">
          <p>An earlier run was interrupted. Only its remaining {words.many} are selected.</p>
          <Button small onClick={() => setStartsOver(true)}>
            Start over
          </Button>
        </Notice>
      )}
    </Confirm>
  );
}
