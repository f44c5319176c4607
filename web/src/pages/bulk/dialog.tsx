// SPDX-License-Identifier: Apache-2.0
// Previews and confirms an action on many items, runs it, and reports the outcome.
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { count, plural } from '../../format';
import type { Resource } from '../../resource';
import { askPassword } from '../../session';
import { Button, Dialog, downloadCsv, ErrorNotice, Notice, Text, TextField, Time } from '../../ui';
import { AffectedFacts, countAddresses, useAffected, type Affected } from './affected';
import { applyNext, type Item, type Progress } from './plan';
import { forgetRun, resumeRun, savePosition, saveRun } from './unfinished';

const TYPED_ABOVE = 100;
const LINES_SHOWN = 8;

export interface Words {
  verb: string;
  done: string;
  one: string;
  many: string;
}

export const RESEND: Words = { verb: 'Resend', done: 'resent', one: 'message', many: 'messages' };

function tally(names: string[]): string[] {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].map(([name, n]) => `${count(n)} ${name}`);
}

function Lines({ lines }: { lines: string[] }) {
  const [limit, setLimit] = useState(LINES_SHOWN);
  return (
    <>
      {lines.slice(0, limit).map((line) => (
        <div key={line}>
          <Text>{line}</Text>
        </div>
      ))}
      {lines.length > limit && (
        <Button small onClick={() => setLimit(Infinity)}>
          Show {count(lines.length - limit)} more
        </Button>
      )}
    </>
  );
}

function Preview({ plan, affected }: { plan: Item[]; affected: Affected }) {
  const items = plan.filter((item) => !item.skip);
  const skipped = tally(plan.flatMap(({ skip }) => (skip ? [`skipped: ${skip}.`] : [])));
  const places = tally(items.flatMap(({ place }) => place ?? []));
  const times = items.map(({ ms }) => ms).sort((a, b) => a - b);
  const time = (ms?: number) => ms && <Time ms={ms} />;
  return (
    <>
      <AffectedFacts
        affected={affected}
        facts={{
          Selected: items.length ? (
            <Lines lines={tally(items.map(({ group }) => group))} />
          ) : (
            'none'
          ),
          'Of these': places.length ? <Lines lines={places} /> : undefined,
          Oldest: time(times[0]),
          Newest: time(times.at(-1)),
        }}
      />
      {skipped.length > 0 && (
        <Notice tone="warn">
          <Lines lines={skipped} />
        </Notice>
      )}
    </>
  );
}

function saveOutcomes(items: Item[], { at, failed, repeated, error }: Progress) {
  const repetitions = new Set(repeated);
  const failures = new Map(failed.map(({ id, why }) => [id, why]));
  const rows = items.map(({ id }, i) => {
    if (failures.has(id)) return [id, 'failed', failures.get(id)];
    if (repetitions.has(id)) return [id, 'already-done', ''];
    if (i === at && error?.isInDoubt) return [id, 'unknown', error.why];
    return [id, i < at ? 'done' : 'not-attempted', ''];
  });
  downloadCsv('outcomes.csv', [['id', 'outcome', 'error'], ...rows]);
}

interface Job {
  items: Item[];
  key: string;
  resumeAs?: string;
}

function useRun({ items, key, resumeAs }: Job) {
  const [progress, setProgress] = useState<Progress>({ at: 0, failed: [], repeated: [] });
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
    for (const item of items.slice(now.at)) {
      now = await applyNext(item, key, now);
      if (resumeAs) savePosition(resumeAs, now.at);
      setProgress(now);
      if (now.error || mustStop.current) break;
    }
    if (resumeAs && now.at === items.length) forgetRun(resumeAs);
    removeEventListener('beforeunload', warn);
    setRunning(false);
  }
  useEffect(() => {
    void start();
    return stop;
  }, []);
  return { progress, isRunning, start, stop };
}

function Run({ words, job, onClose }: { words: Words; job: Job; onClose: () => void }) {
  const { items } = job;
  const { progress, isRunning, start, stop } = useRun(job);
  const { at, failed, repeated, error } = progress;
  const total = plural(items.length, words.one, words.many);
  const next = isRunning ? undefined : items[at];
  const unattempted = items.length - at - (error?.isInDoubt ? 1 : 0);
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
        {count(at - failed.length - repeated.length)} of {total} {words.done}.
        {isRunning && ' Keep this page open.'}
      </p>
      {repeated.length > 0 && (
        <Notice tone="warn">
          {count(repeated.length)} had already been {words.done}, and{' '}
          {repeated.length === 1 ? 'was' : 'were'} not {words.done} again.
        </Notice>
      )}
      {failed.length > 0 && (
        <Notice tone="bad">
          {count(failed.length)} failed:
          <Lines lines={failed.map(({ id, why }) => `${id}: ${why}`)} />
        </Notice>
      )}
      {next && (
        <Notice tone="warn">
          {error && (
            <p>
              <Text>{error.why}</Text>
            </p>
          )}
          {error?.isInDoubt && `Number ${next.id} may or may not have been ${words.done}. `}
          {count(unattempted)} not attempted. If you continue, nothing is done twice.
        </Notice>
      )}
    </Dialog>
  );
}

interface BulkDialogProps<T> {
  words: Words;
  /** The selected rows. */
  rows: Resource<T[]>;
  /** The list that the rows are from. */
  list: Api.SelectedAddresses['list'];
  plan: (rows: T[]) => Item[];
  /** Names the action and its parameters, if an unfinished run must survive a reload. */
  resumeAs?: string;
  /** Replaces the random key of each run, so that a repeated run does nothing twice. */
  fixedKey?: string;
  /** The fields are not complete yet. A text is the reason. */
  disabled?: boolean | string;
  /** The number of items must be typed if it is large. */
  isDestructive?: boolean;
  /** The password must then be entered too, as for a deletion from the queue. */
  needsPassword?: boolean;
  onClose: () => void;
  /** Called before onClose, unless the dialog was cancelled. */
  onDone: () => void;
  /** An explanation, and the fields of the action. */
  children: ComponentChildren;
}

export function BulkDialog<T>(props: BulkDialogProps<T>) {
  const { words, rows, list, isDestructive, resumeAs, onClose } = props;
  const [typed, setTyped] = useState('');
  const [confirmed, setConfirmed] = useState<Job>();
  const [startsOver, setStartsOver] = useState(false);
  const current = rows.loading || rows.error ? undefined : rows.data;
  const whole = useMemo(() => current && props.plan(current), [current, props.plan]);
  const resumed = whole && resumeAs && !startsOver ? resumeRun(resumeAs, whole) : undefined;
  const plan = resumed?.plan ?? whole;
  const items = plan?.filter((item) => !item.skip) ?? [];
  const addresses = countAddresses(items.flatMap((item) => item.addresses ?? []));
  const affected = useAffected(items.length ? { list, ...addresses } : undefined);
  const mustType = isDestructive && items.length > TYPED_ABOVE;
  const label = `${words.verb} ${plan ? plural(items.length, words.one, words.many) : words.many}`;
  const isUntyped = mustType && typed.replace(/\D/g, '') !== String(items.length);
  async function confirm() {
    if (mustType && props.needsPassword && !(await askPassword())) return;
    const key =
      resumed?.key ?? props.fixedKey ?? crypto.getRandomValues(new Uint32Array(4)).join('-');
    if (resumeAs) saveRun(resumeAs, { key, ids: items.map(({ id }) => id) });
    setConfirmed({ items, key, resumeAs });
  }
  function finish() {
    props.onDone();
    onClose();
  }
  if (confirmed) return <Run words={words} job={confirmed} onClose={finish} />;
  return (
    <Dialog
      title={label}
      onClose={onClose}
      submit={{
        label,
        run: confirm,
        kind: isDestructive ? 'danger' : 'primary',
        disabled:
          props.disabled ||
          !items.length ||
          affected.isPending ||
          (isUntyped && `Enter the number of ${words.many} to confirm`),
      }}
    >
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
      {plan && <Preview plan={plan} affected={affected} />}
      {mustType && (
        <TextField
          label={`Type ${items.length} to confirm`}
          inputMode="numeric"
          value={typed}
          onChange={setTyped}
        />
      )}
    </Dialog>
  );
}
