// SPDX-License-Identifier: Apache-2.0
// The types of the mail API, with which applications and the web console send and receive mail.
// Every field needs a description. common.d.ts says how these files are used.
declare namespace Api {
  /** The priority of an air traffic services (ATS) message, from SS (distress) down to KK. */
  type AtsPriority = 'SS' | 'DD' | 'FF' | 'GG' | 'KK';

  /** The identifier in a message's heading, to which replies and receipts refer. */
  interface IpmId {
    /** The identifier that the sender has chosen. */
    local: string;
    /** The O/R address of the sender. */
    address?: string;
    /** The subject in base64, if it has an unusual encoding that a reply should repeat. */
    'subject-octets'?: string;
  }

  /** A file to send. */
  interface Attachment {
    /** The file name that the recipient sees. */
    name: string;
    /** The file's bytes, in base64. */
    content: string;
    /**
     * The type of body part; default file. If this field is set, MTAs may not convert the message.
     * x435 requires a single file, a single recipient, and no text.
     */
    'send-as'?: 'file' | 'text' | 'ia5' | 'binary' | 'x435';
  }

  /** A received message to forward. */
  interface ForwardedEntry {
    /** The ID of the entry. */
    id: Id;
    /** The DN of the entry's mailbox. A token can forward only from the sender's mailbox. */
    mailbox?: Dn;
  }

  /**
   * A message to send. It needs at least one recipient, or reply-to-entry.
   * @example {"to": ["Bob"], "subject": "Order 4711", "text": "Please ship.", "report": "delivery",
   *   "attachments": [{"name": "order.edi", "content": "VU5BOisuPyAn"}]}
   */
  interface OutgoingMessage {
    /** The name or DN of the sender's mailbox. May be omitted if the token has only one. */
    from?: string;
    /**
     * Up to 100 recipients. Each is the name of a mailbox, list or contact, or an O/R, Internet or
     * AFTN address.
     */
    to?: string[];
    /** Up to 100 copy recipients, in the same forms as `to`. */
    cc?: string[];
    /** Up to 100 blind copy recipients, in the same forms as `to`. Each gets a separate copy. */
    bcc?: string[];
    /** The subject, of up to 256 characters. */
    subject?: string;
    /** The text. All fields except the attachments' contents must fit into 256 KiB. */
    text?: string;
    /** Up to 254 files. The whole request may have 16 MiB, which holds almost 12 MiB of files. */
    attachments?: Attachment[];
    /** The transfer priority; default normal. Cannot be combined with `ats`. */
    priority?: Priority;
    /** Which reports the sender's mailbox receives; default non-delivery. delivery means both. */
    report?: ReportRequest;
    /** Asks every recipient for a receipt or non-receipt notification. */
    receipt?: boolean;
    /** Holds the message until this time. */
    'deferred-until-ms'?: Instant;
    /**
     * The ID of an entry in the sender's mailbox to reply to. The reply gets the entry's security
     * label, and defaults for `to`, `subject`, `in-reply-to` and `ats`.
     */
    'reply-to-entry'?: Id;
    /** The `id` of the message that this one answers, if its entry no longer exists. */
    'in-reply-to'?: IpmId;
    /** Attaches a received message, and copies its security label. */
    forward?: ForwardedEntry;
    /**
     * The security label, as in the field of this name in a received entry. A reply or forwarded
     * message gets the higher of this label and the original's.
     */
    'security-label-field'?: string;
    /** Sends only a probe, whose report says whether the message could be delivered. */
    probe?: boolean;
    /** Makes the message an ATS message with this priority. */
    ats?: AtsPriority;
    /** For an ATS message: day, hour and minute in UTC, such as 181030; default now. */
    'filing-time'?: string;
    /** For an ATS message: the optional heading information. */
    'optional-data'?: string;
    /** For an ATS message: uses the extended service, which allows files and non-ASCII text. */
    extended?: boolean;
  }

  /** One submitted copy of a message. */
  interface SentCopy {
    /** The copy's MTS identifier. Its reports have this value as `subject-mts-id`. */
    'mts-id': string;
    /** For a blind copy: its recipient, as written in the request. */
    blind?: string;
  }

  /**
   * A message that has been accepted and stored.
   * @example {"id": "LONDON.d2b5a5200000001", "ipm": "5c1e07a94b3d",
   *   "sent": [{"mts-id": "[/PRMD=ACME/ADMD= /C=GB/;LONDON.d2b5a5200000001]"}]}
   */
  interface SentMessage {
    /** The value with which to request the delivery status. */
    id: string;
    /** The copy for `to` and `cc`, followed by the blind copies. */
    sent: SentCopy[];
    /** The identifier in the heading. Replies and receipts have it as `in-reply-to.local`. */
    ipm: string;
    /**
     * Why the remaining blind copies were not sent. A request with a token and an Idempotency-Key
     * gets an error instead if the failure is temporary, and its retry sends the missing copies.
     */
    stopped?: string;
    /**
     * In the response to a repeated Idempotency-Key: the number of recipients that are resend-safe.
     * Nothing was sent to them again; that needs a new request with a new key.
     */
    'already-failed'?: Integer;
    /** Problems with the sent message, such as a text that a connector may convert. */
    warnings?: string[];
  }

  /** An entry is a message (which may be a receipt), or a delivery or non-delivery report. */
  type EntryKind = 'message' | 'report';

  /** An entry of a mailbox. A damaged entry has only `id` and `delivered-ms`. */
  interface InboxItem {
    /** The ID of the entry, which never changes. */
    id: Id;
    /** When the entry was delivered to the mailbox. */
    'delivered-ms': Instant;
    /** Whether the entry is a message or a report. */
    kind?: EntryKind;
    /** The MTS identifier of the message or report. */
    'mts-id'?: string;
    /** For a message: the O/R address of the sender. See `originator-borrowed` in the entry. */
    originator?: string;
    /** For a message: the transfer priority. */
    priority?: Priority;
    /** The size of the encoded content in bytes. */
    'content-length'?: Integer;
    /** For a report: the MTS identifier of the message that it is about. */
    'subject-mts-id'?: string;
  }

  /**
   * A page of mailbox entries.
   * @example {"items": [{"id": "18", "kind": "message", "delivered-ms": 1798761600000}],
   *   "next": "18-0000000000000000", "restarted": false}
   */
  interface Inbox {
    /** The entries, oldest first. Empty if none arrived in time. */
    items: InboxItem[];
    /** The cursor to pass as `after`, once these entries have been processed. */
    next: string;
    /**
     * True if the list has started again with the oldest entry, because an administrator has moved
     * older mail into the mailbox or restored a backup. Skip the IDs that you have processed.
     */
    restarted: boolean;
  }

  /** A sender or recipient in a message's heading. */
  interface Correspondent {
    /** The O/R address. */
    address?: string;
    /** The display name. */
    name?: string;
  }

  /** A text, file or forwarded message in the body of a message. */
  interface BodyPart {
    /** The value with which to download the part, such as 2, or 2.1 in a forwarded message. */
    path: string;
    /** The X.420 body part type, such as ia5-text. */
    type: string;
    /** The file name. A name is generated if the sender gave none. */
    name: string;
    /** The size in bytes of the download. */
    length: Integer;
    /** For a text: the character set of the download, such as iso-8859-1. */
    charset?: string;
    /** The text for display, with control characters replaced. Download the part to process it. */
    text?: string;
    /** A description of a part that only repeats another part's text. */
    note?: string;
    /** The decoded message, if the part is a forwarded message. */
    forwarded?: DecodedMessage;
    /** The part's own security label, as text. */
    'security-label'?: string;
    /**
     * Why the part cannot be decoded without loss; the download then has the original bytes. For
     * XML, it can instead say that the download is in UTF-8, contrary to the XML declaration.
     */
    problem?: string;
  }

  /** The heading fields of an ATS message. */
  interface AtsFields {
    /** The priority indicator. */
    priority: AtsPriority;
    /** The meaning of the priority, in words. */
    meaning: string;
    /** Day, hour and minute in UTC, such as 181030. */
    'filing-time': string;
    /** The optional heading information. */
    'optional-data'?: string;
    /** True if the message uses the extended ATS service. */
    extended: boolean;
    /** True if the message has priority SS and is not an acknowledgement. */
    distress: boolean;
  }

  /** Details of a message that was converted from Internet mail. */
  interface InternetFields {
    /** The original Date field, if the envelope cannot express it. */
    date?: string;
    /** The file name under which the message was forwarded. */
    'file-name'?: string;
    /** Why a reply would not reach everyone that it should. */
    'reply-problem'?: string;
    /** True if a reply would not reach any author. */
    unanswerable: boolean;
  }

  /** A notification is a receipt or non-receipt. Other contents can only be downloaded. */
  type ContentKind = 'message' | 'notification' | 'other';

  /** The decoded content of a message. */
  interface DecodedMessage {
    /** The kind of content. */
    kind: ContentKind;
    /** The identifier in the heading. */
    id?: IpmId;
    /** For a reply or notification: the identifier of the original message. */
    'in-reply-to'?: IpmId;
    /** The subject. */
    subject?: string;
    /** The first text of the body, without an ATS header, or a whole content of plain text. */
    text?: string;
    /** All body parts, including the texts. */
    parts?: BodyPart[];
    /** The sender according to the heading, which no MTA verifies. */
    from?: Correspondent;
    /** The users on whose behalf the message was sent. */
    'authorized-by'?: Correspondent[];
    /** The primary recipients. */
    to?: Correspondent[];
    /** The copy recipients. */
    cc?: Correspondent[];
    /** The blind copy recipients that this copy discloses. */
    bcc?: Correspondent[];
    /** The users to whom replies should be sent. */
    'reply-to'?: Correspondent[];
    /** True for a receipt notification, false for a non-receipt notification, otherwise absent. */
    received?: boolean;
    /** For a receipt notification: when the recipient received the message. */
    'received-ms'?: Instant | null;
    /** For a non-receipt notification: discarded or auto-forwarded. */
    'non-receipt-reason'?: string;
    /**
     * True if something is omitted: the texts exceed 256 KiB, there are more than 2,000 parts and
     * recipients, or the end is malformed. Download the parts or the content to get everything.
     */
    shortened?: boolean;
    /** The labels in the content, as text, including those of forwarded messages. */
    'security-label'?: string;
    /** The highest label of the heading, in the form in which a reply copies it. */
    'security-label-field'?: string;
    /** The rank of that label: 1 (unmarked) to 6 (top secret), or 7 for any other. */
    'security-label-rank'?: Integer;
    /** The SIO-Label header field of Internet mail. */
    'senders-marking'?: string;
    /** Present only for an ATS message. */
    ats?: AtsFields;
    /** Present only for a message that was Internet mail. */
    mail?: InternetFields;
    /** Present only for an EDI message or notification (X.435). x400drop(8) lists the members. */
    edi?: Record<string, string>;
    /** The fields of a military message (P772) as text, with one line for each item. */
    military?: Record<string, string>;
    /** Present only for signed content. */
    signature?: 'not checked';
    /** All heading fields as text for people. */
    fields?: string;
  }

  /**
   * An entry of a mailbox with its decoded content.
   * @example {"id": "18", "kind": "message", "delivered-ms": 1798761600000,
   *   "originator": "/G=Bob/S=Martin/O=Paris/PRMD=BISTRO/ADMD= /C=FR/",
   *   "message": {"kind": "message", "subject": "Invoice 815",
   *   "parts": [{"path": "1", "type": "file-transfer", "name": "invoice.edi", "length": 912}]}}
   */
  interface InboxEntry extends InboxItem {
    /** For a message or receipt: the sender, recipients, subject, text and parts. */
    message?: DecodedMessage;
    /** For a report: the result for each recipient. */
    results?: ReportResult[];
    /** For a report: the original message, if it was returned. */
    returned?: DecodedMessage;
    /** For a message: the content type in the envelope, such as p22. */
    'content-type'?: string;
    /** True if the sender may be spoofed: the message came from an MTA that does not serve it. */
    'originator-borrowed'?: boolean;
    /** The originator's AFTN address, if the address tables define one. */
    'originator-letters'?: string;
    /** Present if the sender has requested a receipt notification. */
    receipt?: Receipt;
    /** The envelope's security label as text. The message may have further labels. */
    'security-label'?: string;
    /** The same label in base64, in the form that a message to send accepts. */
    'security-label-field'?: string;
    /** The rank of that label: 1 (unmarked) to 6 (top secret), or 7 for any other. */
    'security-label-rank'?: Integer;
  }

  interface SendHeaders {
    /**
     * A text of up to 120 bytes that is unique for the message. If any token of the mailbox
     * repeats the request within 24 hours, it gets the original response, or 409 if the message is
     * different or has failed for all recipients.
     * @example "order-4711"
     */
    'Idempotency-Key'?: string;
  }

  interface PartHeaders {
    /** For a text: its character set. */
    'X400-Charset'?: string;
  }

  interface Routes {
    /**
     * If you get no response, or the status 429 or 5xx, repeat the request with the same
     * Idempotency-Key and body. The message is then sent only once.
     * @operationId sendMessage
     */
    'POST /v1/mail/send': { headers: SendHeaders; body: OutgoingMessage; answer: SentMessage };
    /** @operationId getDeliveryStatus */
    'GET /v1/mail/status': { answer: DeliveryStatus };
    /**
     * Either delete each entry after processing it, or keep the entries and pass `after`. A request
     * can wait up to 60 seconds, and return up to 1,000 entries.
     * @operationId listEntries
     */
    'GET /v1/mail/inbox': { answer: Inbox };
    /**
     * Returns 413 for a content of more than 32 MiB, which can only be downloaded undecoded.
     * A signed-in account gets a `shortened` preview instead.
     * @operationId getEntry
     */
    'GET /v1/mail/inbox/{id}': { answer: InboxEntry };
    /** @operationId downloadPart */
    'GET /v1/mail/inbox/{id}/part': { answer: unknown; 'answer-headers': PartHeaders };
    /** @operationId downloadContent */
    'GET /v1/mail/inbox/{id}/content': { answer: unknown };
    /** @operationId sendReceipt */
    'POST /v1/mail/inbox/{id}/receipt': { answer: Receipt };
    /**
     * Returns 404 if the entry has already been deleted.
     * @operationId deleteEntry
     */
    'DELETE /v1/mail/inbox/{id}': { answer: EntryId };
  }
}
