// SPDX-License-Identifier: Apache-2.0
// The files of this folder describe the bodies and answers of the API, and this one has the types
// that they share. The web console is compiled against them, tools/api-schemas makes the schemas of
// the OpenAPI document from them, and the system tests check answers against that document.
declare namespace Api {
  type Integer = number;
  /**
   * Milliseconds since 1970 UTC.
   * @example 1798761600000
   */
  type Instant = Integer;
  /** A 64-bit integer, encoded as a string because JavaScript cannot represent it exactly. */
  type Id = string;
  /**
   * A distinguished name.
   * @example "/o=Acme/ou=London"
   */
  type Dn = string;
  type Priority = 'urgent' | 'normal' | 'non-urgent';

  /** The health of inbound or outbound mail flow. A time of 0 means never. */
  interface Flow {
    'succeeded-ms': Instant;
    'failed-ms': Instant;
    /** The number of failures since the last success. */
    failures: Integer;
    /** The time of the first failure since the last success. */
    'failing-since-ms': Instant;
    /** The reason for the last failure. */
    why?: string;
    /**
     * Gateways only: no test can detect this failure, so it is cleared only by a successful
     * transfer or by an operator.
     */
    'awaits-mail'?: boolean;
    /**
     * SWIM gateways only: the failure concerns a target or source at the broker. Mail may still
     * pass on the gateway's other links.
     */
    'link-fault'?: boolean;
    /**
     * Gateways only: when the non-X.400 system accepted a message again after rejecting several in
     * a row.
     */
    'unblocked-ms'?: Instant;
  }

  /** The position of an invalid filter term, returned in the "filter" field of an error. */
  interface FilterError {
    /** The offset of the term, in characters. */
    at: Integer;
    length: Integer;
    /** A suggested correction for the field name or value. */
    meant: string | null;
  }

  /**
   * Sentences that explain terms of the filter that may have been misunderstood. Only an empty page
   * has them. Show them if the whole search finds nothing.
   */
  type Hints = string[];

  interface FilterField {
    name: string;
    type: 'text' | 'word' | 'number' | 'size' | 'duration' | 'since' | 'until';
    /** The allowed values, if the type is word. */
    words: string[];
    /** The same values as people see them, if any differ. A filter accepts both forms. */
    'shown-words'?: string[];
    description: string;
  }

  /**
   * The body of every error response. Some errors have further members.
   * @example {"error": "not-found", "message": "unknown API path", "where": ""}
   */
  interface error {
    /** A keyword for programs, such as not-found or denied. */
    error: string;
    /** An explanation for people. Its wording may change between releases. */
    message: string;
    /** The object or field that the error concerns, if any. */
    where?: string;
    /** If an Idempotency-Key was reused: the MTS identifier of the message sent with it. */
    'mts-id'?: string;
    /** If an Idempotency-Key of the mail API was reused: that message's `id`, for its status. */
    id?: string;
  }

  /**
   * Each file adds its routes. A route may have `headers`, `body`, `answer`, `answer-headers` and,
   * for the status 202, `accepted`. Its comment becomes the description of the operation.
   */
  interface Routes {
    'GET /v1/openapi.json': { answer: Record<string, unknown> };
  }
}
