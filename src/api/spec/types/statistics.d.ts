// SPDX-License-Identifier: Apache-2.0
// The types of the API for statistics over time. common.d.ts says how these files are used.
declare namespace Api {
  /** A time series. Value i covers the interval that starts at from-ms + i * step-s * 1000. */
  interface Series {
    'from-ms': Instant;
    'step-s': Integer;
    points: Integer;
    /**
     * Counts per interval: received and sent. Series for the whole MTA also include submitted,
     * delivered, non-delivered (recipients that failed here) and bounced (recipients for which a
     * partner sent a non-delivery report).
     */
    counts: Record<string, Integer[]>;
    /**
     * Gauges: queued and associations. Series for the whole MTA also include disk-free (in MiB;
     * null while the MTA was idle).
     */
    levels: Record<
      string,
      {
        min: (Integer | null)[];
        mean: (number | null)[];
        max: (Integer | null)[];
      }
    >;
  }

  interface PeakDay {
    /** The day (YYYY-MM-DD, in UTC) with the most messages received and sent, and their number. */
    'peak-day'?: string;
    'peak-day-messages': Integer;
  }

  interface PartnerTraffic extends PeakDay {
    connector: Dn;
    name: string;
    removed: boolean;
    /** True if some records are damaged, or have only the counts of received and sent mail. */
    partial: boolean;
    /**
     * received and sent count messages, reports and probes. octets-in and octets-out are their
     * sizes in bytes, including envelopes.
     */
    received: Integer;
    sent: Integer;
    'octets-in': Integer;
    'octets-out': Integer;
    /**
     * Messages by the priority of their envelope. Reports, probes, and traffic that was recorded
     * without priorities are not included.
     */
    'urgent-in': Integer;
    'normal-in': Integer;
    'non-urgent-in': Integer;
    'urgent-out': Integer;
    'normal-out': Integer;
    'non-urgent-out': Integer;
    /** The number of failed inbound connections and transfers. */
    'failures-in': Integer;
    'failures-out': Integer;
    /**
     * The number of recipients rejected on arrival in mail from the partner. `returned` counts
     * undeliverable recipients in mail to the partner.
     */
    rejected: Integer;
    returned: Integer;
    /** The number of recipients for which the partner sent a non-delivery report. */
    bounced: Integer;
    /**
     * The mean time from arrival at this MTA, or from the deferred delivery time, until the partner
     * accepted the message.
     */
    'mean-delay-ms'?: Integer;
    'longest-delay-ms'?: Integer;
    /**
     * The start of the busiest hour (RFC 3339). peak-messages is the number of messages received
     * and sent in that hour.
     */
    'peak-hour'?: string;
    'peak-messages': Integer;
  }

  interface Traffic extends PeakDay {
    /** YYYY-MM, in UTC */
    month: string;
    partners: PartnerTraffic[];
    /** The totals for the listed partners, for each hour of the month so far. */
    hours: { received: Integer[]; sent: Integer[] };
  }

  interface ShiftLine {
    /** For an alert, its start, which may be before the period. */
    'time-ms': Instant;
    /** For an alert, the highest severity that it has reached. */
    severity?: AlertSeverity;
    /** The severity of an alert, the number and count of an event, or the operator. */
    subject: string;
    text: string;
    /** For example, how long an alert lasted, or the alert that a comment is about. */
    note: string;
    /** True for an alert that is still open, or for events that are not acknowledged. */
    open?: boolean;
    'mts-id'?: string;
  }

  interface ShiftPart {
    name: 'alerts' | 'warnings' | 'actions' | 'comments';
    title: string;
    /** A filter for the events that the lines are made from. */
    filter: string;
    /** The most important lines first, and otherwise the newest. */
    lines: ShiftLine[];
    /** True if there were too many lines, and some are omitted. */
    cut: boolean;
  }

  interface ShiftReport {
    /**
     * The period, which includes from-ms but not to-ms. Both are rounded down to the minute, or to
     * the hour if the period began more than 31 days ago.
     */
    'from-ms': Instant;
    'to-ms': Instant;
    /**
     * received, submitted, sent, delivered, not-delivered, bounced-here, bounced-at-partners and
     * most-queued. Deliveries and bounces count recipients.
     */
    figures: { name: string; title: string; value: Integer }[];
    parts: ShiftPart[];
    /** A sentence that says why the report is incomplete. */
    caveat?: string;
  }

  interface Routes {
    'GET /v1/shift-report': { answer: ShiftReport };
    'GET /v1/series': { answer: Series };
    'GET /v1/traffic': { answer: Traffic };
  }
}
