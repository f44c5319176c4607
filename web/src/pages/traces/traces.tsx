// SPDX-License-Identifier: Apache-2.0
// The protocol traces that are running or stored, newest first.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { count, nameOf, size } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { relative } from '../../time.ts';
import {
  Button,
  CopyAsCtl,
  Empty,
  Grid,
  Loaded,
  Notice,
  PageHead,
  State,
  type Column,
} from '../../ui/index.ts';
import { downloadTrace, TRACE_RIGHTS } from './files.ts';
import { StartTraceDialog } from './start.tsx';

/** A trace with one entry per node. Fields that all nodes share are read from `first`. */
interface Row {
  first: Api.Trace;
  entries: Api.Trace[];
}

const ENDS = {
  stopped: ['off', 'stopped'],
  'size-limit': ['off', 'size limit'],
  'time-limit': ['off', 'time limit'],
  'disk-full': ['warn', 'disk full'],
  'disk-slow': ['warn', 'disk too slow'],
  'write-error': ['warn', 'write error'],
} as const;

function rowsOf(traces: readonly Api.Trace[]): Row[] {
  const rows = new Map<string, Row>();
  for (const trace of traces) {
    const row = rows.get(trace.name) ?? { first: trace, entries: [] };
    row.entries.push(trace);
    rows.set(trace.name, row);
  }
  const time = ({ first }: Row) => first['started-ms'] ?? first['ended-ms'] ?? 0;
  return [...rows.values()].sort((a, b) => time(b) - time(a));
}

const isRunning = ({ entries }: Row) => entries.some(({ state }) => state === 'running');
const total = ({ entries }: Row, member: 'size' | 'connections') =>
  entries.reduce((sum, entry) => sum + (entry[member] ?? 0), 0);

function TraceState({ row }: { row: Row }) {
  const { state } = row.entries.find((entry) => entry.state !== 'stopped') ?? row.first;
  if (state === 'running' || isRunning(row)) return <State tone="ok">recording</State>;
  return <State tone={ENDS[state][0]}>{ENDS[state][1]}</State>;
}

function subjectOf({ first }: Row): string {
  if (first.connector) return nameOf(first.connector);
  return first.address ?? (first['ping-tag'] ? 'connection test' : '–');
}

function timeLeft(row: Row): string {
  const [verb, ms] = isRunning(row)
    ? ['stops', row.first['until-ms']]
    : ['expires', row.first['expires-ms']];
  return ms ? `${verb} ${relative(ms, Date.now())}` : '–';
}

function Actions({ row, onChange }: { row: Row; onChange: () => void }) {
  const { name } = row.first;
  const change = (route: 'POST /v1/traces/stop' | 'DELETE /v1/traces') => () =>
    call(route, { query: { name } }).then(onChange);
  return (
    <>
      <Button small need={TRACE_RIGHTS} onClick={() => downloadTrace(name, row.entries)}>
        Download
      </Button>{' '}
      {isRunning(row) ? (
        <Button key="stop" small need="operate" onClick={change('POST /v1/traces/stop')}>
          Stop
        </Button>
      ) : (
        <Button key="delete" small need={TRACE_RIGHTS} onClick={change('DELETE /v1/traces')}>
          Delete
        </Button>
      )}
    </>
  );
}

const columnsWith = (onChange: () => void): Column<Row>[] => [
  { title: 'State', width: 120, cell: (row) => <TraceState row={row} /> },
  { title: 'Name', width: 160, grow: 3, cell: ({ first }) => first.name },
  { title: 'Target', width: 110, grow: 2, optional: true, cell: subjectOf },
  { title: 'Size', width: 80, numeric: true, cell: (row) => size(total(row, 'size')) },
  {
    title: 'Connections',
    width: 110,
    numeric: true,
    optional: true,
    cell: (row) => (row.first.connections === undefined ? '–' : count(total(row, 'connections'))),
  },
  { title: 'Time left', width: 140, optional: true, cell: timeLeft },
  { title: 'Actions', width: 180, cell: (row) => <Actions {...{ row, onChange }} /> },
];

export default function Traces() {
  const list = useApi('GET /v1/traces', {}, { every: 2000 });
  const rows = rowsOf(list.data ?? []);
  const [starting, setStarting] = useState(false);
  return (
    <>
      <PageHead title="Protocol traces">
        <CopyAsCtl args={['trace', 'list']} />
        <Button kind="primary" need={TRACE_RIGHTS} onClick={() => setStarting(true)}>
          Start a trace…
        </Button>
      </PageHead>
      {starting && <StartTraceDialog onStarted={list.reload} onClose={() => setStarting(false)} />}
      {rows.some((row) => isRunning(row) && !total(row, 'connections')) && (
        <Notice tone="off">
          A running trace has not recorded anything yet, because only new connections are recorded.
          If the connector is already connected, open its page and choose More, then Close
          associations.
        </Notice>
      )}
      <Loaded resource={list}>
        {() => (
          <Grid
            main
            label="Protocol traces"
            columns={columnsWith(list.reload)}
            rows={rows}
            id={({ first }) => first.name}
            empty={
              <Empty title="There are no traces">
                A trace captures the traffic of a connector or a client, including traffic inside
                TLS. Open the file with Wireshark or x400dump.
              </Empty>
            }
          />
        )}
      </Loaded>
    </>
  );
}
