// SPDX-License-Identifier: Apache-2.0
declare namespace Api {
  type Role = 'viewer' | 'operator' | 'administrator';

  /** The page gives them their meaning. At most 1024 octets. */
  type Preferences = Record<string, boolean | string>;

  /** Kept beside the directory, without a revision. Each member is replaced as a whole. */
  interface AccountNotes {
    preferences?: Preferences;
    /** Time step of the last one-time code that was accepted. */
    'totp-step'?: Integer;
  }

  interface Account extends AccountNotes {
    account: Dn;
    name: string;
    'display-name'?: string;
    role: Role;
    contents: boolean;
    'password-hash'?: string;
    'totp-secret'?: string;
    enabled: boolean;
    /** The last day, 2030-12-31. */
    expires?: string;
    certificates?: string;
    'wall-screens'?: string[];
    note?: string;
  }

  interface Audit {
    events: { number: Integer; 'time-ms': Instant; fields: Record<string, string> }[];
    /** Events for which x400-admin had no room. */
    lost?: Integer;
  }

  interface Routes {
    'GET /v1/accounts': { answer: Account[] };
    'PATCH /v1/accounts{dn}': { body: AccountNotes; answer: AccountNotes };
    'POST /v1/audit': { body: Audit; answer: { logged: Integer } };
  }
}
