// SPDX-License-Identifier: Apache-2.0
// A table of what needs an operator.
import { useRef, useState } from 'preact/hooks';
import { withAddresses } from '../../address';
import { call } from '../../api';
import { now } from '../../clock';
import { count, nameOf } from '../../format';
import { paused } from '../../live';
import { isError, toneOf } from '../../problems';
import { session } from '../../session';
import { visible } from '../../text';
import { Age, Button, Dialog, Menu, Section, State, Text, TextField, Time } from '../../ui';
import { keepOrder, type Line } from '../../ui/grid-order';
import { objectHref } from '../connectors/links';
import { Offer, type ShowDialog } from './offers';

/** A pointer that has not moved for so long was left there, and is not about to click. */
const RESTING_MS = 5000;

interface RowProps {
  problem: Api.Attention;
  show: ShowDialog;
}

function CommentDialog({ problem, show }: RowProps) {
  const [comment, setComment] = useState(problem.comment ?? '');
  async function run() {
    await call('POST /v1/attention', { body: { id: problem.id, comment } });
    show(null);
  }
  return (
    <Dialog
      title={problem.headline}
      onClose={() => show(null)}
      submit={{ label: 'Save comment', run }}
    >
      <TextField
        label="Comment"
        hint="Your colleagues see it here and in the events."
        maxLength={160}
        value={comment}
        onChange={setComment}
      />
    </Dialog>
  );
}

function Owner({ problem, show }: RowProps) {
  const take = (take: boolean) => call('POST /v1/attention', { body: { id: problem.id, take } });
  const mine = problem.owner === session.value?.account?.name;
  if (!problem.owner)
    return (
      <Button
        small
        kind="quiet"
        need="operate"
        title="Tell your colleagues that you see to it"
        onClick={() => take(true)}
      >
        Take it
      </Button>
    );
  const items = [
    { label: 'Comment…', run: () => show(<CommentDialog problem={problem} show={show} />) },
    { label: mine ? 'Give it back' : 'Take it over', run: () => take(!mine) },
  ];
  return <Menu small kind="quiet" need="operate" label="Taken" items={items} />;
}

/** A name such as "x400-admin" keeps its small letter. */
const asSentence = (text: string) =>
  text.replace(/^[a-z](?=[a-z-]*[ :])/, (first) => first.toUpperCase());

function What({
  problem: { rule, object, text, summary, event, count: times },
}: {
  problem: Api.Attention;
}) {
  if (event)
    return (
      <div title={visible(withAddresses(text))}>
        <Text>{asSentence(withAddresses(summary ?? text))}</Text>{' '}
        <span class="dim problem-event">
          ({times > 1 && `${count(times)} times, `}event {event.number}
          {event.related && ` and ${event.related.length} more`})
        </span>
        {rule === 'refused' && (
          <details class="dim">
            <summary>All that was compared</summary>
            <Text>{text}</Text>
          </details>
        )}
      </div>
    );
  return (
    <div>
      {object && (
        <>
          <a href={objectHref(object)}>
            <Text>{nameOf(object)}</Text>
          </a>
          :{' '}
        </>
      )}
      <Text>{withAddresses(text)}</Text>
    </div>
  );
}

function Row({ problem, show, gone }: RowProps & { gone?: boolean }) {
  const { owner, comment, event } = problem;
  const level = gone ? 'solved' : problem.level;
  const offers = [...problem.offers].sort(
    (a, b) => Number(b.action === 'open') - Number(a.action === 'open'),
  );
  return (
    <tr class={level === 'solved' ? 'solved' : undefined}>
      <td>
        {event && level === 'look' ? (
          <State tone={toneOf(problem)}>{event.severity}</State>
        ) : (
          <State tone={level === 'solved' ? 'ok' : toneOf(problem)}>
            {(level === 'stopped' && /^distress|alarm$/.exec(problem.rule)?.[0]) || level}
          </State>
        )}
      </td>
      <td>
        <What problem={problem} />
        {(owner || comment) && (
          <div class="dim">
            <Text>{[owner && `Taken by ${owner}`, comment].filter(Boolean).join(': ')}</Text>
          </div>
        )}
      </td>
      <td>
        <Time ms={problem['since-ms']} precision="minute" />{' '}
        {level !== 'solved' && (
          <span class="dim problem-age">
            (<Age ms={problem['since-ms']} />)
          </span>
        )}
      </td>
      <td>
        {level !== 'solved' && problem.rule !== 'more' && (
          <div class="actions">
            {offers.map((offer) => (
              <Offer key={offer.action} {...{ problem, offer, show }} />
            ))}
            {!event && <Owner problem={problem} show={show} />}
          </div>
        )}
      </td>
    </tr>
  );
}

/** Under a moving pointer rows keep their places. New ones are never held back, but go last. */
function useSteadyOrder(problems: readonly Api.Attention[], steady: boolean) {
  const shown = useRef<Line<Api.Attention>[]>([]);
  const fresh = problems.map((row) => ({ id: row.id, row }));
  const { lines } = keepOrder(steady ? shown.current : [], fresh);
  shown.current = [...lines, ...fresh.filter((line) => !lines.includes(line))];
  return shown.current;
}

export function Problems(props: {
  title: string;
  problems: readonly Api.Attention[];
  foldAt: number;
  show: ShowDialog;
}) {
  const movedMs = useRef(0);
  const lines = useSteadyOrder(
    props.problems,
    paused.value || now.value - movedMs.current < RESTING_MS,
  );
  const [unfolded, setUnfolded] = useState(false);
  if (!props.problems.length) return null;
  const kept = lines.filter(({ row }, i) => i < props.foldAt || isError(row));
  const fold = kept.length < lines.length && (
    <Button small kind="quiet" onClick={() => setUnfolded(!unfolded)}>
      {unfolded ? 'Show fewer' : `Show all ${lines.length}`}
    </Button>
  );
  return (
    <Section title={props.title} actions={fold}>
      <table
        onPointerMove={() => (movedMs.current = now.peek())}
        class="problems"
        aria-label={props.title}
      >
        <thead>
          <tr>
            <th>State</th>
            <th>What</th>
            <th>Since</th>
            <th>
              <span class="unseen">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {(unfolded ? lines : kept).map(({ id, row, gone }) => (
            <Row key={id} problem={row} gone={gone} show={props.show} />
          ))}
        </tbody>
      </table>
    </Section>
  );
}
