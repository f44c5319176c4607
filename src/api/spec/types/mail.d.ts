// SPDX-License-Identifier: Apache-2.0
// The types of the API for envelopes, reports, submissions, mailboxes and the archive. common.d.ts
// says how these files are used.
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
    'time-ms': Instant | null;
    /** deputy, alternate recipient, default recipient, directory look-up, alias or unknown. */
    reason: string;
  }

  interface EnvelopeRecipient {
    address: string;
    number: Integer;
    /** False: another MTA takes care of this recipient. */
    responsible: boolean;
    report: ReportRequest;
    /** The member that cannot be read. */
    malformed?: string;
    /** Oldest first. */
    redirections?: Redirection[];
  }

  /** Why a message was not delivered, in plain words. */
  interface Cause {
    text: string;
    advice: string;
    /** Where to mend it: the route of the address, the connectors, or this attribute of the server. */
    place?: 'route' | 'connectors' | 'message-size-limit';
  }

  /** What a report says about one recipient. */
  interface ReportResult {
    address: string;
    number: Integer;
    delivered: boolean;
    'delivery-ms'?: Instant | null;
    reason?: Integer;
    'reason-text'?: string;
    diagnostic?: Integer;
    'diagnostic-text'?: string;
    cause?: Cause;
    supplementary?: string;
    /** The recipient before a redirection. */
    intended?: string;
    redirections?: Redirection[];
    /** In the queue: the originator asked for this result, not only its MTA. */
    'for-originator'?: boolean;
  }

  /** What a list shows of an envelope. All members are absent if it cannot be read. */
  interface EnvelopeSummary {
    /** In words: "SECRET, EXERCISE ONLY (policy 2.999.1, 1 category)". */
    'security-label'?: string;
    kind?: string;
    'mts-id'?: string;
    'content-length'?: Integer;
    originator?: string;
    priority?: Priority;
    'content-type'?: string;
    /** The type in words, unless it is an interpersonal message: "EDI message (X.435)". */
    'content-type-text'?: string;
    /** Of a report: the message or probe that it is about. */
    'subject-mts-id'?: string;
    results?: ReportResult[];
  }

  /** The envelope of a message or probe, or a report. */
  interface Envelope extends EnvelopeSummary {
    'arrival-ms'?: Instant;
    /** The connector or mailbox that it came from; empty if it was made here. */
    source?: string;
    /** The same as source. */
    from?: string;
    recipients?: EnvelopeRecipient[];
    /** Of a report. */
    destination?: string;
    trace?: TraceElement[];
    'internal-trace'?: TraceElement[];
    extensions?: string[];
    /** The envelope has a signature of X.411 (extension 16, 18 or 19). */
    signature?: 'not checked';
    /** The ExtensionField of the label in base64, for a reply or a forward to repeat. */
    'security-label-field'?: string;
    /** Of that label: 1 (unmarked) to 6 (top secret), or 7 for any other. */
    'security-label-rank'?: number;
    /** Of an entry: the labels within its content, in words. */
    'content-security-label'?: string;
    'disclose-recipients'?: boolean;
    'encoded-information-types'?: string[];
    /** What the body is now, if an MTA has converted it. */
    'converted-information-types'?: string[];
    /** The converted-information-types in words. */
    converted?: string;
    'deferred-until-ms'?: Instant | null;
    'content-identifier'?: string;
    /** The lists that the message, or the subject of the report, has passed, in that order. */
    'expansion-history'?: { address: string; 'time-ms': Instant | null }[];
    /** Of a report: the list that sends it to its owner. */
    'reporting-list'?: string;
    /** Why it is in quarantine. */
    problem?: string;
  }

  interface Mailbox {
    mailbox: Dn;
    name: string;
    'display-name'?: string;
    /** The first of its addresses. */
    address?: string;
    entries: Integer;
    unread: Integer;
    /** Of all contents, if it was asked for. */
    octets?: Integer;
    /** In MiB. */
    'size-quota'?: Integer;
  }

  interface MailboxPage {
    items: Mailbox[];
    /** Of all pages, if it was asked for. */
    total?: Integer;
    /** The cursor of the next page; null at the end. */
    next: string | null;
  }

  interface EntryId {
    id: Id;
    /** The id as a number of 64 bits. */
    entry: Integer;
  }

  interface EntryState extends EntryId {
    'delivered-ms': Instant;
    read: boolean;
  }

  interface EntrySummary extends EntryState, EnvelopeSummary {}

  interface Entry extends EntryState, Envelope {
    'this-recipient'?: EnvelopeRecipient;
    /** In a mailbox with drop folders: its connector may not speak for the originator. */
    'originator-borrowed'?: boolean;
    /** The originator's AFTN address, if the tables give it one. */
    'originator-letters'?: string;
    /** Absent if the message requests no receipt notification from this recipient. */
    receipt?: Receipt;
  }

  interface Receipt {
    state: 'requested' | 'sent';
    'sent-ms'?: Instant;
    /** The MTS identifier of the notification. */
    'mts-id'?: string;
    /** A rule of the mailbox has sent it, or will when the entry is marked as read. */
    automatic?: boolean;
  }

  /** One submission, or one delivery to a mailbox. */
  interface ArchiveEntry {
    id: Id;
    'time-ms': Instant;
    direction: 'sent' | 'received';
    /** Absent for a sent message whose originator has no mailbox. */
    mailbox?: Dn;
    /** The revision that has removed that mailbox; one that has its name today is another. */
    'mailbox-removed'?: Integer;
    /** It came over a connector that may not speak for its originator. */
    'originator-borrowed'?: boolean;
    /** Who submitted it. */
    user?: string;
    kind: 'message' | 'notification' | 'report';
    'mts-id': string;
    'subject-mts-id'?: string;
    'content-length': Integer;
    originator?: string;
    /** The first ten recipients of what was sent, or the one who received it. */
    to: string[];
    recipients: Integer;
    priority?: Priority;
    /** The labels of envelope and heading, in words. */
    'security-label'?: string;
    subject?: string;
    'content-type-text'?: string;
    /** The IPM identifier of a message, or the one that a notification is about. */
    ipm?: string;
    /**
     * Its heading or envelope is damaged in the store, so it matches every search in the damaged
     * part.
     */
    damaged?: true;
  }

  interface ArchivedEnvelope {
    id: Id;
    'time-ms': Instant;
    direction?: 'sent' | 'received';
    mailbox?: Dn;
    /** Who submitted it. */
    user?: string;
    envelope: Envelope;
  }

  /** What a removed mailbox has left. */
  interface Remains {
    /** The id of its newest entry, by which requests name all of these entries. */
    id: Id;
    mailbox: Dn;
    /**
     * The revision that removed the mailbox; reverting it brings the entries back. Absent: not
     * known.
     */
    revision?: Integer;
    entries: Integer;
    unread: Integer;
  }

  interface Pruned {
    removed: Integer;
    /** The cursor with which to go on; null at the end. */
    next: string | null;
  }

  interface Checked {
    /** The number of damaged messages and reports; event 20101 names them. */
    damaged: Integer;
    /** The cursor with which to go on; null at the end. */
    next: string | null;
  }

  interface ArchivePage {
    items: ArchiveEntry[];
    /** The cursor of the next page; null at the end. A page can be short or empty before the end. */
    next: string | null;
    enabled: boolean;
    'retention-days': Integer;
  }

  interface EntryPage {
    items: EntrySummary[];
    /** Of all pages, if it was asked for. */
    total?: Integer;
    /** The cursor of the next page; null at the end. A page of a search can be short or empty before the end. */
    next: string | null;
  }

  interface Submission {
    originator: string;
    /** alternate: who gets the message if it cannot be delivered to address. */
    recipients: {
      address: string;
      report?: ReportRequest;
      audited?: boolean;
      alternate?: string;
    }[];
    priority?: Priority;
    /** p2, p22, unidentified, external, edi, voice, a number, or an object identifier. */
    'content-type'?: string;
    'content-identifier'?: string;
    'encoded-information-types'?: string[];
    'content-length'?: Integer;
    'deferred-until-ms'?: Instant;
    'latest-delivery-ms'?: Instant;
    /** As an Envelope has it. */
    'security-label-field'?: string;
    'disclose-recipients'?: boolean;
    'conversion-prohibited'?: boolean;
    'conversion-with-loss-prohibited'?: boolean;
    /**
     * The MTA may convert the body parts to those that each peer accepts. Otherwise the content is
     * treated like a relayed one.
     */
    composed?: boolean;
    /** A recipient that is a distribution list fails. */
    'expansion-prohibited'?: boolean;
    /** The default recipient of a domain may get the message if a name is unknown. */
    'alternate-recipient-allowed'?: boolean;
    /** The message must not be redirected to a deputy. */
    'redirection-prohibited'?: boolean;
    'return-content'?: boolean;
  }

  interface MessageSubmission extends Submission {
    /** In base64. */
    content: string;
  }

  interface Submitted {
    'mts-id': string;
  }

  /** What is to differ from the first time. */
  interface Resending {
    originator?: string;
    recipients?: { address: string; report?: ReportRequest }[];
  }

  interface Routes {
    'POST /v1/mailboxes{dn}/{id}/resend': { body: Resending; answer: Submitted };
    'POST /v1/archive/{id}/resend': { body: Resending; answer: Submitted };
    'POST /v1/messages': { body: MessageSubmission; answer: Submitted };
    'POST /v1/probes': { body: Submission; answer: Submitted };
    'GET /v1/mailboxes': { answer: Mailbox[] };
    'GET /v1/mailboxes/search': { answer: MailboxPage };
    'GET /v1/mailboxes/fields': { answer: FilterField[] };
    'GET /v1/mailboxes/entries/fields': { answer: FilterField[] };
    'GET /v1/mailboxes{dn}/entries': { answer: EntryPage };
    'GET /v1/mailboxes{dn}/heads': { answer: Record<string, string> };
    'GET /v1/mailboxes{dn}': { answer: EntrySummary[] };
    'GET /v1/mailboxes{dn}/{id}': { answer: Entry };
    'DELETE /v1/mailboxes{dn}/{id}': { answer: EntryId };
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
