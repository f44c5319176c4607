// SPDX-License-Identifier: Apache-2.0
// The types of the API for envelopes, reports, mailboxes and the archive. common.d.ts says how
// these files are used.
declare namespace Api {
  type ReportRequest = 'none' | 'non-delivery' | 'delivery';

  /** A global domain identifier. */
  interface TraceDomain {
    country: string;
    admd: string;
    prmd?: string;
  }

  interface TraceElement {
    domain: TraceDomain;
    /** In the internal trace only. */
    'mta-name'?: string;
    'arrival-ms': Instant | null;
    action: 'relayed' | 'rerouted';
    /** The domain or MTA that was tried before rerouting. */
    attempted?: TraceDomain | string;
    'deferred-ms'?: Instant;
    redirected?: true;
    'dl-operation'?: true;
  }

  interface Redirection {
    /** The recipient before this redirection. */
    intended: string;
    /** When the message was redirected. */
    'time-ms': Instant | null;
    /**
     * One of: deputy, alternate recipient, default recipient, directory look-up, alias, unknown.
     */
    reason: string;
  }

  interface EnvelopeRecipient {
    address: string;
    number: Integer;
    /** False if another MTA is responsible for this recipient. */
    responsible: boolean;
    report: ReportRequest;
    /** The name of a field that cannot be decoded. */
    malformed?: string;
    /** The redirection history, oldest first. */
    redirections?: Redirection[];
  }

  /** A plain-language explanation of why a message was not delivered. */
  interface Cause {
    /** What went wrong. */
    text: string;
    /** What to do about it. */
    advice: string;
    /**
     * Where to fix the problem: the route for the address, the connectors, or the server's
     * message-size-limit.
     */
    place?: 'route' | 'connectors' | 'message-size-limit';
  }

  /** The result for one recipient in a report. */
  interface ReportResult {
    /** The recipient's O/R address. */
    address: string;
    /** The recipient's position in the original envelope, starting at 1. */
    number: Integer;
    /** True if the message was delivered to this recipient. */
    delivered: boolean;
    /** When the message was delivered. */
    'delivery-ms'?: Instant | null;
    /** The delivery was to a system that confirms nothing, so a non-delivery report may follow. */
    handover?: true;
    /** The X.411 non-delivery reason code. */
    reason?: Integer;
    /** The name of the reason code. */
    'reason-text'?: string;
    /** The X.411 non-delivery diagnostic code. */
    diagnostic?: Integer;
    /** The name of the diagnostic code. */
    'diagnostic-text'?: string;
    /** An explanation of the failure for people. */
    cause?: Cause;
    /** Free text from the reporting MTA. */
    supplementary?: string;
    /** The recipient before a redirection. */
    intended?: string;
    /** The redirection history, oldest first. */
    redirections?: Redirection[];
    /**
     * For a queued report: true if the originator, and not only the originating MTA, requested this
     * result.
     */
    'for-originator'?: boolean;
  }

  /**
   * The envelope fields shown in listings. All fields are absent if the envelope cannot be decoded.
   */
  interface EnvelopeSummary {
    /** The security label as text, such as "SECRET, EXERCISE ONLY (policy 2.999.1, 1 category)". */
    'security-label'?: string;
    kind?: string;
    'mts-id'?: string;
    'content-length'?: Integer;
    originator?: string;
    priority?: Priority;
    'content-type'?: string;
    /**
     * A description of the content type, such as "EDI message (X.435)". Absent for interpersonal
     * messages.
     */
    'content-type-text'?: string;
    /** For a report: the MTS identifier of the original message or probe. */
    'subject-mts-id'?: string;
    results?: ReportResult[];
  }

  /** The envelope of a message or probe, or a report. */
  interface Envelope extends EnvelopeSummary {
    'arrival-ms'?: Instant;
    /** The connector or mailbox that the object came from. Empty if this MTA generated it. */
    source?: string;
    /** The same as source. */
    from?: string;
    recipients?: EnvelopeRecipient[];
    /** The destination of a report. */
    destination?: string;
    trace?: TraceElement[];
    'internal-trace'?: TraceElement[];
    extensions?: string[];
    /** Present if the envelope has an X.411 signature (extension 16, 18 or 19). */
    signature?: 'not checked';
    /** The security label's ExtensionField in base64, for reuse when replying or forwarding. */
    'security-label-field'?: string;
    /** The label's classification: 1 (unmarked) to 6 (top secret), or 7 for any other value. */
    'security-label-rank'?: number;
    /** For a mailbox entry: the security labels in the message content, as text. */
    'content-security-label'?: string;
    'disclose-recipients'?: boolean;
    'encoded-information-types'?: string[];
    /** The current encoded information types, if an MTA has converted the body. */
    'converted-information-types'?: string[];
    /** A human-readable form of converted-information-types. */
    converted?: string;
    'deferred-until-ms'?: Instant | null;
    'content-identifier'?: string;
    /**
     * The distribution lists that expanded the message (for a report, the original message), in
     * order.
     */
    'expansion-history'?: { address: string; 'time-ms': Instant | null }[];
    /** For a report: the distribution list that is forwarding the report to its owner. */
    'reporting-list'?: string;
    /** Why the object was quarantined. */
    problem?: string;
  }

  interface Mailbox {
    mailbox: Dn;
    name: string;
    'display-name'?: string;
    /** The mailbox's primary address. */
    address?: string;
    entries: Integer;
    unread: Integer;
    /** The total size of all message contents in bytes, if requested. */
    octets?: Integer;
    /** The quota in MiB: the mailbox's own, or the server's default if that applies. */
    'size-quota'?: Integer;
  }

  interface MailboxPage {
    hints?: Hints;
    items: Mailbox[];
    /** The total number of items on all pages, if requested. */
    total?: Integer;
    /** The cursor of the next page; null at the end. */
    next: string | null;
  }

  interface EntryId {
    /** The ID of the entry. */
    id: Id;
    /** The ID as a 64-bit integer. */
    entry: Integer;
  }

  interface EntryState extends EntryId {
    'delivered-ms': Instant;
    read: boolean;
  }

  interface EntrySummary extends EntryState, EnvelopeSummary {
    /** Only if the filter searches subjects or Message-IDs. */
    subject?: string;
  }

  interface Entry extends EntryState, Envelope {
    'this-recipient'?: EnvelopeRecipient;
    /**
     * In a mailbox with drop folders: true if the inbound connector is not authorised for this
     * sender address.
     */
    'originator-borrowed'?: boolean;
    /** The originator's AFTN address, if the address tables define one. */
    'originator-letters'?: string;
    /** Absent if the message requests no receipt notification from this recipient. */
    receipt?: Receipt;
  }

  interface Receipt {
    /** Whether the receipt notification has been sent. */
    state: 'requested' | 'sent';
    /** When the notification was sent. */
    'sent-ms'?: Instant;
    /** The MTS identifier of the notification. */
    'mts-id'?: string;
    /**
     * True if a mailbox rule sent the receipt, or will send it when the entry is marked as read.
     */
    automatic?: boolean;
  }

  /** One submission, or one delivery to a mailbox. */
  interface ArchiveEntry {
    id: Id;
    'time-ms': Instant;
    direction: 'sent' | 'received';
    /** Absent for a sent message whose originator has no mailbox. */
    mailbox?: Dn;
    /**
     * The revision that removed the mailbox. Any current mailbox with the same name is a different
     * mailbox.
     */
    'mailbox-removed'?: Integer;
    /** True if the message arrived on a connector that is not authorised for its sender address. */
    'originator-borrowed'?: boolean;
    /** The user who submitted the message. */
    user?: string;
    kind: 'message' | 'notification' | 'report';
    'mts-id': string;
    'subject-mts-id'?: string;
    'content-length': Integer;
    originator?: string;
    /** The first ten recipients of a sent message, or the recipient of a received message. */
    to: string[];
    /** For a received message: the recipients from which it was forwarded or redirected. */
    'redirected-from'?: string[];
    recipients: Integer;
    priority?: Priority;
    /** The security labels of the envelope and heading, as text. */
    'security-label'?: string;
    subject?: string;
    'content-type-text'?: string;
    /** The IPM identifier of the message or, for a notification, of the original message. */
    ipm?: string;
    /* True if the stored heading or envelope is damaged. The entry then matches every search on the
     * damaged part. */
    damaged?: true;
  }

  interface ArchivedEnvelope {
    id: Id;
    'time-ms': Instant;
    direction?: 'sent' | 'received';
    mailbox?: Dn;
    /** The user who submitted the message. */
    user?: string;
    envelope: Envelope;
  }

  /** The orphaned entries of a removed mailbox. */
  interface Remains {
    /** The ID of the newest entry. Requests use it to refer to the whole set of entries. */
    id: Id;
    mailbox: Dn;
    /* The revision that removed the mailbox. Reverting it restores the entries. Absent if
     * unknown. */
    revision?: Integer;
    entries: Integer;
    unread: Integer;
  }

  interface Pruned {
    removed: Integer;
    /** The cursor for the next request; null at the end. */
    next: string | null;
  }

  interface Checked {
    /** The number of damaged messages and reports. They are identified in event 20101. */
    damaged: Integer;
    /** The cursor for the next request; null at the end. */
    next: string | null;
  }

  interface ArchivePage {
    hints?: Hints;
    items: ArchiveEntry[];
    /**
     * The cursor of the next page; null at the end. A page can be short or empty before the end.
     */
    next: string | null;
    /** If the page ends early: the time back to which the archive was searched. */
    'reached-ms'?: Instant;
    enabled: boolean;
    'retention-days': Integer;
  }

  interface EntryPage {
    hints?: Hints;
    items: EntrySummary[];
    /** The total number of items on all pages, if requested. */
    total?: Integer;
    /**
     * The cursor of the next page; null at the end. A page of a search can be short or empty before
     * the end.
     */
    next: string | null;
  }

  /** A command on mailbox entries. */
  interface EntryOrder {
    action: 'read' | 'unread' | 'delete';
    entries: { mailbox: Dn; id: Id }[];
  }

  interface EntryOutcome {
    id: Id;
    /** `already-done` means that the entry had already been deleted. */
    outcome: 'done' | 'already-done' | 'failed';
    /** Why the entry was left unchanged. */
    error?: string;
  }

  interface Routes {
    'GET /v1/mailboxes': { answer: Mailbox[] };
    'GET /v1/mailboxes/search': { answer: MailboxPage };
    'GET /v1/mailboxes/fields': { answer: FilterField[] };
    'GET /v1/mailboxes/entries/fields': { answer: FilterField[] };
    'GET /v1/mailboxes{dn}/entries': { answer: EntryPage };
    'GET /v1/mailboxes{dn}/heads': { answer: Record<string, string> };
    'GET /v1/mailboxes{dn}': { answer: EntrySummary[] };
    'GET /v1/mailboxes{dn}/{id}': { answer: Entry };
    'DELETE /v1/mailboxes{dn}/{id}': { answer: EntryId };
    /** The outcomes are in the order of the request. */
    'POST /v1/mailboxes/orders': { body: EntryOrder; answer: { items: EntryOutcome[] } };
    'GET /v1/remains': { answer: Remains[] };
    'GET /v1/remains/{id}': { answer: EntrySummary[] };
    'POST /v1/remains/{id}/give': { answer: { mailbox: Dn } };
    'DELETE /v1/remains/{id}': { answer: Pruned };
    'GET /v1/archive': { answer: ArchivePage };
    'GET /v1/archive/{id}/envelope': { answer: ArchivedEnvelope };
    'POST /v1/archive/prune': { answer: Pruned };
    'DELETE /v1/archive/{id}': { answer: { id: Id } };
    'POST /v1/store/check': { answer: Checked };
    'GET /v1/archive/fields': { answer: FilterField[] };
    'POST /v1/mailboxes{dn}/{id}/receipt': { answer: Receipt };
    'POST /v1/mailboxes{dn}/{id}/read': { answer: EntryId };
    'POST /v1/mailboxes{dn}/{id}/unread': { answer: EntryId };
  }
}
