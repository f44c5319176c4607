// SPDX-License-Identifier: Apache-2.0
// A table of alerts, with one row for each fault.
import { useRef, useState } from 'preact/hooks';
import { severityOf, type Alert } from '../../alert-rows.ts';
import { now } from '../../clock.ts';
import { paused } from '../../live.ts';
import { Button, Section } from '../../ui/index.ts';
import { keepOrder, type Line } from '../../ui/grid-order.ts';
import { AlertRow } from './alert-row.tsx';
import type { ShowDialog } from './offers.tsx';

/** If the mouse has not moved for this long, assume that the user is not about to click. */
const RESTING_MS = 5000;

const isNeverFolded = (alert: Alert) =>
  severityOf(alert) === 'critical' || alert.event?.severity === 'error';

/** While `steady` is set, keeps the row order to prevent misclicks. New rows are appended. */
function useSteadyOrder(alerts: readonly Alert[], steady: boolean) {
  const shown = useRef<Line<Alert>[]>([]);
  const fresh = alerts.map((row) => ({ id: row.id, row }));
  const { lines } = keepOrder(steady ? shown.current : [], fresh);
  shown.current = [...lines, ...fresh.filter((line) => !lines.includes(line))];
  return shown.current;
}

export function Alerts(props: {
  title: string;
  alerts: readonly Alert[];
  foldAt: number;
  show: ShowDialog;
}) {
  const movedMs = useRef(0);
  const lines = useSteadyOrder(
    props.alerts,
    paused.value || now.value - movedMs.current < RESTING_MS,
  );
  const [unfolded, setUnfolded] = useState(false);
  if (!props.alerts.length) return null;
  const kept = lines.filter(({ row }, i) => i < props.foldAt || isNeverFolded(row));
  const fold = kept.length < lines.length && (
    <Button small kind="quiet" onClick={() => setUnfolded(!unfolded)}>
      {unfolded ? 'Show fewer' : `Show all ${lines.length}`}
    </Button>
  );
  return (
    <Section title={props.title} actions={fold}>
      <table
        onPointerMove={() => (movedMs.current = now.peek())}
        class="alerts"
        aria-label={props.title}
      >
        <thead>
          <tr>
            <th>Severity</th>
            <th>Description</th>
            <th>Since</th>
            <th>
              <span class="unseen">Acknowledgement</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {(unfolded ? lines : kept).map(({ id, row, gone }) => (
            <AlertRow key={id} alert={row} gone={gone} show={props.show} />
          ))}
        </tbody>
      </table>
    </Section>
  );
}
