// SPDX-License-Identifier: Apache-2.0
import { call } from '../../api';
import { now } from '../../clock';
import { useLoad, type Resource } from '../../resource';

export const HOUR_MS = 3_600_000;

/** The last `spanMs` of a connector, or of the whole MTA. Longer periods are renewed less often. */
export function useSeries(
  spanMs: number,
  points: number,
  connector?: Api.Dn,
): Resource<Api.Series> {
  return useLoad(
    `${spanMs} ${connector}`,
    (signal) => {
      const to = Math.round(now.peek()) + 1000;
      return call('GET /v1/series', {
        query: { connector, from: to - spanMs, to, points },
        signal,
      });
    },
    { every: Math.max(5000, spanMs / 5000) },
  );
}
