// SPDX-License-Identifier: Apache-2.0
// The field for a one-time code, when signing in and when adding a second factor.
import type { ComponentProps } from 'preact';
import { TextField } from '../ui/index.ts';

export function CodeField(props: Omit<ComponentProps<typeof TextField>, 'label'>) {
  return <TextField label="Code" autocomplete="one-time-code" inputMode="numeric" {...props} />;
}
