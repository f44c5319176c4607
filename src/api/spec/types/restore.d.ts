// SPDX-License-Identifier: Apache-2.0
// The types of the API for restoring and resending stored mail. common.d.ts says how these files
// are used.
declare namespace Api {
  /** A mailbox entry as it is stored. To restore the entry, upload this record with its content. */
  interface EntryRecord {
    mailbox: Dn;
    id: Id;
    'delivered-ms': Instant;
    'arrival-ms': Instant;
    read: boolean;
    /** The index of the entry's recipient in the envelope, or -1 for a report. */
    recipient: Integer;
    'mts-id': string;
    source: string;
    /** The BER envelope, in base64. */
    envelope: string;
    'content-length': Integer;
    'originator-borrowed': boolean;
    /** The record of a receipt that has been sent. */
    receipt?: Record<string, unknown>;
    /** Only in an upload as application/json: the content, in base64. */
    content?: string;
  }

  interface Resent extends Submitted {
    /** True if the Idempotency-Key was used before, so that nothing was sent this time. */
    repeated?: boolean;
  }

  /** The fields to override when a message is resent. */
  interface Resending {
    originator?: string;
    recipients?: { address: string; report?: ReportRequest }[];
  }

  interface Routes {
    'POST /v1/mailboxes{dn}/{id}/resend': {
      headers: RetryHeaders;
      body: Resending;
      answer: Resent;
    };
    'POST /v1/archive/{id}/resend': { headers: RetryHeaders; body: Resending; answer: Resent };
    'GET /v1/mailboxes{dn}/{id}/record': { answer: EntryRecord };
    /** `repeated` is true if the mailbox already has the entry. */
    'POST /v1/mailboxes/entries': {
      body: EntryRecord;
      answer: { id: Id; repeated: boolean };
    };
  }
}
