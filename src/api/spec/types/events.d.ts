// SPDX-License-Identifier: Apache-2.0
// The types of the API for the event log and for tracking messages. common.d.ts says how these
// files are used.
declare namespace Api {
  type Severity = 'debug' | 'info' | 'warning' | 'error';

  interface EventKind {
    number: Integer;
    name: string;
    severity: Severity;
    category: string;
    /** The event text. In the catalogue, it contains {field} placeholders. */
    text: string;
    /** What the operator should do. */
    action?: string;
  }

  interface LoggedEvent extends EventKind {
    /** The event's sequence number in the store, starting at 1. */
    seq: Integer;
    /** ISO 8601, in UTC. */
    time: string;
    /** With a shared store: the node that logged the event. */
    node?: string;
    fields: Record<string, string | Integer | boolean>;
  }

  /** A record of who acknowledged events, or who they are assigned to. */
  interface EventNote {
    user: string;
    'time-ms': Instant;
    comment?: string;
    'up-to'?: Integer;
    'quiet-until-ms'?: Instant;
  }

  interface Event extends LoggedEvent {
    /**
     * A short form of the text, without the MTS identifier and with names instead of DNs and
     * addresses.
     */
    summary?: string;
    'time-ms': Instant;
    /** The value of fields.item as text, because JavaScript would round the number. */
    'item-id'?: Id;
    acknowledged?: EventNote;
    taken?: EventNote;
    /** Similar events are treated as acknowledged until this time. */
    'quiet-until-ms'?: Instant;
  }

  /** A group of events with the same number and connector. */
  interface EventGroup {
    count: Integer;
    unacknowledged: Integer;
    'first-ms': Instant;
    last: Event;
  }

  interface TrackDetail {
    /** The MTS identifier of a receipt or non-receipt notification. */
    notification?: string;
    /** A description of the format that the body of this copy was converted to. */
    converted?: string;
    /**
     * The security labels of the envelope and heading, as text. label-as-text lists the labels that
     * a copy carries only as text, and label-dropped lists those that were removed.
     */
    'security-label'?: string;
    'label-as-text'?: string;
    'label-dropped'?: string;
    /** True if the envelope signature was removed for these recipients. */
    'signature-removed'?: boolean;
    /**
     * True if this copy will be lost if the remote MTA runs PP. If PP is detected later, a
     * "discarded" record is added.
     */
    'unreadable-for-pp'?: boolean;
    /** True if a copy may have left earlier, so that no failure of these recipients is resend-safe. */
    'in-doubt'?: boolean;
    /** The priority of an ATS message. */
    ats?: string;
    filed?: string;
    kind?: string;
    originator?: string;
    /** Absent if the priority is normal. */
    priority?: Priority;
    'content-id'?: string;
    'content-length'?: Integer;
    'content-type'?: string;
    /** Domain, arrival time and routing action of the last element of the trace. */
    'last-trace'?: string;
    /**
     * The type of a locally generated report. `recipients` lists the recipients reported with this
     * type.
     */
    'report-type'?: 'delivery' | 'non-delivery';
    destination?: string;
    /** Up to 100 recipients. Any others are listed in additional records. */
    recipients?: string[];
    /**
     * The indexes in `recipients` of the recipients for which the submission requested a delivery
     * report.
     */
    'report-requests'?: Integer[];
    /** In an arrival: the recipient numbers of `recipients`, unless they are 1, 2, 3 and so on. */
    numbers?: Integer[];
    /** Whether a report is about a member of a distribution list. Absent if this is not known. */
    'list-member'?: boolean;
    /** In a report on a member: the address of the first list that was expanded. */
    'via-list'?: string;
    /** In a report: the recipient has a redirection history. */
    redirected?: true;
    /** In a delivery report: a gateway has passed the message to a system that confirms nothing. */
    handover?: true;
    address?: string;
    /** The recipient number of `address` in the envelope. */
    recipient?: Integer;
    /**
     * The address that the message was redirected to. In a report, `intended` is the recipient that
     * the originator specified.
     */
    to?: string;
    intended?: string;
    from?: Dn;
    connector?: Dn;
    mailbox?: Dn;
    list?: Dn;
    members?: Integer;
    /** In an expansion: no delivery report of the list stands for those of its members. */
    unconfirmed?: true;
    /** The mailbox or list for which a duplicate was suppressed, or that a probe reached. */
    object?: Dn;
    user?: string;
    /** The protocol that the user agent used to submit, cancel or retrieve the message. */
    protocol?: 'P3' | 'P7';
    reason?: string;
    diagnostic?: string;
    detail?: string;
    why?: string;
    /**
     * The MTS identifier of the report on this message. For a report, `subject` is the MTS
     * identifier of the original message.
     */
    report?: string;
    subject?: string;
    gateway?: Dn;
    /** The reply from the non-X.400 system, or the reason why the gateway rejected the message. */
    reply?: string;
    /** For rejected mail: the stage at which it was rejected. `client` is the sending host. */
    stage?: string;
    client?: string;
    /** The actual time of the step, if the gateway reported it late. */
    'happened-ms'?: Instant;
  }

  interface TrackRecord {
    'mts-id': string;
    'time-ms': Instant;
    action: string;
    detail: TrackDetail;
    /** A one-sentence description of the step. */
    text?: string;
    tone?: Tone;
  }

  interface TrackedRecipient {
    address: string;
    /** A local list has the outcome of its members, and a redirected recipient that of its target. */
    outcome: DeliveryState;
    /** The last step, if it says more than the outcome. */
    step?:
      | 'held'
      | 'redirected'
      | 'expanded'
      | 'refused'
      | 'returned'
      | 'deleted'
      | 'cancelled'
      | 'dead-letter';
    /** The sender did not specify this recipient; a list or a redirection has added it. */
    added?: true;
    /** As in TrackDetail. */
    'unreadable-for-pp'?: boolean;
    'time-ms'?: Instant;
    /** The connector, mailbox, operator, new address, or reason/diagnostic. */
    detail?: string;
    connector?: Dn;
    /** The non-delivery reason. reason and diagnostic use the names defined in X.411. */
    reason?: string;
    diagnostic?: string;
    cause?: Cause;
    /** Supplementary information from the MTA that reported the failure. */
    why?: string;
    /**
     * The last response recorded by a gateway for this recipient, such as a mail server's reply.
     */
    reply?: string;
    /** MTS identifier of the report that another MTA sent. */
    report?: string;
    'report-requested'?: true;
    /** The report that decided the outcome names this other address, such as an alias's target. */
    'reported-for'?: string;
    /** A member of this list has failed. The outcome can still be pending. */
    'member-failed'?: true;
    /** As in RecipientStatus. */
    handover?: true;
    'resend-safe'?: true;
    /**
     * The filter names this recipient. Omitted if the message has only one recipient, or the filter
     * tests outcomes or has a word without a field name.
     */
    matches?: true;
    /** The time at which the report became overdue. */
    'overdue-ms'?: Instant;
  }

  interface TrackedMessage {
    'mts-id': string;
    'security-label'?: string;
    /** The priority and the filing time of an ATS message. */
    ats?: string;
    filed?: string;
    'time-ms': Instant;
    kind?: string;
    priority: Priority;
    originator?: string;
    'content-id'?: string;
    'content-length'?: Integer;
    'content-type'?: string;
    'last-trace'?: string;
    /** The connector that the message arrived on. Same as `source`. */
    from?: Dn;
    source?: Dn;
    /**
     * For a report: the MTS identifier of the original message. A report's only recipient is its
     * destination.
     */
    'subject-mts-id'?: string;
    /** The user who submitted the message. */
    user?: string;
    /* subject and ipm are present only if the filter uses them or the subjects parameter requests
     * them. Both require permission to read message contents. */
    subject?: string;
    /** The local part of this-IPM. */
    ipm?: string;
    /**
     * The EDI control references, such as "4711, 4712". Returned under the same conditions as ipm.
     */
    reference?: string;
    /** The outcome of all recipients together. */
    outcome: DeliveryState;
    /** The number of recipients that the sender specified. */
    'recipient-count': Integer;
    /** The number of recipients and list members whose copy has failed. */
    failures?: Integer;
    recipients: TrackedRecipient[];
    /** The number of recipients omitted. Without all-recipients, a search lists 1000. */
    'more-recipients'?: Integer;
  }

  /** A sentence that is present if the requested period begins before the oldest kept record. */
  type ExpiryNotice = string;

  /**
   * A search may return early to limit its run time. Keep requesting pages until `next` is null.
   * A page that returns early has reached-ms, the time back to which records were searched.
   */
  interface Routes {
    'GET /v1/track': {
      answer:
        | TrackRecord[]
        | {
            messages: TrackedMessage[];
            'retention-days': Integer;
            notice?: ExpiryNotice;
            next: Integer | null;
            'reached-ms'?: Instant;
            hints?: Hints;
          };
    };
    'GET /v1/track/search': {
      answer: {
        items: TrackedMessage[];
        'retention-days': Integer;
        notice?: ExpiryNotice;
        hints?: Hints;
        next: Integer | null;
        'reached-ms'?: Instant;
      };
    };
    'GET /v1/track/fields': { answer: FilterField[] };
    'GET /v1/events': { answer: LoggedEvent[] };
    'GET /v1/events/search': {
      answer: {
        items: Event[];
        newest: Integer;
        next: Integer | null;
        'reached-ms'?: Instant;
        hints?: Hints;
      };
    };
    /** A group may appear again on the next page. In that case, add up its counts. */
    'GET /v1/events/groups': {
      answer: {
        items: EventGroup[];
        hints?: Hints;
        newest: Integer;
        next: Integer | null;
        'reached-ms'?: Instant;
      };
    };
    'GET /v1/events/fields': { answer: FilterField[] };
    'GET /v1/events/catalogue': { answer: EventKind[] };
    'GET /v1/events/{id}': { answer: Event };
    /**
     * `events` contains sequence numbers. quiet-s suppresses alerts for similar events for that
     * many seconds; 0 ends the suppression.
     */
    'POST /v1/events/ack': {
      body: { events: Integer[]; comment?: string; 'quiet-s'?: Integer };
      answer: { groups: Integer };
    };
    /** Set `take` to false to unassign the events. */
    'POST /v1/events/take': {
      body: { events: Integer[]; comment?: string; take?: boolean };
      answer: { groups: Integer };
    };
  }
}
