// SPDX-License-Identifier: Apache-2.0
import { useKeys } from '../../keys';
import { live } from '../../live';
import { may } from '../../session';
import { attempt, Button, toast } from '../../ui';
import { act } from '../connectors/actions';
import { preview } from './jobs';
import type { Target } from './order-dialog';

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
