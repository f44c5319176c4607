// SPDX-License-Identifier: Apache-2.0
// What can be done about a problem, as buttons and links.
import type { ComponentChildren } from 'preact';
import { call } from '../../api';
import { nameOf, withQuery } from '../../format';
import { isMereWarning } from '../../problems';
import { Button, copy } from '../../ui';
import { fieldHref } from '../connectors/links';
import { Acknowledge } from '../events/acknowledge';
import { OrderDialog } from '../queue/orders';

/** Dialogs belong to the page, because their row may be solved while they are open. */
export type ShowDialog = (dialog: ComponentChildren) => void;

// These bring dialogs and drafts along, so they are fetched when a button needs them.
const act = async (action: 'open' | 'enable' | 'resume', dns: Api.Dn[]) =>
  (await import('../connectors/actions')).act(action, dns);

/** "local-mta-password" is checked as "password". */
const subjectOf = (attribute: string) =>
  ({ 'two-way-alternate': 'dialogue mode', tls: 'TLS', 'old-password-until': 'passwords' })[
    attribute
  ] ?? attribute.replace(/^.*-/, '');

const link = (label: string, href: string) => (
  <a class="button small" href={href}>
    {label}
  </a>
);
const button = (label: string, run: () => unknown) => (
  <Button small need="operate" onClick={run}>
    {label}
  </Button>
);

interface OfferProps {
  problem: Api.Attention;
  offer: Api.Offer;
  show: ShowDialog;
}

export function Offer({ problem, offer, show }: OfferProps) {
  const { action, with: text = '' } = offer;
  const dn = problem.object ?? '';
  const close = () => show(null);
  async function addHost() {
    const { AddHostDialog } = await import('../connectors/add-host');
    const authenticated = offer === problem.offers[0];
    show(<AddHostDialog {...{ dn, authenticated }} host={text} onClose={close} />);
  }
  switch (action) {
    case 'test':
      return button('Test now', async () => {
        const { TestDialog } = await import('../connectors/test');
        show(<TestDialog dns={[dn]} onClose={close} />);
      });
    case 'open':
      return button('Try now', () => act(action, [dn]));
    case 'edit':
      return link(`Check ${subjectOf(text)}`, fieldHref(dn, text));
    case 'add-host':
      // The MTA offers it first only if the caller's name and password were right. Once that partner
      // has a problem of its own, the button stands there.
      if (offer === problem.offers[0] && isMereWarning(problem)) return null;
      return (
        <Button
          small
          kind={offer === problem.offers[0] ? 'primary' : 'quiet'}
          need="configure"
          onClick={addHost}
        >
          Add this address
        </Button>
      );
    case 'queue':
    case 'events':
    case 'track':
      return link('Show', withQuery(`/${action}`, { q: text }));
    case 'certificates':
      return link('Check certificate', withQuery('/certificates', { file: text }));
    case 'gateway':
      return link('Show', `/gateways/${encodeURIComponent(nameOf(dn))}`);
    case 'aftn-channel':
    case 'aftn-cases':
      return link('Show', `/aftn/${encodeURIComponent(nameOf(dn))}/cases/${text}`);
    case 'cluster':
      return link('Show', '/cluster');
    case 'mailbox':
      return link('Show', `/mailboxes/${encodeURIComponent(nameOf(dn))}`);
    case 'reroute':
    case 'release':
      return button(action === 'release' ? 'Release' : 'Reroute', () =>
        show(<OrderDialog action={action} target={{ filter: text }} onClose={close} />),
      );
    case 'enable':
      return button('Enable', () => act(action, [dn]));
    case 'resume':
      return button('Resume', () => act(action, [dn]));
    case 'acknowledge':
      return (
        <Acknowledge
          events={[Number(text), ...(problem.event?.related ?? [])]}
          count={problem.event?.related ? undefined : problem.count}
          text={problem.summary ?? problem.text}
        />
      );
    case 'dismiss':
      return button('Dismiss', () =>
        call('POST /v1/attention', { body: { id: problem.id, dismiss: true } }),
      );
    case 'command':
      return (
        <Button small title={text} onClick={() => copy(text)}>
          Copy command
        </Button>
      );
  }
}
