// SPDX-License-Identifier: Apache-2.0
// One time line over this MTA and its peers, with a lane for each.
import { count, plural } from '../../format.ts';
import { duration } from '../../time.ts';
import { Empty, Loaded, Notice, Shape, Text, Time } from '../../ui/index.ts';
import { useHistory, type History } from './history.ts';
import './track.css';
import { stepOf } from './words.ts';

const STEPS_MOST = 200;

const elapsed = (ms: number) => (ms < 10_000 ? `${(ms / 1000).toFixed(3)} s` : duration(ms));

export function Retention({ days }: { days?: number }) {
  return (
    <>
      Tracking records are kept for {plural(days ?? 0, 'day')}. Times in filters are in UTC,
      according to the MTA's clock.
    </>
  );
}

function Lanes({ steps }: Pick<History, 'steps'>) {
  const lanes = [...new Set(steps.map(({ mta }) => mta))];
  const begin = steps[0]?.['time-ms'] ?? 0;
  return (
    <table class="track-line" aria-label="Timeline">
      <thead>
        <tr>
          <th>Time</th>
          {lanes.map((mta) => (
            <th key={mta} class="track-lane">
              <Text>{mta}</Text>
            </th>
          ))}
          <th class="track-what">Event</th>
          <th class="numeric">Elapsed</th>
        </tr>
      </thead>
      <tbody>
        {steps.slice(0, STEPS_MOST).map((step, index) => {
          const [tone, text] = stepOf(step);
          return (
            <tr key={index}>
              <td>
                <Time ms={step['time-ms']} precision="ms" />
              </td>
              {lanes.map((mta) => (
                <td key={mta} class="track-lane">
                  {mta === step.mta && (
                    <span role="img" aria-label={`at ${mta}`}>
                      <Shape tone={tone} />
                    </span>
                  )}
                </td>
              ))}
              <td class="track-what">
                <Text>{text}</Text>
              </td>
              <td class="numeric dim">{index > 0 && elapsed(step['time-ms'] - begin)}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

export function Steps({ history: { all, steps } }: { history: History }) {
  return (
    <>
      {steps.length ? (
        <Lanes steps={steps} />
      ) : (
        <Empty title="No tracking records found for this message">
          <Retention days={all[0]?.days} />
        </Empty>
      )}
      {steps.length > STEPS_MOST && (
        <p class="dim">{count(steps.length - STEPS_MOST)} more steps are in the CSV file.</p>
      )}
      {steps.some(({ mta }) => mta !== steps[0]?.mta) && (
        <small>
          Times come from each MTA’s own clock. An MTA records “sent” when the next MTA confirms the
          transfer.
        </small>
      )}
      {all.map(
        ({ mta, failure }) =>
          failure && (
            <Notice key={mta} tone="warn">
              <Text>{`Cannot query ${mta}: ${failure}`}</Text>
            </Notice>
          ),
      )}
    </>
  );
}

/** With `follow` it grows by itself until every recipient has a final outcome. */
export function TimeLine({ mtsId, follow = false }: { mtsId: string; follow?: boolean }) {
  return (
    <Loaded resource={useHistory(mtsId, follow)}>{(history) => <Steps history={history} />}</Loaded>
  );
}
