// SPDX-License-Identifier: Apache-2.0
// What x400-admin answers by itself. Every request but GET carries the header `X-X400: 1`.
declare namespace Console {
  type Right = 'view' | 'contents' | 'operate' | 'configure';
  type Method = 'password' | 'certificate' | 'proxy';

  interface Account {
    /** Its object in the directory. */
    account: Api.Dn;
    name: string;
    role: Api.Role;
    contents: boolean;
    rights: Right[];
    /** It has a second factor. */
    totp: boolean;
    preferences?: Api.Preferences;
  }

  interface Session {
    /** null: not signed in. */
    account: Account | null;
    /** null: not known, or not shown before sign-in. */
    'mta-name': string | null;
    flows: boolean | null;
    peers: string[];
    /** Of their consoles, by name; only when signed in. */
    'peer-urls'?: Record<string, string>;
    /** The browser has shown the certificate of an account. */
    certificate: boolean;
    /** Some account has a second factor, so the form needs a field for the code. */
    totp: boolean;
    /** While there is no account: the command that makes the first one. */
    'first-account': string | null;
  }

  interface OpenSession {
    id: string;
    account: Api.Dn;
    name: string;
    /** IP address at sign-in. */
    from: string;
    method: Method;
    'since-ms': Api.Instant;
    /** The last act of the person. */
    'used-ms': Api.Instant;
    /** It does not end by itself. */
    wall: boolean;
    /** It is the one that asks. */
    own: boolean;
  }

  /** An administrator sees those of all accounts, others their own. */
  interface Sessions {
    sessions: OpenSession[];
    'last-sign-in': Record<Api.Dn, { 'time-ms': Api.Instant; from: string }>;
  }

  /** Whether x400d answers, and since when. */
  interface Link {
    up: boolean;
    'since-ms': Api.Instant;
    why?: string;
  }

  /** The member `error` of a refusal, beside those of x400d. */
  type Refusal =
    | 'signed-out' // 401
    | 'sign-in' // 401: wrong name, password, code or certificate
    | 'password-again' // 403: POST /session, then repeat; good for 5 min
    | 'denied' // 403
    | 'forged' // 403, 421
    | 'throttled' // 429, with Retry-After
    | 'busy' // 429, with Retry-After
    | 'peer-down' // 502
    | 'mta-down'; // 503

  interface Routes {
    'GET /session': { answer: Session };
    'POST /session': {
      body: { name: string; password: string; code?: string } | { certificate: true };
      answer: Session;
    };
    'DELETE /session': { answer: Session };
    /** A person has acted: the idle time begins anew. */
    'POST /session/activity': { answer: Session };
    'GET /sessions': { answer: Sessions };
    'DELETE /sessions/{id}': { answer: Sessions };
    /** One's own, or as administrator anybody's; 8 characters or more. Ends the account's sessions. */
    'POST /password': {
      /** With `create`, adds the account with these attributes. */
      body: { account: Api.Dn; password: string; create?: Api.Attributes };
      answer: Api.ChangeResult;
    };
    /** A new key in base 32; nothing changes yet. */
    'POST /totp/secret': { answer: { secret: string } };
    /** Makes it one's own second factor, if the code fits. Ends the account's sessions. */
    'POST /totp': { body: { secret: string; code: string }; answer: object };
    /** One's own; those left out stay. */
    'PATCH /preferences': { body: Api.Preferences; answer: Session };
  }
}
