// SPDX-License-Identifier: Apache-2.0
import { useKeys } from '../../keys.ts';
import { live } from '../../live.ts';
import { may } from '../../session.ts';
import { attempt, Button, toast } from '../../ui/index.ts';
import { act } from '../connectors/actions.tsx';
import { preview } from './jobs.tsx';
import type { Target } from './order-dialog.tsx';

const NONE = 'None of these messages is waiting for a connector to retry';

/** Opens those connectors of the items that have failed. Schedules and pauses stay in force. */
export function Retry({ target, small }: { target: Target; small?: boolean }) {
  const failed = live.connectors.value.filter(({ state }) => state === 'retrying');
  async function run() {
    const { by } = await preview({ action: 'release', ...target });
    const theirs = failed.map(({ connector }) => connector).filter((dn) => by.connector[dn]);
    if (theirs.length) await act('open', theirs);
    else toast(NONE, { tone: 'off' });
  }
  useKeys(may('operate') ? { t: ['Retry', () => attempt(run)] } : {});
  return (
    <Button
      small={small}
      need="operate"
      disabled={!failed.length && NONE}
      title="Shortcut: t"
      onClick={run}
    >
      Retry
    </Button>
  );
}
