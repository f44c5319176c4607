// SPDX-License-Identifier: Apache-2.0
// The buttons and keys that give orders about queued items.
import { useState } from 'preact/hooks';
import { count as counted } from '../../format.ts';
import { useKeys } from '../../keys.ts';
import { may } from '../../session.ts';
import { attempt, Button } from '../../ui/index.ts';
import { begin, preview, WORDS } from './jobs.tsx';
import { OrderDialog, type Target } from './order-dialog.tsx';

export { OrderDialog, type Target };

const KEYS = [
  ['hold', 'h'],
  ['release', 'r'],
  ['reroute', 'm'],
  ['priority', 'o'],
  ['return', 'R'],
  ['delete', 'Delete'],
] as const;

/** Each takes back the other, so for items chosen one by one they need no question. */
const isHarmless = (action: Api.OrderAction) => action === 'hold' || action === 'release';

interface OrderButtonsProps {
  target: Target;
  count: number;
  filter?: string;
  /** The item that keys act on while the count is 0. */
  cursor?: Api.Id;
  /** All of them are known to be held. */
  held?: boolean;
  onBegun?: () => void;
  onDone?: () => void;
}

export function OrderButtons(props: OrderButtonsProps) {
  const { target, count, filter, cursor, held, onBegun, onDone } = props;
  const [asked, setAsked] = useState<{ action: Api.OrderAction; target: Target }>();
  async function give(action: Api.OrderAction) {
    const items = count ? target : cursor && { ids: [cursor] };
    if (!items) return;
    const shown = isHarmless(action) && items.ids && (await preview({ action, ...items }));
    if (shown && shown.matched === items.ids?.length) await begin({ action }, shown, onDone);
    else setAsked({ action, target: items });
  }
  const keys = KEYS.map(
    ([action, key]) => [key, [WORDS[action].verb, () => attempt(() => give(action))]] as const,
  );
  useKeys(may('operate') ? Object.fromEntries(keys) : {});
  return (
    <>
      {KEYS.map(([action, key]) => (
        <Button
          key={action}
          need="operate"
          disabled={
            count
              ? held && action === 'hold' && 'The message is already held'
              : 'Select messages first'
          }
          title={`Shortcut: ${key}`}
          onClick={() => give(action)}
        >
          {WORDS[action].verb}
          {count > 1 && ` ${counted(count)}`}
          {!isHarmless(action) && '…'}
        </Button>
      ))}
      {asked && (
        <OrderDialog
          {...asked}
          {...{ filter, onBegun, onDone }}
          onClose={() => setAsked(undefined)}
        />
      )}
    </>
  );
}
