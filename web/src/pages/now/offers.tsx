// SPDX-License-Identifier: Apache-2.0
// The actions that x400d offers for an alert. The fix comes first.
import type { ComponentChildren } from 'preact';
import { isNotice } from '../../alert-rows.ts';
import { nameOf, withQuery } from '../../format.ts';
import { Button, Command } from '../../ui/index.ts';
import { fieldHref } from '../connectors/links.ts';
import { OrderDialog } from '../queue/orders.tsx';

/** Dialogs belong to the page, because their row may disappear while they are open. */
export type ShowDialog = (dialog: ComponentChildren) => void;

// Import the connector actions on demand, because they pull in the code for dialogs and drafts.
const act = async (action: 'open' | 'enable' | 'resume', dns: Api.Dn[]) =>
  (await import('../connectors/actions.tsx')).act(action, dns);

const SUBJECTS: Record<string, string> = {
  'local-mta-name': 'our name',
  'local-mta-password': 'our password',
  'local-address': 'source address',
  'old-password-until': 'passwords',
  'two-way-alternate': 'dialogue mode',
  tls: 'TLS',
};
const subjectOf = (attribute: string) =>
  SUBJECTS[attribute] ?? attribute.replaceAll('-', ' ').replace('mta', 'MTA');

type Action =
  { label: string; href: string } | { label: string; run: () => unknown; need?: 'configure' };

function actionOf(alert: Api.Attention, offer: Api.Offer, show: ShowDialog): Action | undefined {
  const { action, with: text = '' } = offer;
  const dn = alert.object ?? '';
  const name = encodeURIComponent(nameOf(dn));
  const close = () => show(null);
  async function test() {
    const { TestDialog } = await import('../connectors/test.tsx');
    show(<TestDialog dns={[dn]} onClose={close} />);
  }
  async function addHost() {
    const { AddHostDialog } = await import('../connectors/add-host.tsx');
    // x400d lists this offer first only if the partner's name and password were correct.
    const authenticated = offer === alert.offers[0];
    show(<AddHostDialog {...{ dn, authenticated }} host={text} onClose={close} />);
  }
  switch (action) {
    case 'test':
      return { label: 'Test now', run: test };
    case 'open':
      return { label: 'Retry', run: () => act(action, [dn]) };
    case 'enable':
      return { label: 'Enable', run: () => act(action, [dn]) };
    case 'resume':
      return { label: 'Resume', run: () => act(action, [dn]) };
    case 'edit':
      return { label: `Check ${subjectOf(text)}`, href: fieldHref(dn, text) };
    case 'add-host':
      return { label: 'Add this address', run: addHost, need: 'configure' };
    case 'queue':
    case 'track':
      return { label: 'Show messages', href: withQuery(`/${action}`, { q: text }) };
    case 'events':
      if (alert.event) return undefined; // Its description already links to the events.
      return { label: 'Show events', href: withQuery('/events', { q: text }) };
    case 'certificates':
      return { label: 'Check certificate', href: withQuery('/certificates', { file: text }) };
    case 'gateway':
      return { label: 'Show gateway', href: `/gateways/${name}` };
    case 'aftn-channel':
    case 'aftn-cases':
      return { label: 'Open control position', href: `/aftn/${name}/cases/${text}` };
    case 'cluster':
      return { label: 'Show cluster', href: '/cluster' };
    case 'mailbox':
      return { label: 'Show mailbox', href: `/mailboxes/${name}` };
    case 'reroute':
    case 'release':
      return {
        label: action === 'release' ? 'Release' : 'Reroute',
        run: () => show(<OrderDialog action={action} target={{ filter: text }} onClose={close} />),
      };
    case 'command':
    case 'acknowledge':
    case 'dismiss':
      return undefined;
  }
}

interface OffersProps {
  alert: Api.Attention;
  show: ShowDialog;
}

function Offer({ alert, offer, show }: OffersProps & { offer: Api.Offer }) {
  if (offer.action === 'command') return <Command>{offer.with ?? ''}</Command>;
  const action = actionOf(alert, offer, show);
  if (!action) return null;
  const isNeeded = !isNotice(alert) || offer.action === 'add-host';
  const kind = offer === alert.offers[0] && isNeeded ? 'primary' : undefined;
  if ('href' in action)
    return (
      <a class={`button small ${kind ?? ''}`} href={action.href}>
        {action.label}
      </a>
    );
  return (
    <Button small kind={kind} need={action.need ?? 'operate'} onClick={action.run}>
      {action.label}
    </Button>
  );
}

export function Offers({ alert, show }: OffersProps) {
  return (
    <div class="row alert-offers">
      {alert.offers.map((offer) => (
        <Offer key={`${offer.action} ${offer.with}`} {...{ alert, offer, show }} />
      ))}
    </div>
  );
}
