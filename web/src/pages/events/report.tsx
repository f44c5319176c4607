// SPDX-License-Identifier: Apache-2.0
// The shift report. It prints on one page, because its entries share LINES lines of fixed height.
import { useLayoutEffect, useState } from 'preact/hooks';
import { withAddresses } from '../../address.ts';
import { SEVERITY_TONES } from '../../alert-rows.ts';
import { apiUrl, call } from '../../api.ts';
import { now } from '../../clock.ts';
import { count, localId, withQuery } from '../../format.ts';
import { live } from '../../live.ts';
import { useLoad } from '../../resource.ts';
import { param, setParams } from '../../router.ts';
import { iso } from '../../time.ts';
import {
  Button,
  Loaded,
  Notice,
  PageHead,
  Section,
  State,
  Text,
  TextField,
  Time,
} from '../../ui/index.ts';
import { listHref } from './words.tsx';

type Part = Api.ShiftPart;

const LINES = 32;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

const minuteText = (ms: number) => iso(ms).slice(0, 16);

/** How many lines each part may show: what short ones leave goes to the others. */
function share(parts: readonly Part[]): number {
  let most = LINES;
  while (parts.reduce((sum, { lines }) => sum + Math.min(lines.length, most), 0) > LINES) most--;
  return most;
}

/** The fewer the entries, the more lines each may take on paper. */
function linesEach(parts: readonly Part[] = []): number {
  const entries = parts.flatMap(({ lines }) => lines).length;
  return Math.max(1, Math.floor(LINES / (entries || 1)));
}

function Lines({ part: { title, filter, lines, cut }, most }: { part: Part; most: number }) {
  const rest = Math.max(0, lines.length - most);
  return (
    <Section title={title}>
      <table class="events-shift">
        <tbody>
          {lines
            .slice(0, most)
            .map(({ severity, subject, text, note, 'mts-id': id, ...line }, index) => (
              <tr key={index}>
                <td>
                  <Time ms={line['time-ms']} precision="minute" />
                </td>
                <td>
                  {severity ? (
                    <State tone={SEVERITY_TONES[severity]}>{subject}</State>
                  ) : (
                    <Text>{subject}</Text>
                  )}
                </td>
                <td>
                  <Text>{withAddresses(text) + (id ? ` · ${localId(id)}` : '')}</Text>
                </td>
                <td class="dim numeric">
                  <Text>{note}</Text>
                </td>
              </tr>
            ))}
        </tbody>
      </table>
      {!lines.length && !cut && <p class="dim">None.</p>}
      {(rest > 0 || cut) && (
        <a href={listHref(filter)}>{cut ? 'More' : `${count(rest)} more`} in the event log</a>
      )}
    </Section>
  );
}

/** A half-typed time has the value "". It stays in the field, and the report keeps its period. */
function Limit(props: { name: string; label: string; ms: number; wrong: boolean }) {
  const [text, setText] = useState('');
  useLayoutEffect(() => setText(minuteText(props.ms)), [props.ms]);
  function change(typed: string) {
    setText(typed);
    if (typed) setParams({ [props.name]: typed }, { replace: true });
  }
  return (
    <TextField
      type="datetime-local"
      label={props.label}
      max="9999-12-31T23:59"
      aria-invalid={props.wrong || !text}
      value={text}
      onChange={change}
    />
  );
}

function Period({ from, to, end }: { from: number; to: number; end: number }) {
  return (
    <div class="row control events-period">
      <Limit name="from" label="From (UTC)" ms={from} wrong={from >= to} />
      <Limit name="to" label="To (UTC)" ms={to} wrong={from >= to} />
      {[8, 12, 24].map((hours) => (
        <a
          key={hours}
          class="button quiet"
          href={withQuery('/events/report', { from: minuteText(end - hours * HOUR_MS) })}
        >
          Last {hours} h
        </a>
      ))}
    </div>
  );
}

export function ShiftReport() {
  // The clock is up to a second behind.
  const [end] = useState(() => Math.ceil((now.peek() + 2000) / MINUTE_MS) * MINUTE_MS);
  const to = Date.parse(`${param('to')}Z`) || end;
  const from = Date.parse(`${param('from')}Z`) || to - 8 * HOUR_MS;
  const query = { from, to };
  const shift = useLoad(from < to ? `${from} ${to}` : null, (signal) =>
    call('GET /v1/shift-report', { query, signal }),
  );
  const period = [shift.data?.['from-ms'] ?? from, shift.data?.['to-ms'] ?? to]
    .map((ms) => minuteText(ms).replace('T', ' '))
    .join(' to ');
  return (
    <div class="stack events-report" style={{ '--lines': String(linesEach(shift.data?.parts)) }}>
      <PageHead
        title="Shift report"
        note={`${live.status.value?.['mta-name'] ?? ''} · ${period} UTC`}
      >
        {shift.data && (
          <a
            class="button"
            href={apiUrl('/v1/shift-report/csv', { query })}
            download="shift-report.csv"
          >
            Export CSV
          </a>
        )}
        <Button kind="primary" disabled={!shift.data} onClick={() => print()}>
          Print
        </Button>
      </PageHead>
      <Period {...{ from, to, end }} />
      {from >= to && <Notice tone="bad">The shift must end after it begins.</Notice>}
      <Loaded resource={shift}>
        {({ figures, parts, caveat }) => (
          <>
            {caveat && <Notice tone="warn">{caveat}</Notice>}
            <dl class="card events-figures">
              {figures.map(({ name, title, value }) => (
                <div key={name}>
                  <dt class="dim">{title}</dt>
                  <dd>{count(value)}</dd>
                </div>
              ))}
            </dl>
            {parts.map((part) => (
              <Lines key={part.title} part={part} most={share(parts)} />
            ))}
            <div class="events-signatures">
              <span>Handed over by</span>
              <span>Taken over by</span>
            </div>
          </>
        )}
      </Loaded>
    </div>
  );
}
