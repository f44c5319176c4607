// SPDX-License-Identifier: Apache-2.0
// One fault in a table of alerts: what is wrong, how to fix it, and the events that it has caused.
import { withAddresses } from '../../address.ts';
import { isCleared, severityOf, toneOf, type Alert } from '../../alert-rows.ts';
import { count, withQuery } from '../../format.ts';
import { Age, State, Text, Time } from '../../ui/index.ts';
import { objectHref } from '../connectors/links.ts';
import { AcknowledgeAlert } from './acknowledge.tsx';
import { Offers, type ShowDialog } from './offers.tsx';

/** Capitalizes the first word, unless it is a program name such as "x400-admin". */
const asSentence = (text: string) =>
  withAddresses(text).replace(/^[a-z](?=[a-z-]*[ :])/, (first) => first.toUpperCase());

function Summary({ entry }: { entry: Api.Attention }) {
  const { event, count: times } = entry;
  const filter = entry.offers.find(({ action }) => action === 'events')?.with;
  return (
    <div>
      <Text>{asSentence(entry.summary ?? entry.text)}</Text>{' '}
      {event && (
        <span class="dim alert-event">
          ({times > 1 && `latest of ${count(times)} similar, `}
          <a href={withQuery('/events', { q: filter })}>
            {event.severity === 'error' && 'error '}event {event.number}
            {event.related && ` and ${event.related.length} more`}
          </a>
          )
        </span>
      )}
    </div>
  );
}

function pageOf({ rule, object }: Alert): string | undefined {
  if (rule.startsWith('backup')) return '/backup';
  return object && objectHref(object);
}

function Description({ alert }: { alert: Alert }) {
  const { rule } = alert;
  const href = pageOf(alert);
  // The headlines of these rules say nothing about the particular fault.
  if (['events', 'refused', 'more'].includes(rule)) return <Summary entry={alert} />;
  const headline = <Text>{alert.headline}</Text>;
  return (
    <>
      <div class="alert-headline">{href ? <a href={href}>{headline}</a> : headline}</div>
      {alert.event ? (
        <Summary entry={alert} />
      ) : (
        <div>
          <Text>{asSentence(alert.text)}</Text>
        </div>
      )}
    </>
  );
}

function Handling({ alert }: { alert: Alert }) {
  const { owner, comment, 'escalates-ms': escalatesMs } = alert;
  const who = owner && `${alert.event ? 'Assigned to' : 'Acknowledged by'} ${owner}`;
  const note = [who, comment].filter(Boolean).join(': ');
  return (
    <>
      {escalatesMs && (
        <div class="dim">
          Escalates by <Time ms={escalatesMs} precision="minute" age /> unless it is resolved.
        </div>
      )}
      {note && (
        <div class="dim">
          <Text>{note}</Text>
        </div>
      )}
    </>
  );
}

/** Symptoms such as late urgent mail are always shown. Events are collapsed. */
function Parts({ alert }: { alert: Alert }) {
  const symptoms = alert.parts.filter((part) => !part.event);
  const events = alert.parts.filter((part) => part.event);
  // The full text of a rejection lists what was compared with each connector.
  const rejections = [alert, ...events].filter(({ rule }) => rule === 'refused');
  return (
    <>
      {symptoms.map((part) => (
        <Summary key={part.id} entry={part} />
      ))}
      {events.length + rejections.length > 0 && (
        <details>
          <summary>{events.length ? 'Related events' : 'Details'}</summary>
          {events.map((part) => (
            <Summary key={part.id} entry={part} />
          ))}
          {rejections.map(({ id, text }) => (
            <div key={id} class="dim">
              <Text>{asSentence(text)}</Text>
            </div>
          ))}
        </details>
      )}
    </>
  );
}

interface AlertRowProps {
  alert: Alert;
  show: ShowDialog;
  /** The alert has been removed, but its row keeps its place while the mouse is over the table. */
  gone?: boolean;
}

export function AlertRow({ alert, show, gone }: AlertRowProps) {
  const isOpen = !isCleared(alert);
  return (
    <tr class={isOpen ? undefined : 'dim'} data-gone={gone || undefined}>
      <td>
        {isOpen ? (
          <State tone={toneOf(alert)}>{severityOf(alert)}</State>
        ) : (
          <State tone={alert.closed ? 'off' : 'ok'}>{alert.closed ?? 'cleared'}</State>
        )}
      </td>
      <td>
        <Description alert={alert} />
        <Handling alert={alert} />
        <Parts alert={alert} />
        {isOpen && <Offers alert={alert} show={show} />}
      </td>
      <td>
        <Time ms={alert['since-ms']} precision="minute" />{' '}
        {alert['solved-ms'] && (
          <span class="dim">
            until <Time ms={alert['solved-ms']} precision="minute" />
          </span>
        )}
        {isOpen && (
          <span class="dim alert-age">
            (<Age ms={alert['since-ms']} />)
          </span>
        )}
      </td>
      <td>{isOpen && alert.rule !== 'more' && <AcknowledgeAlert alert={alert} show={show} />}</td>
    </tr>
  );
}
