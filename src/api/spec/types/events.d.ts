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
    /** In the catalogue with {field} placeholders. */
    text: string;
    /** What the operator should do. */
    action?: string;
  }

  interface LoggedEvent extends EventKind {
    /** Counts the events of a store from 1. */
    seq: Integer;
    /** ISO 8601, in UTC. */
    time: string;
    /** With a shared store: at which node. */
    node?: string;
    fields: Record<string, string | Integer | boolean>;
  }

  /** Who acknowledged or took events. */
  interface EventNote {
    user: string;
    'time-ms': Instant;
    comment?: string;
    'up-to'?: Integer;
    'quiet-until-ms'?: Instant;
  }

  interface Event extends LoggedEvent {
    /** The text in short: without the MTS identifier, with names in place of DNs and addresses. */
    summary?: string;
    'time-ms': Instant;
    /** The value of fields.item as text, because JavaScript would round the number. */
    'item-id'?: Id;
    acknowledged?: EventNote;
    taken?: EventNote;
    /** Until then, similar events count as acknowledged. */
    'quiet-until-ms'?: Instant;
  }

  /** Similar events: those with the same number and connector. */
  interface EventGroup {
    count: Integer;
    unacknowledged: Integer;
    'first-ms': Instant;
    last: Event;
  }

  interface TrackDetail {
    /** The MTS identifier of a receipt or non-receipt notification. */
    notification?: string;
    /** What the body of the copy was converted to, in words. */
    converted?: string;
    /** In words: the labels of envelope and heading, and those that a copy has only as text, or not at all. */
    'security-label'?: string;
    'label-as-text'?: string;
    'label-dropped'?: string;
    /** A signature in the envelope does not reach these recipients. */
    'signature-removed'?: boolean;
    /** The copy is lost if the peer is PP. Once that is known, a record "discarded" follows. */
    'unreadable-for-pp'?: boolean;
    /** Of an ATS message. */
    ats?: string;
    filed?: string;
    kind?: string;
    originator?: string;
    /** Absent if normal. */
    priority?: Priority;
    'content-id'?: string;
    'content-length'?: Integer;
    'content-type'?: string;
    /** Domain, arrival time and routing action of the last element of the trace. */
    'last-trace'?: string;
    /** Of a report that was made here; recipients are those that it reports with this type. */
    'report-type'?: 'delivery' | 'non-delivery';
    destination?: string;
    /** At most 100. Further recipients are in further records. */
    recipients?: string[];
    /** Positions in recipients of those for whom a submission asked for a delivery report. */
    'report-requests'?: Integer[];
    address?: string;
    /** The number of that address in the envelope. */
    recipient?: Integer;
    /** Where it was redirected to; in a report, whom the originator had named. */
    to?: string;
    intended?: string;
    from?: Dn;
    connector?: Dn;
    mailbox?: Dn;
    list?: Dn;
    members?: Integer;
    /** The mailbox or list that gets no second copy, or that a probe has found. */
    object?: Dn;
    user?: string;
    /** By which a user agent has submitted, cancelled or taken it. */
    protocol?: 'P3' | 'P7';
    reason?: string;
    diagnostic?: string;
    detail?: string;
    why?: string;
    /** MTS identifiers: of the report on this message, and of the subject of this report. */
    report?: string;
    subject?: string;
    gateway?: Dn;
    /** What the gateway's other side has said, or why the gateway has refused the mail. */
    reply?: string;
    /** Of refused mail: when it was refused, and the host that offered it. */
    stage?: string;
    client?: string;
    /** When it happened, if the gateway has told it late. */
    'happened-ms'?: Instant;
  }

  interface TrackRecord {
    'mts-id': string;
    'time-ms': Instant;
    action: string;
    detail: TrackDetail;
    /** The step in a sentence. An MTA of release 0.2.0 gives neither. */
    text?: string;
    tone?: Tone;
  }

  type TrackOutcome =
    | 'on-its-way'
    | 'held'
    | 'sent'
    | 'redirected'
    | 'delivered'
    | 'expanded'
    | 'not-delivered'
    | 'refused'
    | 'returned'
    | 'deleted'
    | 'cancelled'
    | 'dead-letter';

  interface TrackedRecipient {
    address: string;
    outcome: TrackOutcome;
    /** As in TrackDetail. */
    'unreadable-for-pp'?: boolean;
    'time-ms'?: Instant;
    /** The connector, mailbox, operator, new address, or reason/diagnostic. */
    detail?: string;
    connector?: Dn;
    /** Names of X.411. */
    reason?: string;
    diagnostic?: string;
    cause?: Cause;
    /** What the MTA that gave up added in words. */
    why?: string;
    /** The last words about it at a gateway, such as the reply of a mail server. */
    reply?: string;
    /** MTS identifier of the report that another MTA sent. */
    report?: string;
    'report-requested'?: true;
    /** Since when the report is overdue. */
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
    /** The connector that it came from; source is the same. */
    from?: Dn;
    source?: Dn;
    /** Of a report, whose one recipient is its destination: what it is about. */
    'subject-mts-id'?: string;
    /** Who submitted it. */
    user?: string;
    /**
     * subject and ipm are present only if the filter looks at them or the parameter subjects asks
     * for them. Both take the right to read contents.
     */
    subject?: string;
    /** The local part of this-IPM. */
    ipm?: string;
    /** Its EDI control references, as in "4711, 4712". It is present when ipm is. */
    reference?: string;
    recipients: TrackedRecipient[];
    /** How many recipients there are beyond the 1000 that a search lists. */
    'more-recipients'?: Integer;
  }

  /** An answer also ends when the MTA has searched long enough: go on while next is a number. */
  interface Routes {
    'GET /v1/track': {
      answer: TrackRecord[] | { messages: TrackedMessage[]; next: Integer | null };
    };
    'GET /v1/track/search': {
      answer: { items: TrackedMessage[]; 'retention-days': Integer; next: Integer | null };
    };
    'GET /v1/track/fields': { answer: FilterField[] };
    'GET /v1/events': { answer: LoggedEvent[] };
    'GET /v1/events/search': { answer: { items: Event[]; newest: Integer; next: Integer | null } };
    /** A group may appear again in the next answer: add them up. */
    'GET /v1/events/groups': {
      answer: { items: EventGroup[]; newest: Integer; next: Integer | null };
    };
    'GET /v1/events/fields': { answer: FilterField[] };
    'GET /v1/events/catalogue': { answer: EventKind[] };
    'GET /v1/events/{id}': { answer: Event };
    /** events: the seq of each. quiet-s: no alert for similar ones for so long; 0 ends that. */
    'POST /v1/events/ack': {
      body: { events: Integer[]; comment?: string; 'quiet-s'?: Integer };
      answer: { groups: Integer };
    };
    /** take: false gives them back. */
    'POST /v1/events/take': {
      body: { events: Integer[]; comment?: string; take?: boolean };
      answer: { groups: Integer };
    };
  }
}
