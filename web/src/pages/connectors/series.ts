// SPDX-License-Identifier: Apache-2.0
// Traffic and queue lengths over time, and the period in which they are best seen.
import { call } from '../../api.ts';
import { now } from '../../clock.ts';
import { live } from '../../live.ts';
import { useLoad, type Resource } from '../../resource.ts';
import { firstActivity } from '../../ui/plot-scale.ts';

export const HOUR_MS = 3_600_000;
const LONGEST_FITTED_MS = 6 * HOUR_MS;
/** A line shows that it rises only if some of the quiet before is seen too. */
const MARGIN_S = 30;
const FITTED_MS = [2, 5, 10, 20, 30, 60, 120, 180].map((minutes) => minutes * 60_000);

/**
 * The last `spanMs` of a connector, or of the whole MTA; 0 loads nothing. Longer periods are renewed
 * less often.
 */
export function useSeries(
  spanMs: number,
  points: number,
  connector?: Api.Dn,
): Resource<Api.Series> {
  return useLoad(
    spanMs ? `${spanMs} ${connector}` : null,
    (signal) => {
      const to = Math.round(now.peek()) + 1000;
      return call('GET /v1/series', {
        query: { connector, from: to - spanMs, to, points },
        signal,
      });
    },
    { every: Math.max(5000, spanMs / 1440) },
  );
}

function fittedSpan({ counts, levels, points, 'step-s': stepS }: Api.Series): number {
  const first = firstActivity([
    ...Object.values(counts),
    levels.queued?.max ?? [],
    levels.associations?.max ?? [],
  ]);
  const uptimeS = live.status.peek()?.['uptime-s'] ?? 0;
  const busyS = first === undefined ? uptimeS : (points - first) * stepS;
  // Steps are coarse, so the start of the MTA tells better when traffic began, if it is near.
  const ageS = busyS - 2 * stepS < uptimeS ? Math.min(busyS, uptimeS) : busyS;
  return FITTED_MS.find((span) => span > (ageS + MARGIN_S) * 1000) ?? LONGEST_FITTED_MS;
}

/**
 * The shortest period that has all the traffic of the last six hours, so that a new MTA or
 * connector shows its first minutes and not one spike at the edge. 0 until that is known.
 */
export function useFittedSpan(connector?: Api.Dn): number {
  const { data, error } = useSeries(LONGEST_FITTED_MS, 181, connector);
  if (data) return fittedSpan(data);
  return error ? LONGEST_FITTED_MS : 0;
}
