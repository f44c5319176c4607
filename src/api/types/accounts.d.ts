// SPDX-License-Identifier: Apache-2.0
declare namespace Api {
  type Role = 'viewer' | 'operator' | 'administrator';

  interface Account {
    account: Dn;
    name: string;
    'display-name'?: string;
    role: Role;
    contents: boolean;
    'password-hash'?: string;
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
    'POST /v1/audit': { body: Audit; answer: { logged: Integer } };
  }
}
