// SPDX-License-Identifier: Apache-2.0
// The two fields in which a new password is typed.
import { useState } from 'preact/hooks';
import { TextField } from '../ui/index.ts';

export const ACCOUNT_PASSWORD =
  'At least 8 characters. The account will be signed out of all sessions.';

export function useNewPassword(hint: string) {
  const [password, setPassword] = useState('');
  const [again, setAgain] = useState('');
  const secret = { type: 'password', autocomplete: 'new-password' } as const;
  return {
    password,
    mistakes: { again: password === again ? undefined : 'The passwords do not match.' },
    fields: (errors: { password?: string; again?: string }) => (
      <>
        <TextField
          {...secret}
          label="New password"
          hint={hint}
          value={password}
          onChange={setPassword}
          error={errors.password}
        />
        <TextField
          {...secret}
          label="Confirm password"
          value={again}
          onChange={setAgain}
          error={errors.again}
        />
      </>
    ),
  };
}
