// SPDX-License-Identifier: Apache-2.0
// What x400-admin decodes and composes. The parameter `of` is the path of the octets in x400d's API.
declare namespace Console {
  interface TreeNode {
    depth: number;
    offset: number;
    length: number;
    /** Octets of tags and lengths before the value. */
    header: number;
    /** Empty if no table names it. */
    name: string;
    type: string;
    value?: string;
    problem?: string;
  }

  interface Tree {
    /** Parents come before their children. */
    nodes: TreeNode[];
    length: number;
    /** Less than length if only the beginning was decoded. */
    decoded: number;
  }

  interface Person {
    address?: string;
    name?: string;
  }

  interface IpmId {
    local: string;
    address?: string;
    /** In base64, if its subject is written in a way of its own. A reply repeats these octets. */
    'subject-octets'?: string;
  }

  interface BodyPart {
    /** For GET /decode/part?of=...&path=..., which answers with the file. */
    path: string;
    type: string;
    name: string;
    length: number;
    text?: string;
    /** What it is, if it only repeats a text that is shown. */
    note?: string;
    forwarded?: Reading;
    'security-label'?: string;
    /** Why it cannot be read, or not without loss. The download is then as it was sent. */
    problem?: string;
  }

  type AtsPriority = 'SS' | 'DD' | 'FF' | 'GG' | 'KK';

  interface Reading {
    kind: 'message' | 'notification' | 'other';
    /** True for a receipt notification, false for a non-receipt notification, otherwise absent. */
    received?: boolean;
    /** Something is left out, because the content is long or its end is malformed. */
    shortened?: boolean;
    /** The labels as text. The outermost content also lists those of nested contents. */
    'security-label'?: string;
    /** The highest label of the heading, in the form in which a reply copies it. */
    'security-label-field'?: string;
    /** The rank of that label: 1 (unmarked) to 6 (top secret), or 7 for any other. */
    'security-label-rank'?: number;
    /** The SIO-Label header field of Internet mail. */
    'senders-marking'?: string;
    id?: IpmId;
    subject?: string;
    from?: Person;
    /** On whose behalf it was sent: the From of Internet mail that has a Sender. */
    'authorized-by'?: Person[];
    to?: Person[];
    cc?: Person[];
    bcc?: Person[];
    'reply-to'?: Person[];
    /** Only of a message that was Internet mail. */
    mail?: {
      /** Its Date as it was written, if the envelope does not have it. */
      date?: string;
      /** Under which it was forwarded. */
      'file-name'?: string;
      /** Whom an answer does not reach, as a sentence without its full stop. */
      'reply-problem'?: string;
      /** It would reach nobody whom it is for. */
      unanswerable: boolean;
    };
    /** Present only for an EDI message or notification (X.435). x400drop(8) lists the members. */
    edi?: Record<string, string>;
    /** The fields of a military message (P772) as text, with one line for each item. */
    military?: Record<string, string>;
    /** Present only for signed content. */
    signature?: 'not checked';
    /** Only of an ATS message, whose header is left out of its text. */
    ats?: {
      priority: AtsPriority;
      meaning: string;
      'filing-time': string;
      'optional-data'?: string;
      extended: boolean;
      /** It is SS, and no acknowledgement. */
      distress: boolean;
    };
    /** All fields, as x400ctl prints them. */
    fields?: string;
    parts?: BodyPart[];
    /** Of another content that is plain text. */
    text?: string;
  }

  /** The first line of the body; the octets of the attachments follow. A refusal names a field in `where`. */
  interface Form {
    /** A mailbox. */
    from: Api.Dn;
    to?: string[];
    cc?: string[];
    bcc?: string[];
    subject?: string;
    text?: string;
    attachments?: { name: string; length: number }[];
    priority?: Api.Priority;
    report?: Api.ReportRequest;
    /** Asks every recipient for a receipt or non-receipt notification. */
    receipt?: boolean;
    'deferred-until-ms'?: Api.Instant;
    'in-reply-to'?: IpmId;
    forward?: { mailbox: Api.Dn; id: Api.Id };
    /** The envelope label of the message that is replied to or forwarded. */
    'security-label-field'?: string;
    probe?: boolean;
    /** Makes it an ATS message, and takes the place of priority. */
    ats?: AtsPriority;
    'filing-time'?: string;
    'optional-data'?: string;
    extended?: boolean;
  }

  interface Composed {
    /** The copy for to and cc, then the blind ones in their order. */
    sent: { 'mts-id': string; blind?: string }[];
    /** The local part of the message's this-IPM, which its notifications name. */
    ipm: string;
    /** Why the remaining blind copies were not sent. */
    stopped?: string;
  }

  interface Routes {
    /** With syntax=ipm or syntax=apdu where that is known. */
    'GET /decode/tree': { answer: Tree };
    'GET /decode/reading': { answer: Reading };
    /** of=/v1/mailboxes{dn}/heads, with ids. */
    'GET /decode/subjects': { answer: Record<Api.Id, string | null> };
    /** The same query. True for a receipt, false for a non-receipt, and otherwise null. */
    'GET /decode/receipts': { answer: Record<Api.Id, boolean | null> };
    'POST /compose': { body: Blob; answer: Composed };
  }
}
