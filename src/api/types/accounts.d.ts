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
  }

  interface Routes {
    'GET /v1/accounts': { answer: Account[] };
  }
}
