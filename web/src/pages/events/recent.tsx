// SPDX-License-Identifier: Apache-2.0
import { Loaded, Text, Time } from '../../ui/index.ts';
import './events.css';
import { useEvents } from './follow.ts';
import { listHref, sentence, Severity } from './words.tsx';

/** The newest events that match, kept up to date. */
export function RecentEvents({ filter, limit = 5 }: { filter: string; limit?: number }) {
  return (
    <Loaded resource={useEvents(filter, false, limit)}>
      {({ items, next }) => (
        <div class="events-recent">
          {items.slice(0, limit).map(({ last: event }) => (
            <a key={event.seq} class="events-line" href={`/events/${event.seq}`}>
              <Time ms={event['time-ms']} /> <Severity of={event} />{' '}
              <span class="numeric">{event.number}</span>{' '}
              <span class="events-text">
                <Text>{sentence(event)}</Text>
              </span>
            </a>
          ))}
          {!items.length && (
            <p class="dim">
              {next
                ? 'No recent events match. Older events were not searched.'
                : 'No matching events.'}
            </p>
          )}
          {(next || items.length > limit) && (
            <p>
              <a href={listHref(filter)}>Show all</a>
            </p>
          )}
        </div>
      )}
    </Loaded>
  );
}
