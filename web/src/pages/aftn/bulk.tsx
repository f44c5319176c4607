// SPDX-License-Identifier: Apache-2.0
// Resends many journal entries, or applies one action to many cases.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { Checkbox, SelectField, TextField } from '../../ui/index.ts';
import type { SelectedProps } from '../bulk/bar.tsx';
import { BulkDialog, RESEND } from '../bulk/dialog.tsx';
import { A_COPY, oneByOne, type Item } from '../bulk/plan.ts';
import { ordersGiven, WORLDS } from './orders.tsx';

type Props<T> = SelectedProps<T> & { gateway: string };

/** The key of x400ctl aftn again --filter. The gateway remembers each user's keys for a day. */
const RESEND_KEY = 'bulk-0';

const sender = (gateway: string) =>
  oneByOne((order: Api.AftnOrder, key) =>
    call('POST /v1/aftn/orders', { query: { gateway }, body: { ...order, key } }),
  );

const thenReload = (onDone: () => void) => () => {
  onDone();
  ordersGiven.value++;
};

/** The origin is the filing time, a space and the originator. */
const addressesOf = (e: Api.AftnEntry) => ({
  from: e.origin?.split(' ').at(-1),
  to: e.addressees?.split(' '),
});

function Addressees(props: { value: string; onChange: (value: string) => void }) {
  return (
    <TextField
      label="Addressees"
      hint="Eight-letter AFTN addresses. Leave empty to keep the addressees of each message."
      pattern=" *([A-Za-z]{8}([ ,]+|$))*"
      {...props}
    />
  );
}

export function ResendEntries({ gateway, onDone, ...rest }: Props<Api.AftnEntry>) {
  const [addressees, setAddressees] = useState('');
  const [isForced, setForced] = useState(false);
  function plan(rows: Api.AftnEntry[]): Item<Api.AftnOrder>[] {
    const replacement = addressees.toUpperCase().match(/\w+/g);
    const draft = { addressees: replacement?.join(' ') };
    const covered = new Set<string>();
    /** Records that the message goes to these addressees. False if none of them is new. */
    function cover(e: Api.AftnEntry, to: string[]) {
      const before = covered.size;
      for (const address of to) covered.add(`${e.original ?? e.entry} ${address}`);
      return covered.size > before;
    }
    return [...rows].reverse().map((e) => {
      const own = e.addressees?.split(' ') ?? [];
      const to = replacement ?? own;
      const note = to.every((address) => own.includes(address))
        ? ''
        : ', originally for other addressees';
      // The order names the first entry that has the same effect, so that the gateway recognizes
      // it even if a later run selects only a copy.
      const first = (replacement ? e.original : e['copy-of']) ?? e.entry;
      return {
        id: e.entry,
        ms: e['time-ms'],
        group: `${e.priority ?? ''} to the ${e.direction === 'to-aftn' ? 'AFTN' : 'AMHS'}${note}`,
        addresses: addressesOf(e),
        skip: e['bulk-skip'] ?? (cover(e, to) ? undefined : A_COPY),
        request: { action: 'again', entry: first, draft },
      };
    });
  }
  return (
    <BulkDialog
      words={RESEND}
      list="journal"
      plan={plan}
      sender={sender(gateway)}
      resumeAs={`${location.pathname} ${addressees.trim()}`}
      fixedKey={isForced ? undefined : RESEND_KEY}
      onDone={thenReload(onDone)}
      {...rest}
    >
      <p class="dim">The messages are sent unchanged, in their original direction, oldest first.</p>
      <Addressees value={addressees} onChange={setAddressees} />
      <Checkbox
        label="Include messages that I have already resent"
        value={isForced}
        onChange={setForced}
      />
    </BulkDialog>
  );
}

const HANDLE = { verb: 'Handle', done: 'handled', one: 'case', many: 'cases' };

function whySkipped(c: Api.AftnCase, action: string) {
  const { title, 'bulk-actions': offered = [] } = c;
  const unavailable = c.unavailable?.find((other) => other.action === action);
  if (unavailable) return unavailable.reason;
  if (!offered.length) return `“${title}” must be handled individually`;
  if (!action || offered.some((offer) => offer.action === action)) return undefined;
  return `“${title}” does not offer this action`;
}

export function HandleCases({ gateway, onDone, ...rest }: Props<Api.AftnCase>) {
  const [action, setAction] = useState('');
  const [draft, setDraft] = useState<Api.AftnDraft>({});
  const [comment, setComment] = useState('');
  const offers = rest.rows.data?.flatMap((c) => c['bulk-actions'] ?? []) ?? [];
  const actions = new Map(offers.map((offer) => [offer.action, offer.label]));
  const bind = (name: keyof Api.AftnDraft) => ({
    value: draft[name] ?? '',
    onChange: (value: string) => setDraft({ ...draft, [name]: value || undefined }),
  });
  const lacksCorrection = action === 'correct' && !draft.addressees && !draft.into;
  // Alarms are listed first, but messages must be sent in their original order.
  const plan = (rows: Api.AftnCase[]): Item<Api.AftnOrder>[] =>
    [...rows]
      .sort((a, b) => Number(a.case) - Number(b.case))
      .map((c) => ({
        id: c.case,
        ms: c['time-ms'],
        group: `“${c.title}”`,
        addresses: c.message && addressesOf(c.message),
        skip: whySkipped(c, action),
        request: { action, case: c.case, draft, comment: comment || undefined },
      }));
  return (
    <BulkDialog
      words={HANDLE}
      list="cases"
      plan={plan}
      sender={sender(gateway)}
      isDestructive
      disabled={
        action ? lacksCorrection && 'Change the addressees or the network' : 'Choose an action'
      }
      onDone={thenReload(onDone)}
      {...rest}
    >
      <p class="dim">The oldest case is handled first. Closed cases cannot be reopened.</p>
      <SelectField
        label="Action"
        value={action}
        options={[['', 'choose an action'], ...actions]}
        onChange={(chosen) => {
          setAction(chosen);
          setDraft({});
        }}
      />
      {['again', 'pass-on', 'correct'].includes(action) && <Addressees {...bind('addressees')} />}
      {action === 'correct' && (
        <SelectField label="Network" options={[['', 'unchanged'], ...WORLDS]} {...bind('into')} />
      )}
      {action === 'answer' && <TextField label="Text" {...bind('text')} />}
      <TextField label="Comment (logged)" maxLength={250} value={comment} onChange={setComment} />
    </BulkDialog>
  );
}
