// SPDX-License-Identifier: Apache-2.0
// What became of one message, why, and where to mend it.
import { shortAddress, withAddresses } from '../../address.ts';
import { call } from '../../api.ts';
import { count, encodePath, localId, nameOf, size, withQuery } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { withParams } from '../../router.ts';
import { iso } from '../../time.ts';
import {
  Button,
  Copy,
  downloadCsv,
  Facts,
  Loaded,
  PageHead,
  quoteValue,
  Section,
  State,
  Text,
  Time,
} from '../../ui/index.ts';
import { RecentEvents } from '../events/recent.tsx';
import { sentence } from '../events/words.tsx';
import { Label } from '../message/label.tsx';
import { hotlineText, useHistory, type History, type Result } from './history.ts';
import { Steps } from './timeline.tsx';
import { causeOf, isPassedOn, isWaiting, outcomeOf, stepOf, worstFirst } from './words.ts';

const RECIPIENTS_MOST = 50;

/** The period keeps the MTA from reading all its events; it allows for clocks that differ. */
function eventFilter({ steps: [first], message }: History): string {
  const since = iso((first?.['time-ms'] ?? 0) - 600_000).slice(0, 16);
  return `id=${quoteValue(message?.['mts-id'] ?? first?.['mts-id'] ?? '')} since:${since}`;
}

function Mend({ result }: { result: Result }) {
  const { place } = causeOf(result);
  if (place === 'route')
    return (
      <a href={withQuery('/route', { to: result.address })}>Check the route for this address</a>
    );
  if (!place || result.peer || result.report) return null;
  if (place === 'connectors') return <a href="/connectors">Check the connectors</a>;
  return (
    <a href={`/directory${encodePath(live.status.value?.server ?? '')}#${place}`}>Open {place}</a>
  );
}

function failureSource({ reply, report, peer, mta }: Result): string {
  if (reply) return '';
  if (report) return 'This failure was reported by another MTA.';
  if (peer) return `The message was rejected by ${mta}. Contact the operator of that MTA.`;
  return 'The message was rejected by this MTA.';
}

function Why({ result }: { result: Result }) {
  const { text, advice } = causeOf(result);
  const { step, detail, mta, why, reason, diagnostic } = result;
  const ordered = step === 'returned';
  const who = failureSource(result);
  return (
    <div class="track-why">
      <strong>
        <Text>{withAddresses(text)}</Text>
      </strong>
      <p>
        <Text>{ordered ? `${detail} bounced the message at ${mta}.` : `${advice} ${who}`}</Text>
      </p>
      <small>
        <Text>{withAddresses([reason, diagnostic, why].filter(Boolean).join(' · '))}</Text>
      </small>
      {!ordered && <Mend result={result} />}
    </div>
  );
}

function Recipient({ result, mtsId }: { result: Result; mtsId: string }) {
  const [tone, word] = outcomeOf(result);
  const awaited = result['report-requested']
    ? 'The delivery report has not arrived yet.'
    : 'This MTA does not expect a delivery report.';
  return (
    <li>
      <State tone={tone}>{word}</State>
      <div>
        <Text>{shortAddress(result.address)}</Text>
        {(result.reason ?? result.reply) && tone === 'bad' && <Why result={result} />}
        {result.reply && tone !== 'bad' && (
          <p>
            <Text>{result.reply.replace(/^./, (first) => first.toUpperCase())}</Text>
          </p>
        )}
        {result.step === 'redirected' && (
          <p class="dim">
            <Text>{`Redirected to ${shortAddress(result.detail)}`}</Text>
          </p>
        )}
        {result.outcome === 'member-failed' && (
          <p class="dim">
            The other members of this list have the message, or may have it. Resend it only to those
            that failed.
          </p>
        )}
        {result.outcome === 'sent' && !isPassedOn(result) && (
          <p class="dim">
            <Text>{`Sent via “${nameOf(result.connector ?? '')}”. ${awaited}`}</Text>
          </p>
        )}
        {isWaiting(result) && !isPassedOn(result) && (
          <p class="dim">
            {result.peer ? (
              <Text>{`Queued at ${result.mta}`}</Text>
            ) : (
              <a href={withQuery('/queue', { q: `id=${quoteValue(mtsId)}` })}>Show in queue</a>
            )}
          </p>
        )}
      </div>
      <Time ms={result['time-ms']} />
    </li>
  );
}

function Summary({ message, results }: { message: Api.TrackedMessage; results: Result[] }) {
  const shown = worstFirst(results).slice(0, RECIPIENTS_MOST);
  const rest = results.length - shown.length + (message['more-recipients'] ?? 0);
  const facts = {
    From: shortAddress(message.originator),
    'MTS identifier': message['mts-id'],
    'Content identifier': message['content-id'],
    'ATS message': message.ats && `${message.ats}, filed ${message.filed}`,
    'Priority and size':
      message['content-length'] !== undefined &&
      `${message.priority} ${message.kind ?? ''}, ${size(message['content-length'] ?? 0)}`,
  };
  return (
    <>
      <Label of={message} />
      <Facts facts={facts} />
      <Section title="Recipients">
        <ul class="track-recipients">
          {shown.map((result) => (
            <Recipient key={result.address} result={result} mtsId={message['mts-id']} />
          ))}
        </ul>
        {rest > 0 && <p class="dim">{count(rest)} more are in the CSV file.</p>}
      </Section>
    </>
  );
}

function PeerEvents({ peer, filter, steps }: { peer: string; filter: string; steps: number }) {
  const items = useApi(
    'GET /v1/events/search',
    { peer, query: { filter, limit: 5 } },
    { on: [steps], every: 10_000 },
  ).data?.items;
  if (!items?.length) return null;
  return (
    <Section title={`Events at ${peer}`}>
      {items.map((event) => (
        <p key={event.seq} class="track-event">
          <span class="dim">{event.number}</span> <Text>{sentence(event)}</Text>
        </p>
      ))}
    </Section>
  );
}

async function exportSteps({ steps, message, results }: History): Promise<void> {
  const query = { 'mts-id': message?.['mts-id'], 'all-recipients': true };
  const whole = message?.['more-recipients'] && (await call('GET /v1/track/search', { query }));
  const all = [...((whole && whole.items.at(-1)?.recipients) || []), ...results];
  const outcomes = new Map(all.map(({ address, outcome }) => [address, outcome]));
  downloadCsv('message.csv', [
    ['time', 'mta', 'mts-id', 'action', 'recipient', 'text', 'outcome'],
    ...steps.flatMap((step) =>
      (step.detail.recipients ?? [step.detail.address]).map((address) => [
        iso(step['time-ms']),
        step.mta,
        step['mts-id'],
        step.action,
        address,
        stepOf(step)[1],
        outcomes.get(address ?? ''),
      ]),
    ),
  ]);
}

/** `title` is its subject, if the search that found it has told that. */
export function TrackedMessage({ mtsId, title }: { mtsId: string; title?: string }) {
  const found = useHistory(mtsId);
  const known = found.data?.steps.length ? found.data : undefined;
  const subject = known?.steps[0]?.detail.subject;
  return (
    <>
      <PageHead
        title={title || localId(mtsId)}
        up={{ href: withParams({ id: '' }), label: 'Track' }}
      >
        {known && <Copy label="Copy for partner support" text={() => hotlineText(known)} />}
        {known && <Button onClick={() => exportSteps(known)}>Export CSV</Button>}
      </PageHead>
      <Loaded resource={found}>
        {(history) => (
          <>
            {history.message && <Summary message={history.message} results={history.results} />}
            {subject && (
              <a href={withParams({ id: subject })}>This is a report: track the original message</a>
            )}
            <Section title="Delivery history">
              <Steps history={history} />
            </Section>
            {history.all.map(({ mta, peer, records }) =>
              !records.length ? null : peer ? (
                <PeerEvents
                  key={mta}
                  peer={peer}
                  filter={eventFilter(history)}
                  steps={records.length}
                />
              ) : (
                <Section key={mta} title={`Events at ${mta}`}>
                  <RecentEvents filter={eventFilter(history)} />
                </Section>
              ),
            )}
          </>
        )}
      </Loaded>
    </>
  );
}
