// SPDX-License-Identifier: Apache-2.0
// The types of the API for the tokens of applications. common.d.ts says how these files are used.
declare namespace Api {
  interface TokenMailbox {
    mailbox: Dn;
    name: string;
    /** The address from which the token sends. */
    address: string;
    /** A token cannot use a disabled mailbox. */
    enabled: boolean;
  }

  interface Token {
    /** Identifies the token, and is not secret. */
    id: Id;
    name: string;
    /** The mailboxes under their current names. Removed mailboxes are omitted. */
    mailboxes: TokenMailbox[];
    'created-ms': Instant;
    'created-by': string;
    /** Absent if the token never expires. */
    'expires-ms'?: Instant;
    /** A token is orphaned if all its mailboxes have been removed. */
    state: 'active' | 'expired' | 'orphaned';
    /** The last use, accurate to a minute. Absent if the token was never used. */
    'used-ms'?: Instant;
    /** The client's IP address at that time. */
    'used-from'?: string;
    /** The first use. Absent if it was not recorded. */
    'first-used-ms'?: Instant;
    /** The last request that was refused because the token had expired, accurate to a minute. */
    'refused-ms'?: Instant;
  }

  interface TokenRequest {
    /** A unique name of up to 64 letters, digits, dots, hyphens and underscores. */
    name: string;
    /** The names or DNs of 1 to 100 mailboxes. */
    mailboxes: string[];
    'expires-ms'?: Instant;
  }

  interface CreatedToken extends Token {
    /** The value for the header "Authorization: Bearer". It cannot be retrieved again. */
    token: string;
  }

  interface VerifiedToken extends Token {
    /** For the next second, a submission may present this instead of a new verification. */
    stamp?: string;
  }

  interface Routes {
    'GET /v1/tokens': { answer: Token[] };
    'POST /v1/tokens': { body: TokenRequest; answer: CreatedToken };
    'DELETE /v1/tokens/{id}': { answer: Token };
    /** Returns 404 unless the token is active. */
    'POST /v1/tokens/check': { body: { token: string; from: string }; answer: VerifiedToken };
    'GET /v1/mailboxes{dn}/new': { answer: Inbox };
    'GET /v1/track/status': { answer: DeliveryStatus };
  }
}
