// SPDX-License-Identifier: Apache-2.0
// The types of the API for statistics over time. common.d.ts says how these files are used.
declare namespace Api {
  /** Value i is about the step that begins at from-ms + i * step-s * 1000. */
  interface Series {
    'from-ms': Instant;
    'step-s': Integer;
    points: Integer;
    /** Within each step: received, sent; of the whole MTA also submitted, delivered, non-delivered. */
    counts: Record<string, Integer[]>;
    /** queued, associations; of the whole MTA also disk-free (MiB; null while the MTA was idle). */
    levels: Record<
      string,
      { min: (Integer | null)[]; mean: (number | null)[]; max: (Integer | null)[] }
    >;
  }

  interface PartnerTraffic {
    connector: Dn;
    name: string;
    removed: boolean;
    /** Some records are damaged, or of release 0.3, which counted only received and sent. */
    partial: boolean;
    /** Messages, reports and probes, and their octets with the envelopes. */
    received: Integer;
    sent: Integer;
    'octets-in': Integer;
    'octets-out': Integer;
    /** Calls and transfers that have failed. */
    'failures-in': Integer;
    'failures-out': Integer;
    /** Recipients not delivered: of its mail on arrival, and of mail for it. */
    rejected: Integer;
    returned: Integer;
    /** Recipients for which it has sent us a non-delivery report. */
    bounced: Integer;
    /** From the arrival here, or the end of a deferral, until the partner has taken it. */
    'mean-delay-ms'?: Integer;
    'longest-delay-ms'?: Integer;
    /** The beginning of the hour with the most received and sent (RFC 3339), and their number. */
    'peak-hour'?: string;
    'peak-messages': Integer;
  }

  interface Traffic {
    /** YYYY-MM, in UTC */
    month: string;
    partners: PartnerTraffic[];
    /** Of these partners together, for each hour of the month so far. */
    hours: { received: Integer[]; sent: Integer[] };
  }

  interface Routes {
    'GET /v1/series': { answer: Series };
    'GET /v1/traffic': { answer: Traffic };
  }
}
